#!/bin/sh
# Checks the compiler's error for a protocol that breaks the contract: one sentence that names the type and the field.
#
#   messages.sh TREE GENERATED      GENERATED is a build's folder, with the generated headers
set -eu
tree=$1 generated=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# says SENTENCE NAMES SED-SCRIPT: expects this error from the header as SED-SCRIPT changes it
says() {
  sed "$3" "$tree/docs/examples/ledger/ledger.h" >"$work/ledger.h"
  if cmp -s "$work/ledger.h" "$tree/docs/examples/ledger/ledger.h"; then
    echo "FAILED: the edit $3 did not change the header" >&2
    exit 1
  fi
  if ${CXX:-g++} -std=c++20 -fsyntax-only -I "$work" -I "$tree" -I "$generated" "$work/ledger.h" >"$work/said" 2>&1; then
    echo "FAILED: the header still compiles after the edit $3" >&2
    exit 1
  fi
  head -n 20 "$work/said" | grep 'error:' | head -n 1 | grep -q "$1" && grep -q "$2" "$work/said" && return
  echo "FAILED: want \"$1\" first, within 20 lines, and \"$2\", in:" >&2
  cat "$work/said" >&2
  exit 1
}

state='s|^  std::uint64_t number{};  // durable.*|&\n'
says 'a node handles each of its messages' 'ledger::Node, ledger::Told' 's/void On(core::NodeId, const Told/void Hear(core::NodeId, const Told/'
says 'a node replays each of its records' 'ledger::Node, ledger::Told' 's/variant<Raised>/variant<Raised, Told>/'
says 'a node has a handler for its start' 'ledger::Node' 's/void Start(/void Begin(/'
says 'a node handles its timers' 'ledger::Node' 's/void On(Timer/void Ring(Timer/'
says 'a node handles requests' 'ledger::Node' 's/void On(core::RequestId/void Serve(core::RequestId/'
says 'a node names its Config, Message' 'ledger::Node' '/using Request =/d; s/const Request&/const std::uint64_t\&/; s/static Request /static std::uint64_t /'
says 'a node lists each type that it sends' 'ledger::Raised' 's/env.Write(Raised/env.Announce(Raised/'
says 'no floating point' 'ledger::Node, .*"ratio".*, double' "$state  double ratio{};|"
says 'no pointer' 'ledger::Node, .*"next".*, int\*' "$state  int* next{};|"
says 'no unordered container' 'ledger::Node, .*"seen".*unordered_map' \
  "s|#include <variant>|#include <unordered_map>\n&|; $state  std::unordered_map<int, int> seen{};|"
says 'no floating point' 'ledger::Told, .*"weight".*, float' 's|^struct Told {.*|&\n  float weight{};|'
