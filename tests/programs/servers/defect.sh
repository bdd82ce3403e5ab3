#!/bin/sh
# Finds a row of docs/findings/defects.md again with plain `fuzz`, and replays it.
#
#   defect.sh PROGRAM SCENARIO PATTERN…      each PATTERN matches the finding's seed file
set -eu
program=$(realpath "$1") scenario=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
  echo "FAILED: $1"
  cat out
  exit 1
}

status=0
# Another processor or package gives other runs, so the limit is generous.
"$program" fuzz "$scenario" --runs 60 --shrink-events 1 --jobs 1 --progress never >out 2>&1 || status=$?
if [ "$status" = 3 ] && [ -z "${CI-}" ] && grep -q 'apt.* install' out; then exit 77; fi
[ "$status" = 1 ] || fail "exit status $status"
grep '^fuzz' out
"$program" replay found/latest/first.seed --progress never >out 2>&1 || :
grep -q '^  REPRODUCED' out || fail "the seed file does not reproduce it"
for pattern; do
  grep -Eq "$pattern" found/latest/first.seed || fail "the finding does not match /$pattern/"
done
