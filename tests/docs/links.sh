#!/bin/sh
# Rejects references that a reader cannot follow; links.awk defines them.
#
#   links.sh TREE              a source tree, or a folder of an installation
#   links.sh --install BUILD   installs BUILD into a temporary folder, and checks the manual and the examples there
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
export LC_ALL=C

if [ "$1" = --install ]; then
  prefix=$(mktemp -d)
  trap 'rm -rf "$prefix"' EXIT
  cmake --install "$2" --prefix "$prefix" >/dev/null
  cd "$prefix/share"
  ls doc/faultline/docs/README.md >/dev/null
else
  cd "$1"
fi

find . \( -name build -o -name .git -o -name .cache -o -name node_modules \) -prune -o -printf '%Y %P\n' | sort |
  awk -f "$here/links.awk"
