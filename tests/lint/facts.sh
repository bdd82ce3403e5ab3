#!/bin/sh
# An invariant receives only the facts that REGISTER_INVARIANT or its OptionalFacts name, and Health at its alarm. A
# handler for any other fact would silently never run.
#
#   facts.sh TREE
# shellcheck disable=SC2016
set -eu
cd "$1"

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
