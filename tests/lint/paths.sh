#!/bin/sh
# Rejects absolute paths of a developer's machine, since they work only there.
#
#   paths.sh TREE
set -eu
cd "$1"

# The brackets keep this file from rejecting itself. Data files keep their original paths.
if find . -type d \( -name build -o -name '.git' -o -name .cache -o -name data -o -name testdata \) -prune -o -type f -print |
  LC_ALL=C sort | xargs grep -InE '(^|[^A-Za-z0-9_.$})~-])/([w]ork|[r]oot)/'; then
  exit 1
fi
