#!/bin/sh
# Runs a built-in scenario of real programs. Its clients must be served and judged under each of its faults. Then seeds
# with random faults run twice, in other folders and with other --jobs: all must be supported, with equal results.
#
#   shipped.sh PROGRAM SCENARIO [SEEDS [OPTION…]]      with 0 seeds, only the first run is made
set -eu
program=$(realpath "$1") scenario=$2 seeds=${3:-2}
shift $(($# < 3 ? $# : 3))
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
  echo "FAILED: $1"
  exit 1
}

status=0
"$program" run "$scenario" --verbose "$@" >out 2>&1 || status=$?
cat out
if [ "$status" = 3 ] && [ -z "${CI-}" ] && grep -q 'apt.* install' out; then exit 77; fi
[ "$status" = 0 ] || fail "exit status $status"
for line in 'partition +1 window +[1-9]' 'pause +1 window +1 effect' 'crash +2 windows +[2-9] effects' \
  'clock_step +1 window +1 effect' '[1-9][0-9][0-9] checks' 'no-crash +holds' 'progress +holds' 'restart +holds'; do
  grep -Eq "$line" out || fail "no line matches /$line/"
done

[ "$seeds" != 0 ] || exit 0
for jobs in 1 2; do
  mkdir "folder$jobs"
  # A server may really have a defect, so only the statuses above 2 are failures.
  (cd "folder$jobs" && "$program" run "$scenario:random" --seeds "1..$seeds" --jobs "$jobs" --verbose --progress never \
    "$@" || [ $? -le 2 ]) >"random$jobs" || fail "the random faults did not run"
done
cat random1
grep -Eq "^ *digest +[0-9a-f]{32}" random1 || fail "no digest"
diff random1 random2 || fail "the runs differ"
if grep -q unsupported random1; then fail "a run is unsupported"; fi
