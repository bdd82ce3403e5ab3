#!/bin/sh
# Builds an outside project of an earlier release against today's installation, and finds its planted bug.
#
#   project.sh BUILD PROJECT      BUILD is the folder of a build of faultline, and PROJECT a folder beside this script
set -eu
build=$(CDPATH='' cd -- "$1" && pwd -P)
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

cp -R "$here/$2" "$work/project"
cd "$work/project"
cmake --install "$build" --prefix "$work/installed" >log || fail "$(cat log)"
cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE='-O0 -DNDEBUG' \
  -DCMAKE_PREFIX_PATH="$work/installed" -DFETCHCONTENT_FULLY_DISCONNECTED=ON >log || fail "$(cat log)"
cmake --build build >log || fail "$(tail -n 40 log)"
code=0
build/ledger fuzz ledger.txtpb --runs 200 --progress never >out || code=$?
[ "$code" = 1 ] || fail "fuzz gave $code: $(cat out)"
grep -q 'VIOLATED  never-goes-back' out || fail "$(cat out)"
