#!/bin/sh
# Checks that every patch still applies to the sources, and that its header has the format in docs/development/testing.md.
#
#   lint.sh TREE
#
# It compiles nothing, so every test run can include it. Otherwise a stale patch would go unnoticed until the next full
# hunt. A wrong header would fail silently: with a misspelt "Story", the conversation is never run.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cd "$1"
mutants=tests/mutants testdata=tests/testdata
. "$here/header.sh"
planted=$(mktemp -d)
trap 'rm -rf "$planted"' EXIT
rejected=0

reject() {
  echo "$1: $2"
  rejected=1
}

check_hunts() {
  for name in $(hunts "$2" "$1"); do
    [ -n "$(scenario "$2" "$name")" ] ||
      reject "$1" "no scenario is called \"$name\": want a file in tests/mutants/$2, tests/mutants/scenarios or scenarios, without .txtpb"
  done
}

check_stories() {
  for name in $(names Story "$1"); do
    [ -f "$(story "$2" "$name")" ] || reject "$1" "\"Story: $name\": there is no $(story "$2" "$name")"
  done
}

check_applies() {
  said=$(sh "$here/plant.sh" patch "$1" . "$planted/tree" 2>&1) || reject "$1" "$(printf '%s\n' "$said" | tail -n 1 | sed "s,^$1: ,,")"
}

found=0
for folder in "$mutants"/*/; do
  protocol=$(basename "$folder")
  case $protocol in
    consistency | values) # killed by unit tests, and with another header format
      for patch in "$folder"*.patch; do check_applies "$patch"; done
      continue
      ;;
    scenarios) continue ;; # shared by the protocols
  esac
  set -- "$mutants/$protocol"/*.patch
  if [ -f "$1" ]; then
    found=1
    awk -f "$here/headers.awk" "$@" >"$planted/said"
    if grep . "$planted/said"; then rejected=1; fi
    for patch in "$@"; do
      check_hunts "$patch" "$protocol"
      check_stories "$patch" "$protocol"
      check_applies "$patch"
    done
  fi
  [ -n "$(find protocols -name "$protocol.h")" ] || reject "$mutants/$protocol" "there is no $protocol.h in protocols"
done
# Each mutant in the manual's table of guarantees must claim to break the invariant of its row.
guarantees=docs/development/guarantees.md
if [ -f "$guarantees" ]; then
  tr -d '`' <"$guarantees" | awk -F ' *[|] *' '$4 ~ /\// { print $3, $4 }' >"$planted/rows"
  while read -r invariant mutant; do
    grep -Eqs "^Breaks: ([a-z-]+, )*${invariant}[,. ]" "$mutants/$mutant"_*.patch ||
      reject "$guarantees" "want a mutant $mutant with \"Breaks: $invariant\""
  done <"$planted/rows"
fi
# Each invariant of the simulated protocols needs a real run that violates it: of a mutant, or of a shipped scenario.
for source in invariants/*/*.cc; do
  case $source in
    */maelstrom/* | */programs/* | */workloads/* | */no_crash.cc) continue ;; # these judge programs and libraries
  esac
  grep -qs '^REGISTER_INVARIANT' "$source" || continue
  invariant=$(basename "$source" .cc | tr _ -)
  grep -Eqs "^Breaks: ([a-z-]+, )*${invariant}[,. ]" "$mutants"/*/*.patch ||
    grep -Eqs "violates(: \"|=)$invariant\"" scenarios/*.txtpb ||
    reject "$source" "want a mutant with \"Breaks: $invariant\", or a scenario that expects this violation"
done
[ "$found" = 1 ] || reject "$mutants" "there is no <protocol>/*.patch: this lint was given the wrong folder"
exit "$rejected"
