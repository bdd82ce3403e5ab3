#!/bin/sh
# Includes all headers in one unit, forwards and then backwards. This finds two headers that define the same
# name, and a header whose names another one makes ambiguous.
#
#   headers.sh TREE BUILD      CXX is the compiler
set -eu
headers=$(
  (cd "$1" && find protocols sim invariants scenarios tools -name '*.h') &&
    (cd "$2" && find protocols scenarios tools -name '*.h')
)
for order in -u -ur; do
  echo "$headers" | LC_ALL=C sort $order | sed 's/.*/#include "&"/' |
    "${CXX:-c++}" -std=c++20 -fsyntax-only -I "$1" -I "$2" -x c++ -
done
echo "$(echo "$headers" | wc -l) headers can be included together"
