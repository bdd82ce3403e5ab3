#!/bin/sh
# Measures the search on the store in store/. The correct store must hold, and plain `fuzz` must find planted bugs.
# By default, only three that take few runs are searched for. With `all`, every variant is.
# Each search prints its result, and each miss is a failure.
#
#   store.sh PROGRAM [all]
set -eu
if [ -z "${CI-}" ] && ! command -v python3 >/dev/null; then exit 77; fi
program=$(realpath "$1")
scenario=$(realpath "$(dirname "$0")/store/store.txtpb")
bugs="leftover_file remove_before_rename unloaded_snapshot"
if [ "${2-}" = all ]; then bugs=$(sed -n 's/^  name: "\(.*\)"$/\1/p' "$scenario"); fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
failures=0

# expect CODE PATTERN SCENARIO RUNS: the search ends with this code, and its output matches.
expect() {
  code=0
  rm -rf found
  "$program" fuzz "$3" --allow-programs --runs "$4" --shrink-events 1 --jobs 1 >out 2>&1 || code=$?
  if [ "$code" = "$1" ] && grep -Eq "$2" out; then
    echo "ok: ${3##*/}:$(awk '$1 == "VIOLATED" { printf " violates %s in", $2 } $1 == "fuzz" { print "", $2, $3 }' out)"
    return
  fi
  echo "FAILED: ${3##*/}: want exit code $1 and /$2/, got $code:"
  cat out
  failures=$((failures + 1))
}

expect 0 ' 5 as expected' "$scenario" 5
for bug in $bugs; do
  # Another Python gives other runs, so the limit is generous.
  expect 1 '^VIOLATED +(durability|linearizability|no-crash|restart) ' "$scenario:$bug" 300
done
[ "$failures" = 0 ]
