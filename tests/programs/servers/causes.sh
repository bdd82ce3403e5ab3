#!/bin/sh
# Shows that the twelve bugs which finds.py searches for are real. Each scenario in causes/ has fixed faults.
# It must be violated with its bug, and must hold on the same seed with the correct server.
# The output names no bug and no fault, so that an author of the search can run this test.
#
#   causes.sh PROGRAM
set -eu
if [ -z "${CI-}" ] && ! command -v python3 >/dev/null; then exit 77; fi
program=$(realpath "$1")
causes=$(realpath "$(dirname "$0")/causes")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
failures=0

# run SCENARIO SEED: sets `code` to the exit code.
run() {
  code=0
  "$program" run "$1" --allow-programs --jobs 1 --seed "$2" >out 2>&1 || code=$?
}

fail() {
  echo "FAILED: $label: $1"
  failures=$((failures + 1))
}

for server in store leases; do
  for number in 1 2 3 4 5 6; do
    label="$server $number"
    scenario=$causes/${server}_$number.txtpb
    # The scenario's seed is known to work. Another Python may give other runs, so later seeds get a try too.
    first=$(sed -n 's/^run {.* seed: "\([0-9]*\)".*/\1/p' "$scenario")
    for seed in $(seq "$first" $((first + 39))); do
      run "$scenario" "$seed"
      [ "$code" = 0 ] || [ "$code" = 2 ] || break
    done
    if [ "$code" != 1 ] || ! grep -Eq '^VIOLATED +(durability|linearizability|no-crash|progress|restart) ' out; then
      fail "no violation in the seeds $first..$seed; the last exit code is $code"
      continue
    fi
    run "$scenario:control" "$seed"
    if [ "$code" = 0 ]; then echo "ok: $label"; else fail "the control has the exit code $code with the seed $seed"; fi
  done
done
[ "$failures" = 0 ]
