#!/bin/sh
# Checks that every patch in changes/ still applies and has its header lines.
set -eu
cd "$1"
wrong=0
for change in tests/survival/changes/*.patch; do
  for field in Changes Kind; do
    grep -q "^$field: ." "$change" || { echo "$change: no line \"$field: …\"" && wrong=1; }
  done
  patch --dry-run --strip=1 --force --silent <"$change" >/dev/null ||
    { echo "$change: no longer applies; recreate the patch from the current code" && wrong=1; }
done
exit "$wrong"
