#!/bin/sh
# Negative tests: each lint must reject an example of every mistake that it checks for.
#
#   burglars.sh SYMBOLS NM PLANTED-OBJECT     every class of symbols.sh
#   burglars.sh TEXT SCRATCH-FOLDER           every rule of the others
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
missed=0

miss() {
  printf 'FAILED: %s\n' "$1"
  missed=1
}

symbols() {
  status=0
  found=$("$here/symbols.sh" "$1" "$2") || status=$?
  printf '%s\n' "$found"
  [ "$status" -eq 1 ] || miss "exit status $status"
  for expected in 'clock: std::chrono::_V2::system_clock::now' 'clock: std::chrono::_V2::steady_clock::now' 'clock: time' \
    'clock: absl::.*GetCurrentTimeNanos' 'clock: absl::.*Now' 'libm: pow' 'libm: log' 'libm: sin' 'entropy: std::random_device' \
    'entropy: rand$' 'environment: getenv' 'unordered container: ' 'std::hash: ' 'Abseil hash: '; do
    printf '%s\n' "$found" | grep -q -- "$expected" || miss "symbols does not report \"$expected\""
  done
}

fresh_tree() {
  rm -rf "$tree"
  for folder in protocols/core protocols/raft protocols/tracing protocols/consensus protocols/machines protocols/collector \
    protocols/clocks protocols/convergence protocols/dissemination protocols/coordination sim/faults sim/engine invariants scenarios \
    tools/running tools/reports/text tools/commands tools/fuzzing tools/properties tools/other tests; do
    mkdir -p "$tree/$folder"
  done
  echo '#include <CLI/CLI.hpp>' >"$tree/tools/commands.cc"
}

# rejects LINT FILE LINE; accepts LINT FILE LINE
rejects() {
  fresh_tree
  printf '%s\n' "$3" >"$tree/$2"
  if said=$("$here/$1.sh" "$tree" 2>&1); then
    miss "$1 accepts $2: $3"
  else
    case $said in
      *"$2"*) ;;
      *) miss "$1 rejects $2 without naming it: $said" ;;
    esac
  fi
}
accepts() {
  fresh_tree
  printf '%s\n' "$3" >"$tree/$2"
  said=$("$here/$1.sh" "$tree" 2>&1) || miss "$1 rejects $2: $3 ($said)"
}

