#!/bin/sh
# Checks that an installation has the released headers, and that `find_package` of each released version accepts it.
#
#   installation.sh BUILD      BUILD is the folder of a build of faultline
set -eu
build=$(CDPATH='' cd -- "$1" && pwd -P)
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

cd "$work"
cmake --install "$build" --prefix "$work/installed" >log || fail "$(cat log)"
headers=$work/installed/include/faultline
[ ! -e "$headers/tools/programs/computer.h" ] || fail "an internal header is installed"
released=$(sed -n 's/;//g; s/^ header //p' "$here"/names/*.txt)
for header in $released; do
  [ -f "$headers/$header" ] || fail "$header is not installed"
done

cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(faultline ${WANTED} REQUIRED)
END
finds() { cmake -B build -G Ninja -DCMAKE_PREFIX_PATH="$work/installed" -DWANTED="$1" >log 2>&1; }
for version in 0.1 0.1.0 0.2 0.2.0 "$(cat "$here/../../VERSION")"; do
  finds "$version" || fail "$(cat log)"
done
if finds 999.0; then fail "a later version is found"; fi
