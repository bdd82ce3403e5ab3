#!/bin/sh
# Includes all headers in one unit, forwards and then backwards. This finds two headers that define the same
# name, and a header whose names another one makes ambiguous.
#
#   headers.sh TREE BUILD [OPTION…]     CXX is the compiler
set -eu
tree=$1 build=$2
shift 2
headers=$(
  (cd "$tree" && find protocols sim invariants scenarios tools -name '*.h') &&
    (cd "$build" && find protocols scenarios tools -name '*.h')
)
for order in -u -ur; do
  echo "$headers" | LC_ALL=C sort $order | sed 's/.*/#include "&"/' |
    "${CXX:-c++}" -std=c++20 -fsyntax-only "$@" -I "$tree" -I "$build" -x c++ -
done
echo "$(echo "$headers" | wc -l) headers can be included together"
