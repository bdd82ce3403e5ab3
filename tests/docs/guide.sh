#!/bin/sh
# Follows a guide that needs real servers, in an empty folder. tutorial.awk defines the steps.
#
#   guide.sh NAME PROGRAM…      follows docs/NAME.md; NAME includes the folder, as in servers/packs
#
# A PROGRAM is the path of a built file, or the name of an installed command. Outside CI, a missing command skips the test.
# A PROGRAM with a final slash is a folder, whose files the guide begins with.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
page=$here/../../docs/$1.md
shift
work=$(mktemp -d)
trap 'cat "$work/reader/pid" 2>/dev/null | xargs -r kill || :; rm -rf "$work"' EXIT
mkdir "$work/bin" "$work/reader"
PATH=$work/bin:$PATH:/usr/sbin

for program; do
  case $program in
    */)
      [ -n "${CI-}" ] || [ -d "$program" ] || exit 77
      cp -R "$program." "$work/reader"
      ;;
    */*) ln -s "$(realpath "$program")" "$work/bin" ;;
    *) [ -n "${CI-}" ] || command -v "$program" >/dev/null || exit 77 ;;
  esac
done

unset GITHUB_ACTIONS # it adds annotations to the output
. "$here/../examples/ports.sh"
sed "s/^\\$ faultline-node /&--listen ${ports}0 /; s/localhost:4318/localhost:${ports}0/" "$page" >"$work/page.md"
cd "$work/reader"
awk -v skipped='sh|json|cmake' -f "$here/tutorial.awk" "$work/page.md"
