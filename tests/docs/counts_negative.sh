#!/bin/sh
# Negative tests of counts.sh: each plants one mistake in a copy of the manual.
#
#   counts_negative.sh PROGRAM TREE
set -eu
program=$1
tree=$(realpath "$2")
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R "$tree/README.md" "$tree/docs" "$copy"
ln -s "$tree/invariants" "$tree/scenarios" "$tree/tests" "$copy"

counts() { sh "$tree/tests/docs/counts.sh" "$program" "$copy"; }

# rejects PAGE SED-SCRIPT
rejects() {
  sed "$2" "$tree/$1" >"$copy/$1"
  if counts >"$copy/said" || ! grep -q "^$1: want" "$copy/said"; then
    echo "FAILED: does not reject $1 after $2"
    exit 1
  fi
  cp "$tree/$1" "$copy/$1"
}

counts
rejects README.md 's/[0-9]* kinds of faults/1&/'
rejects README.md 's/ invariants\./0&/'
rejects docs/README.md '/troubleshooting/d'
