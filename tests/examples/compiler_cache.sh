#!/bin/sh
# The compiler cache must notice a changed precompiled header, also if a source is compiled in the second that made it.
#
#   compiler_cache.sh CCACHE SETTING…
set -eu
ccache=$1
shift
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
echo '#include <value.h>' >all.h
echo 'int main() { return kValue; }' >main.cc
for value in 1 2; do
  echo "constexpr int kValue = $value;" >value.h
  g++ -I. -x c++-header -c all.h -o all.h.gch
  touch -d '1 minute' all.h.gch
  env CCACHE_DIR="$scratch/cache" "$@" "$ccache" g++ -I. -include all.h -MD -c main.cc
  g++ main.o -o main
  status=0
  ./main || status=$?
  [ "$status" = "$value" ] || { echo "want the value $value, got $status" && exit 1; }
done
