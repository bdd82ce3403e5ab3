#!/bin/sh
# Runs a test that is written in Python. Outside CI, it is skipped without Python, which the build does not need.
#
#   python.sh SCRIPT ARGUMENT…
if [ -z "${CI-}" ] && ! command -v python3 >/dev/null; then
  echo "skipped: python3 is not installed (tools/bootstrap --with programs)"
  exit 77
fi
exec python3 -B "$@"
