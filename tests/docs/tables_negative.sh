#!/bin/sh
# Negative tests of tables.sh: each plants one mistake in a copy of the tree.
#
#   tables_negative.sh PROGRAM TREE
# shellcheck disable=SC2016  # Markdown
set -eu
program=$1
tree=$2
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R "$tree/docs" "$tree/invariants" "$copy"
mkdir "$copy/sim"
cp -R "$tree/sim/programs" "$copy/sim"

tables() { sh "$tree/tests/docs/tables.sh" "$program" "$copy" "$@" >"$copy/said" 2>&1; }

fail() {
  cat "$copy/said"
  echo "FAILED: $1"
  exit 1
}

# rejects FILE SED-SCRIPT MESSAGE
rejects() {
  sed "$2" "$tree/$1" >"$copy/$1"
  if tables; then fail "accepts $1 after $2"; fi
  grep -q "$3" "$copy/said" || fail "rejects $1 after $2 without saying: $3"
  cp "$tree/$1" "$copy/$1"
}

tables || fail 'rejects the unchanged pages'
rejects docs/reference/commands.md '/^| `fuzz` /d' 'commands.md: the table is out of date'
rejects docs/reference/fields.md '/^  nodes: /d' 'fields.md: the table is out of date'
rejects docs/reference/options.md '/^  --seed /d' 'options.md: the table is out of date'
rejects docs/reference/faults.md '/^| `crash` /p' 'faults.md: the table is out of date'
rejects docs/protocols/protocols.md 's/^| `raft` /| `rift` /' 'protocols.md: the table is out of date'
rejects docs/reference/invariants.md 's/at most one leader/one leader/' 'invariants.md: the table is out of date'
rejects docs/reference/faults.md '/<!-- table:/d' 'want one line'
rejects docs/reference/faults.md '/<!-- end/d' 'want one line'
rule=invariants/consensus/election_safety.cc
rejects "$rule" 's/facts::LeaderElected/facts::Crashed/' 'invariants.md: the table is out of date'
rejects "$rule" '/^REGISTER_INVARIANT/d' 'no file registers facts for election-safety'
rejects "$rule" '1s/.*/REGISTER_INVARIANT("unbuilt", A, "b", "c", facts::Crashed);/' 'does not list unbuilt'
calls=sim/programs/files/sync_calls.cc
rejects "$calls" '/table.SYS_fdatasync/d' 'system-calls.md: the table is out of date'
rejects "$calls" 's/table.SYS_sync. = .*/table[SYS_sync] = AlwaysReturns<-EPERM>;/' 'system-calls.md: the table is out of date'
rejects "$calls" 's/table.SYS_sync./table[162]/' 'cannot tell which call'

sed '/^| `crash` /d' "$tree/docs/reference/faults.md" >"$copy/docs/reference/faults.md"
{ tables --write && cmp "$tree/docs/reference/faults.md" "$copy/docs/reference/faults.md"; } || fail '--write does not restore a row'
