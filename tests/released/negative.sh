#!/bin/sh
# Negative tests of names/check.sh and headers.sh: both accept a small tree, and reject each kind of break in it.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p protocols sim invariants scenarios tools tests/released/names

cat >released.h <<'END'
#pragma once
#include "sim/part.h"
#define LIMIT 1
namespace sim {
inline constexpr int kMost = 1;
enum class Kind { kOld };
void Run(int seed, bool twice = false);
struct Plan { bool quiet; int first; int second; int Size() const; };
}
END
printf '#pragma once\nnamespace sim { struct Part {}; }\n' >sim/part.h
printf '#pragma once\nnamespace sim { struct Share {}; inline Share share; }\n' >sim/other.h
echo '# none' >tests/released/names/reordered
cat >tests/released/names/old.txt <<'END'
unit 1
 header sim/part.h; sim/plan.h
 macro LIMIT
in sim
 call Run(int | bool); Run(int)
 name kMost
 value Kind::kOld
in sim/plan.h
 declares Part
unit 2
 header sim/plan.h
in sim; Plan
 call const.Size()
 fields quiet | first | second
END

# gives VERDICT SCRIPT EDIT
gives() {
  sed "$3" released.h >sim/plan.h
  "${CXX:-c++}" -std=c++20 -fsyntax-only -w -I . -x c++ sim/plan.h
  verdict=accepted
  sh "$here/$2" . . >out 2>&1 || verdict=rejected
  [ "$verdict" = "$1" ] && return
  echo "FAILED: $2 $verdict the edit '$3': $(cat out)" >&2
  exit 1
}

gives accepted headers.sh ''
gives rejected headers.sh 's/struct Plan/struct Share/'
gives rejected headers.sh 's/^}/inline namespace own { struct Share {}; } }/' # fails only backwards

gives accepted names/check.sh 's/int second;/& int last;/; s/= false/&, int more = 0/'
for edit in /LIMIT/d /kMost/d /part.h/d s/kOld/kNew/ 's/ = false//' 's/int seed/Kind seed/' 's/() const/()/' \
  's/int Size/private: &/' s/second/other/ 's/first; int second/second; int first/' 's/int first;/& int inserted;/' \
  's/bool quiet;/& bool in_padding;/'; do
  gives rejected names/check.sh "$edit"
done
rm sim/part.h
gives rejected names/check.sh 's/#include.*/namespace sim { struct Part {}; }/'
