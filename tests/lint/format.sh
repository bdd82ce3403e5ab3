#!/bin/sh
# Checks the layout with Debian 12's clang-format, since other versions format differently.
#
#   format.sh TREE
#
# Exit status: 77 where that version is not installed.
set -eu
cd "$1"

clang-format --version 2>/dev/null | grep -q 'version 14\.' || {
  echo 'not checked: needs clang-format 14 (tools/bootstrap --with ci)'
  exit 77
}
wrong=$(find protocols sim invariants scenarios tools tests docs \( -name '*.h' -o -name '*.cc' \) -print | LC_ALL=C sort |
  xargs -n 20 clang-format --dry-run -Werror 2>&1 | sed -n 's/^\([^ :]*\):[0-9:]* error: .*/\1/p' | uniq)
# Version 14 also reports edits that change nothing, such as of the comment that closes `namespace a::inline b`.
wrong=$(for file in $wrong; do clang-format "$file" | cmp -s - "$file" || echo "$file"; done)
[ -z "$wrong" ] || {
  printf 'to fix: clang-format -i'
  printf ' %s' $wrong
  echo
  exit 1
}
