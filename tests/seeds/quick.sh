#!/bin/sh
# Replays the seed files of fixed bugs within a small budget. Each must be FIXED, or hold until that budget ends.
# The test seeds.measured confirms every fix, which takes minutes for the long runs.
#
#   quick.sh PROGRAM
set -eu
here=$(dirname "$0")
out=$("$1" replay "$here" --expect holds --max-events 700000 --jobs 1 --format json) || [ $? = 2 ]
printf '%s\n' "$out"
passed=$(printf '%s\n' "$out" | grep -Ec '"outcome":"FIXED"|"outcome":"UNDECIDED","verdict":"holds".*the budget ended')
[ "$passed" -eq "$(find "$here" -name '*.seed' | wc -l)" ]
