#!/bin/sh
# Checks that an installation has the headers that the manual names, and that `find_package` accepts it for each
# released version.
#
#   installation.sh TREE BUILD      BUILD is the folder of a build of faultline
set -eu
tree=$(CDPATH='' cd -- "$1" && pwd -P)
build=$(CDPATH='' cd -- "$2" && pwd -P)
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
named=$(grep -rohE --exclude-dir=development '(protocols|sim|invariants|scenarios|tools)/[a-z_/]+\.h\b' "$tree/docs" | sort -u)
[ -n "$named" ] || fail "the manual names no header"
for header in $named; do
  [ -f "$headers/$header" ] || fail "$header is not installed"
done

cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
find_package(faultline ${WANTED} REQUIRED)
END
finds() { cmake -B build -G Ninja -DCMAKE_PREFIX_PATH="$work/installed" -DWANTED="$1" >log 2>&1; }
for version in 0.1 0.1.0 0.2 0.2.0 0.5.0 "$(cat "$tree/VERSION")"; do
  finds "$version" || fail "$(cat log)"
done
if finds 999.0; then fail "a later version is found"; fi
