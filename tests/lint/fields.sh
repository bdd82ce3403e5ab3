#!/bin/sh
# Checks that the listing in docs/reference/scenarios.md matches the comments of scenarios/scenario.proto.
#
#   fields.sh TREE            check
#   fields.sh TREE --write    rewrite the listing
# shellcheck disable=SC2016
set -eu
cd "$1"
page=docs/reference/scenarios.md
wanted=$(mktemp)
trap 'rm -f "$wanted"' EXIT

LC_ALL=C awk '
function show(code, text,  lines, count, i, column) {
  count = split(text, lines, "\n")
  if (count == 0) print code
  column = length(code) < 36 ? 38 : length(code) + 2
  for (i = 1; i <= count; ++i) printf "%-" column "s# %s\n", i == 1 ? code : "", lines[i]
}

function list(message, indent,  i, text, mark, value) {
  for (i = 1; i <= fields[message]; ++i) {
    text = comment[message, i]
    mark = sub(/^e\.g\. /, "", text) ? "# " : ""
    if (indent == "" && i > 1) print ""
    if (match(text, /^("[^"]*"|[0-9]+|false|\{[^}]*\})(: |$)/)) {
      value = substr(text, 1, RLENGTH)
      text = substr(text, RLENGTH + 1)
      sub(/: $/, "", value)
      show(indent mark name[message, i] (value ~ /^\{/ ? " " : ": ") value, text)
    } else if (type[message, i] in fields) {
      show(indent name[message, i] " {", text)
      list(type[message, i], indent "  ")
      print indent "}"
    } else {
      printf "scenario.proto: %s.%s: want a comment that begins with the default\n", message, name[message, i] >"/dev/stderr"
      exit 1
    }
  }
}

NR == FNR {
  text = index($0, "// ") ? substr($0, index($0, "// ") + 3) : ""
  if (/^message /) {
    message = $2
  } else if (/^  [A-Za-z].* = [0-9]+;/) {
    last = ++fields[message]
    type[message, last] = $(1 + ($1 == "repeated"))
    name[message, last] = $(2 + ($1 == "repeated"))
    comment[message, last] = text
  } else if (/^   +\/\/ /) {
    comment[message, last] = comment[message, last] "\n" text
  }
  next
}
$0 == "<!-- fields -->" { marked = 1 }
marked && /^```/ && ++fences == 1 { print; list("Scenario", "") }
fences != 1
END { if (fences < 2) { print FILENAME ": want a block after <!-- fields -->" >"/dev/stderr"; exit 1 } }' \
  scenarios/scenario.proto "$page" >"$wanted"

if [ "${2-}" = --write ]; then
  cat "$wanted" >"$page"
elif ! diff "$page" "$wanted"; then
  echo "$page: the listing is out of date: run tests/lint/fields.sh . --write"
  exit 1
fi
