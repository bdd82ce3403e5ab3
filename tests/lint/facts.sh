#!/bin/sh
# An invariant receives only the facts that REGISTER_INVARIANT or its OptionalFacts name, and Health at its alarm. A
# handler for any other fact would silently never run. The same holds for the lists of the engine and of LogViews.
#
#   facts.sh TREE
# shellcheck disable=SC2016
set -eu
cd "$1"

# listed FILE PATTERN SOURCE…: each fact in a line of the sources that matches the pattern must be named in the file's list
listed() {
  file=$1 pattern=$2
  shift 2
  [ -f "$file" ] || return 0
  list=$(awk '/using [A-Za-z]*Fact =/, /;/' "$file")
  handled=$(grep -rhE "$pattern" "$@" | grep -oE 'facts::[A-Za-z]+' | LC_ALL=C sort -u)
  for fact in $handled; do
    printf '%s\n' "$list" | grep -qw "$fact" && continue
    echo "$file:1: $fact has a handler but is not listed"
    exit 1
  done
}
listed sim/engine/world_facts.cc ' (Learn|CallerUpdateOf)\(|same_as<facts::' sim
listed invariants/log_view.cc ' Observe\(|same_as<facts::' invariants/log_view.h invariants/slot_view.h

find invariants -name '*.cc' | LC_ALL=C sort | xargs awk '
function finish(  fact) {
  for (fact in judged) {
    if (!registered || fact in heard || fact == "Health") continue
    printf "%s:%d: facts::%s has a handler but is not registered: add it to REGISTER_INVARIANT\n", file, judged[fact], fact
    rejected = 1
  }
  split("", judged)
  split("", heard)
  registered = 0
}

FNR == 1 { finish(); file = FILENAME }
/^ *Ruling On\(/ && match($0, /const facts::[A-Za-z]+&/) { judged[substr($0, RSTART + 13, RLENGTH - 14)] = FNR }
/^REGISTER_INVARIANT/ { registered = 1 }
/using OptionalFacts/ { optional = 1 }
registered || optional {
  if (/;/) optional = 0
  rest = $0
  while (match(rest, /facts::[A-Za-z]+/)) {
    heard[substr(rest, RSTART + 7, RLENGTH - 7)] = 1
    rest = substr(rest, RSTART + RLENGTH)
  }
  if ("OfCallers" in heard) heard["Invoked"] = heard["Returned"] = heard["Abandoned"] = 1
}
END { finish(); exit rejected }'
