#!/bin/sh
# Checks that every line of slow.txt has labelled a test. After a rename, the test would otherwise count as quick.
#
#   check.sh CTEST BUILD
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# In BUILD itself, this ctest would overwrite the log of the one that is running.
printf 'subdirs("%s")\n' "$2" >"$work/CTestTestfile.cmake"
"$1" --test-dir "$work" --show-only --label-regex '^slow$' |
  sed -En 's/^ *Test +#[0-9]+: ([^< ]*).*/\1/p' >"$work/labelled"
if sed -n 's/^ *[0-9][0-9]*  *//p' "$(dirname -- "$0")/slow.txt" | grep -vxFf "$work/labelled"; then
  echo "tests/suites/slow.txt lists these names, but no test has them"
  exit 1
fi
