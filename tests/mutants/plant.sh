#!/bin/sh
# Plants one bug: copies the sources that a patch names, and applies the patch to the copies.
#
#   plant.sh PROGRAM PATCH ROOT PLANTED WORD…
#
# PLANTED/protocols/a.h becomes the patched copy of ROOT/protocols/a.h. PLANTED is emptied first, because a stale copy
# would hide the real file. Each WORD is a field that the patch's header must have. The patch must apply without fuzz:
# on changed code it might plant a different bug.
set -eu
program=$1 patch=$2 root=$3 planted=$4
shift 4
sources=$(sed -n 's/^+++ b\/\([^[:space:]]*\).*/\1/p' "$patch")

refuse() {
  rm -rf "$planted"
  echo "$patch: $1" >&2
  exit 1
}

rm -rf "$planted"
for word in "$@"; do
  sed '/^--- /,$d' "$patch" | grep -q "^$word: ." || refuse "want a line \"$word: …\" before the diff"
done
[ -n "$sources" ] || refuse "want a diff, with lines \"--- a/FILE\" and \"+++ b/FILE\""
for source in $sources; do
  [ -f "$root/$source" ] || refuse "there is no $source: recreate the patch as docs/development/testing.md describes"
  copy=$planted/$source
  mkdir -p "${copy%/*}"
  cp "$root/$source" "$copy"
done
"$program" --quiet --batch --fuzz=0 --strip=1 --no-backup-if-mismatch --reject-file=- --directory="$planted" \
  <"$patch" || refuse "does not apply to the current source: recreate the patch as docs/development/testing.md describes"
for source in $sources; do
  ! cmp -s "$root/$source" "$planted/$source" || refuse "changes nothing in $source"
done