text() {
  tree=$1

  rejects includes protocols/core/a.h '#include "sim/engine/world.h"'
  rejects includes protocols/core/a.h '#include "protocols/clocks/vector_clock.h"'
  rejects includes protocols/core/a.h '#include <google/protobuf/message.h>'
  rejects includes protocols/clocks/a.h '#include "protocols/consensus/raft.h"'
  rejects includes protocols/dissemination/a.h '#include "protocols/coordination/lock.h"'
  rejects includes protocols/consensus/a.h '#include "protocols/dissemination/gossip.h"'
  rejects includes protocols/consensus/a.h '  #  include "sim/engine/world.h"'
  rejects includes protocols/tracing/a.h '#include "protocols/collector/agent.h"'
  rejects includes protocols/collector/a.h '#include "invariants/verdict.h"'
  rejects includes protocols/raft/a.h '#include "protocols/core/types.h"'
  rejects includes tools/a.h '#include "tools/reports/text/terminal.h"'
  rejects includes tools/running/a.h '#include "tools/reports/text/terminal.h"'
  rejects includes tools/reports/text/a.h '#include "tools/commands/command.h"'
  rejects includes tools/other/a.h '#include "tools/binding/catalog.h"'
  accepts includes tools/reports/text/a.h '#include "tools/running/experiment.h"'
  rejects includes tools/reports/text/a.h '#include "tools/reports/pictures/page.h"'
  rejects includes tools/fuzzing/a.h '#include "tools/programs/console.h"'
  rejects includes tools/properties/a.h '#include "tools/programs/console.h"'
  accepts includes tools/commands/a.h '#include "tools/programs/console.h"'
  rejects includes sim/a.h '#include "protocols/consensus/raft.h"'
  rejects includes sim/faults/a.cc '#include "scenarios/scenario.pb.h"'
  rejects includes sim/a.h '#include <google/protobuf/message.h>'
  rejects includes sim/a.h '#include "world.h"'
  rejects includes sim/a.h '#include "gtest/gtest.h"'
  rejects includes invariants/a.h '#include "sim/engine/world.h"'
  rejects includes invariants/a.h '#include "tools/binding/catalog.h"'
  rejects includes scenarios/a.h '#include "protocols/consensus/raft.h"'
  rejects includes scenarios/a.h '#include "tools/binding/catalog.h"'
  rejects includes tools/commands/main.cc '#include <CLI/CLI.hpp>'
  accepts includes protocols/coordination/a.h '#include "protocols/consensus/raft.h"'
  accepts includes protocols/collector/a.h '#include "protocols/tracing/otlp.pb.h"'
  accepts includes protocols/machines/a.h '#include "protocols/tracing/span.h"'
  accepts includes protocols/core/a.h '#include "absl/status/status.h"'
  accepts includes sim/faults/a.cc '#include "sim/faults/fault.h"'
  accepts includes scenarios/a.cc '#include "scenarios/scenario.pb.h"'
  accepts includes tests/a.cc '#include "sim/engine/world.h"'
  accepts includes sim/a.h '#include <vector>'
  accepts includes sim/a.h '// #include "tools/binding/catalog.h"'

  rejects words sim/a.h 'double skew;'
  rejects words protocols/core/a.h 'float f(int);'
  rejects words protocols/consensus/a.h '/* fine */ double x;'
  rejects words invariants/a.cc 'x = static_cast<double>(y);'
  rejects words sim/a.h '#include <random>'
  rejects words sim/a.h 'auto t = std::chrono::steady_clock::now();'
  rejects words sim/a.h 'std::unordered_map<int, int> m;'
  rejects words protocols/clocks/a.h 'absl::flat_hash_map<int, int> m;'
  rejects words sim/a.h 'std::hash<int> h;'
  rejects words sim/a.h 'return absl::Hash<int>()(x);'
  rejects words sim/a.cc 'std::shuffle(a, b, c);'
  rejects words sim/a.cc 's = m.DebugString();'
  accepts words protocols/tracing/a.h 'double value;'
  accepts words sim/a.h '// a double would round'
  accepts words sim/a.h '/* double
   float */ int x;'
  accepts words sim/a.h 'Fail("no double here, \"double\" nor there");'
  accepts words sim/a.h 'int doubled; DoubleSpend double_spend;'
  accepts words sim/a.h "char q = '\"'; // double \""

  rejects facts invariants/a.cc '  Ruling On(core::NodeId node, const facts::Crashed& f) {
REGISTER_INVARIANT("a", A, "b", "c", facts::Restarted);'
  accepts facts invariants/a.cc '  Ruling On(core::NodeId, const facts::Crashed&) {
REGISTER_INVARIANT("a", A, "b",
                   "c", facts::Restarted, facts::Crashed);'
  accepts facts invariants/a.cc '  Ruling On(core::NodeId, const facts::Crashed&) {'
  rejects facts sim/engine/world_facts.cc 'using WorldFact = std::variant<facts::Restarted>;
void Learn(const facts::Crashed&);'
  accepts facts sim/engine/world_facts.cc 'using WorldFact = std::variant<facts::Crashed>;
void Learn(const facts::Crashed&);'

  # The path is assembled here, since paths.sh would otherwise reject this file.
  elsewhere=/root
  rejects paths tools/a.sh "cp ${elsewhere}/x ."
  rejects paths scenarios/a.txtpb "traces: \"${elsewhere}/x\""
  accepts paths tools/a.sh 'ls src/root/x ~/root/x /rooted/x'

  ten='one two three four five six seven eight nine ten'
  rejects prose sim/a.h '// Who follows confirms no round.'
  rejects prose sim/a.h 'int sent;  // what the leader has sent'
  rejects prose sim/a.cc 'Fail("whoever asks is refused");'
  rejects prose sim/a.md '| `a` | that which stands |'
  rejects prose scenarios/a.txtpb "# $ten $ten
# $ten more."
  rejects prose sim/a.md 'See the founding document.'
  rejects prose sim/a.h '// No zxid is given twice (F43).'
  rejects prose sim/a.md 'See [the model](model.md).'
  accepts prose sim/a.h '// A user who runs it is told why. The error says what to do. Who votes?'
  accepts prose sim/a.md "$ten $ten $ten. And more."
  accepts prose sim/a.h '// No zxid is given twice (mutant F43a).'
  accepts prose sim/a.md 'See [this page](a.md#top).'
  mkdir -p "$tree/tests/lint"
  echo 'sim/a.md 1 0 0' >"$tree/tests/lint/prose_counts.txt"
  ! "$here/prose.sh" "$tree" >/dev/null || miss 'prose accepts a count that fell and is not recorded'
  "$here/prose.sh" "$tree" --lower && "$here/prose.sh" "$tree" || miss 'prose does not record a count that fell'
  echo 'Whoever reads it.' >"$tree/sim/a.md"
  ! "$here/prose.sh" "$tree" --lower >/dev/null || miss 'prose records a count that rose'

  if "$here/format.sh" "$tree" >/dev/null; then
    rejects format sim/a.h 'int  x;'
    rejects format tests/a.cc 'int* x; int *y;'
    accepts format sim/a.h 'int x;'
  fi
  rm -rf "$tree"
}

case $1 in
  SYMBOLS) symbols "$2" "$3" ;;
  TEXT) text "$2" ;;
esac
exit "$missed"
