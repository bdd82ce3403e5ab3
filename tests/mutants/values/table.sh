#!/bin/sh
# Checks that killers.tsv has exactly one row per mutant. The killers check only the mutants that are built.
#
#   table.sh FOLDER
set -eu
cd "$1"
rows=$(awk -F '\t' 'NR > 1 && NF == 2 && $2 != "" && $1 != "nothing" { print $1 }' killers.tsv | LC_ALL=C sort)
patches=$(for patch in *.patch; do basename "$patch" .patch; done | LC_ALL=C sort)
[ "$rows" != "$patches" ] || exit 0
for name in $patches; do
  printf '%s\n' "$rows" | grep -qx "$name" || echo "killers.tsv has no row for $name"
done
for name in $rows; do
  [ -f "$name.patch" ] || echo "killers.tsv has a row for $name, which has no patch"
done
printf '%s\n' "$rows" | uniq -d | sed 's/^/killers.tsv has two rows for /'
exit 1
