#!/bin/sh
# Negative tests of headers.sh: it accepts a small tree, and rejects each kind of clash in it.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p protocols sim invariants scenarios tools
printf '#pragma once\nnamespace sim { struct Share {}; inline Share share; }\n' >sim/other.h

# gives VERDICT DECLARATION
gives() {
  printf '#pragma once\nnamespace sim { %s }\n' "$2" >sim/plan.h
  "${CXX:-c++}" -std=c++20 -fsyntax-only -w -I . -x c++ sim/plan.h
  verdict=accepted
  sh "$here/headers.sh" . . >out 2>&1 || verdict=rejected
  [ "$verdict" = "$1" ] && return
  echo "FAILED: headers.sh $verdict '$2': $(cat out)" >&2
  exit 1
}

gives accepted 'struct Plan {};'
gives rejected 'struct Share {};'
gives rejected 'inline namespace own { struct Share {}; }' # fails only backwards
