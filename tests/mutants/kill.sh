#!/bin/sh
# Runs unit tests against a mutant, and prints the tests that kill it.
#
#   kill.sh NAME KILLER killed|survives TABLE FILTER…
#
# KILLER is the test program. Each FILTER selects some of its tests, quick ones first, and gives one column: the failing
# test, if any. The last column is the number of random cases that the last filter needed.
#
# Unless FAULTLINE_MUTANTS is "thorough", the script stops at the first kill, and starts with the test named in TABLE,
# a killers.tsv; "-" names none. The exit status is 0 if the outcome is as expected and TABLE has a row for the mutant.
set -u
name=$1 killer=$2 expected=$3 table=$4
shift 4
killed=0

# Removes the common parts of test names, leaving "Agreement/Queue" or "ProofOfRegisters/pram".
shorten() {
  sed -e 's,^Every[A-Za-z]*/\([A-Za-z]*\)\.[A-Za-z]*/,\1/,' -e 's,\.CheckerMatchesOracleForEveryConsistency,,'
}

# try FILTER: sets `by` to the failing test and its kind of failure, or to nothing. Sets `after` to the number of cases.
# A timeout counts as a kill, so the limit must be far above the time of the control on a slow machine.
try() {
  output=$(timeout --kill-after=5 120 "$killer" --gtest_fail_fast --gtest_filter="$1" 2>&1)
  status=$?
  test=$(printf '%s\n' "$output" | sed -n 's/^\[ RUN      \] //p' | tail -n 1 | shorten)
  failed=$(printf '%s\n' "$output" | sed -n 's/^\[  FAILED  \] \([^ ,]*\).* ms)$/\1/p' | head -n 1 | shorten)
  after=$(printf '%s\n' "$output" | sed -n 's/^first disagreement after \([0-9]*\) histories$/\1/p; s/^Falsifiable after \([0-9]*\) tests\?.*/\1/p' |
    head -n 1)
  case $status in
    0) by= ;;
    1) by=$failed ;;
    124 | 137) by="$test (does not end)" ;;
    *) by="$test (crashes)" ;;
  esac
  [ -z "$by" ] || killed=1
}

known=$(awk -F '\t' -v name="$name" 'NR > 1 && $1 == name { print $2 }' "$table" | sed 's,/,*/,')
[ -n "$known" ] || {
  echo "$table has no row for $name"
  exit 1
}
if [ "${FAULTLINE_MUTANTS-}" != thorough ]; then
  [ "$known" = - ] || try "*$known*"
  if [ "$expected$killed" = killed1 ]; then
    echo "$name: killed by $by"
    exit 0
  fi
fi

row="| $name |"
for filter in "$@"; do
  by='' after=''
  if [ "$killed" = 0 ] || [ "${FAULTLINE_MUTANTS-}" = thorough ]; then try "$filter"; fi
  row="$row $by |"
done
echo "$row $after |"

case $expected$killed in
  killed1 | survives0) exit 0 ;;
esac
echo "$name: wrong outcome, want \"$expected\""
[ "$expected" = survives ] && printf '%s\n' "$output" | tail -n 60
exit 1
