#!/bin/sh
# Runs one file of browser tests.
#
#   try.sh BUILD NAME      NAME: page, service, pipeline, markup, exports, jaeger or speed
#
# Exit status: 77 where something that it needs is not installed.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
skip() {
  echo "skipped: $1 (tools/bootstrap --with ci, then tests/pictures/install)"
  exit 77
}
CHROMIUM=${CHROMIUM:-$(command -v chromium || command -v chromium-browser || command -v google-chrome)} ||
  skip "Chromium is not installed"
[ -f "$here/../../build/node/installed.json" ] && command -v node >/dev/null || skip "Playwright is not installed"
[ "$2" != jaeger ] || [ -x "$here/../../build/jaeger/bin/jaeger-all-in-one" ] || skip "Jaeger is not installed"
FAULTLINE_BUILD=$(CDPATH='' cd -- "$1" && pwd -P)
export CHROMIUM FAULTLINE_BUILD
exec node --test-reporter=spec "$here/$2.test.js"
