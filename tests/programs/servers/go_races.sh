#!/bin/sh
# Each race of races_test.go is found, and shrinks to at most three stalls. The correct twins hold.
#
#   go_races.sh PROGRAM
set -eu
if [ -z "${CI-}" ] && ! command -v go >/dev/null; then exit 77; fi
program=$(realpath "$1")
source=$(realpath "$(dirname "$0")/../races/races_test.go")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
GOCACHE=$work/cache go test -c -o races.test "$source"

names=$(./races.test -test.list .)
test -n "$names"
for name in $names; do
  "$program" fuzz -- ./races.test -test.run "$name" | tee out
  grep -q -e '-> [0-3] stalls*,' out
done
"$program" fuzz --runs 200 -- ./races.test -twin
