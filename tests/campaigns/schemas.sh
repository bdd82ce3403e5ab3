#!/bin/sh
# Runs schemas.test.js.
#
#   schemas.sh PROGRAM
#
# Exit status: 77 if the schemas are not installed.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
if ! [ -f "$here/../../build/schemas/installed.json" ] || ! command -v node >/dev/null; then
  echo "skipped: the schemas of Kubernetes and GitHub are not installed (tests/campaigns/install)"
  exit 77
fi
FAULTLINE=$(realpath "$1") exec node --test-reporter=spec "$here/schemas.test.js"
