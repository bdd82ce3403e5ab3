#!/bin/sh
# Checks that today's headers still have every declaration in the lists of the releases. An error cites the list's line.
# Not checked: the types of fields and results, and whether a function is defined.
#
#   check.sh TREE BUILD      CXX is the compiler
set -eu
lists=$1/tests/released/names
code=$(mktemp)
trap 'rm -f "$code"' EXIT
status=0
for unit in 1 2; do
  awk -v unit=$unit -v tree="$1" -v build="$2" -f "$(dirname -- "$0")/expand.awk" \
    "$lists/reordered" "$lists"/*.txt >"$code"
  "${CXX:-c++}" -std=c++20 -fsyntax-only -Werror=narrowing -Wno-invalid-offsetof -I "$1" -I "$2" -x c++ "$code" ||
    status=1
done
exit $status
