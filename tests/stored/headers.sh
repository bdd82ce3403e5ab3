#!/bin/sh
# Includes all installed headers in one unit, forwards and then backwards. This finds two headers that define the same
# name, and a header whose names another one makes ambiguous.
#
#   headers.sh TREE BUILD      CXX is the compiler
set -eu
headers=$(for root in "$1" "$2"; do
  (cd "$root" && find protocols sim invariants scenarios tools -name '*.h')
done)
for order in -u -ur; do
  echo "$headers" | LC_ALL=C sort $order | sed 's/.*/#include "&"/' |
    "${CXX:-c++}" -std=c++20 -fsyntax-only -I "$1" -I "$2" -x c++ -
done
echo "$(echo "$headers" | wc -l) headers can be included together"
