#!/bin/sh
# Keeps the README short, and keeps program output in the blocks that tests/tools/commands/readme_test.cc plays.
#
#   pages.sh TREE
#
# Every fence names its language. Only `console` is for output, and such a block begins with a command after `$ `.
# A table begins with a heading and a rule. Markdown shows rows without them as plain text.
set -eu
cd "$1"
max_readme_lines=120
status=0

pages() {
  find . \( -name build -o -name .git -o -name .cache -o -name node_modules \) -prune -o -type f -name '*.md' "$@"
}

# The files of an earlier release stay as they were.
# shellcheck disable=SC2016  # an awk program
pages ! -path './tests/stored/*/*' -exec awk '
  function fail(message) { print FILENAME ":" FNR ": " message; failed = 1 }
  function end_table() { if (first_row) { print first_row ": the row is not part of a table"; failed = 1 } first_row = "" }
  function end_page() { if (fence) { print fence ": the block is not closed"; failed = 1 } fence = language = ""; end_table() }
  FNR == 1 { end_page(); previous = "" }
  previous ~ /^ *```console$/ && !/^ *\$ / { fail("output without a command") }
  /^ *\$ / && language != "console" { fail("a command outside a console block is not played") }
  !fence && (/^ *~~~/ || previous == "" && /^    /) { fail("a block needs a fence of backticks") }
  /^ *\|( *:?-+:? *\|)+$/ { first_row = "" }
  { end_table() }
  !fence && /^ *\|/ && previous !~ /^ *\|/ { first_row = FILENAME ":" FNR }
  { previous = $0 }
  !sub(/^ *```/, "") { next }
  fence { fence = language = ""; next }
  { fence = FILENAME ":" FNR; language = $0 }
  !/^(console|sh|cpp|cmake|textproto|proto|json|edn|yaml|diff|dockerfile|python|mermaid|diagram|conversation|help)$/ {
    fail("the fence needs a language that tests/docs/pages.sh lists")
  }
  END { end_page(); exit failed }' {} + || status=1

at_most() {
  echo "$1 $3"
  [ "$1" -le "$2" ] || {
    echo "too many $3: the limit is $2"
    status=1
  }
}
at_most "$(wc -l <README.md)" "$max_readme_lines" 'lines in the README'
exit "$status"
