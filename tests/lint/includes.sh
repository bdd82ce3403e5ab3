#!/bin/sh
# Checks every #include line against the table of allowed includes in this file.
#
#   includes.sh TREE
#
# The folders are layers, but the compiler does not reject an include that breaks the layering.
# shellcheck disable=SC2016
set -eu
cd "$1"

# The examples in docs/ and the files in tests/stored are separate projects.
find protocols sim invariants scenarios tools tests \( -name '*.h' -o -name '*.cc' \) ! -path 'tests/stored/*' | LC_ALL=C sort | xargs awk '
BEGIN {
  # For each folder, the folders and libraries that it may include besides itself. Lower layers come first.
  may["protocols/core"] = "absl boost"
  may["protocols/clocks"] = "absl protocols/core protocols/machines"
  may["protocols/tracing"] = "absl protocols/core protobuf otlp"
  may["protocols/machines"] = "absl protocols/core protocols/tracing"
  may["protocols/replication"] = "absl protocols/core protocols/machines"
  may["protocols/consensus"] = "absl protocols/core protocols/machines protocols/replication protocols/clocks"
  may["protocols/convergence"] = "absl protocols/core protocols/machines protocols/clocks protocols/replication" \
                                 " protocols/tracing"
  may["protocols/dissemination"] = "absl protocols/core protocols/machines protocols/clocks protocols/convergence" \
                                   " protocols/replication"
  may["protocols/coordination"] = "absl protocols/core protocols/machines protocols/clocks protocols/consensus" \
                                  " protocols/dissemination"
  may["protocols/collector"] = "absl protocols/core protocols/machines protocols/clocks protocols/consensus" \
                               " protocols/convergence protocols/dissemination protocols/tracing protobuf otlp topology boost"
  may["protocols/backend"] = "absl protocols/core protocols/tracing protocols/collector"
  may["protocols/foreign"] = "absl protocols/core protocols/machines protocols/replication"
  may["sim"] = "absl protocols/core causal_graph"
  may["invariants"] = "absl protocols/core"
  may["scenarios"] = "absl protocols/core sim protobuf topology"
  # Servers contain nothing of the simulator.
  may["tools/runtime"] = "absl protocols/core protocols/tracing boost CLI11"
  may["tools/runtime/node"] = "absl protocols/core protocols/tracing protocols/machines tools/runtime"
  may["tools"] = "everything"
  may["tests"] = "everything"

  # The floors of tools/, lowest first. A file may include its own floor and lower ones.
  count = split("support inputs binding running findings reports fuzzing commands properties conformance", names, " ")
  for (i = 1; i <= count; ++i) rank[names[i]] = i
  rank["sizing"] = rank["programs"] = rank["fuzzing"]  # none of these three includes another

  # The order within a floor, lowest first. The name of the floor stands for the files directly in it.
  count = split("inputs/traces inputs/collector_config inputs/histories " \
                "binding/tallies binding/witness binding/workloads binding/applicability binding binding/plain " \
                "running/verdicts running/fact_logs running findings findings/shrinking " \
                "reports/explaining reports/comparing reports/text reports/pictures", names, " ")
  for (i = 1; i <= count; ++i) place[names[i]] = i

  # These stay directly in tools/, where users include them.
  floor_of["tools/bind.h"] = floor_of["tools/bind_backend.h"] = "binding"
  floor_of["tools/rapidcheck.h"] = "properties"
}

function floor(path,  parts) {
  if (path in floor_of) return floor_of[path]
  return split(path, parts, "/") > 2 ? parts[2] : "support"
}

function part(path,  parts) {
  return split(path, parts, "/") > 3 && (parts[2] "/" parts[3]) in place ? parts[2] "/" parts[3] : floor(path)
}

function may_include(path, target,  own, other) {
  own = floor(path)
  other = floor(target)
  if (other == own) return !(part(path) in place) || place[part(target)] <= place[part(path)]
  return other in rank && rank[other] < rank[own] && (other != "programs" || own == "commands")
}

function folder(path,  parts) {
  split(path, parts, "/")
  if (path ~ /^tools\/runtime\/node\//) return "tools/runtime/node"
  return parts[1] == "protocols" || path ~ /^tools\/runtime\// ? parts[1] "/" parts[2] : parts[1]
}

# Classifies an included path: a folder of the project, a library, "standard", or "" if unknown.
function wanted(target, quoted) {
  if (target ~ /^absl\//) return "absl"
  if (target ~ /^google\/protobuf\//) return "protobuf"
  if (target ~ /^yaml-cpp\//) return "yaml-cpp"
  if (target ~ /^boost\//) return "boost"
  if (target == "CLI/CLI.hpp") return "CLI11"
  if (target ~ /^(gtest|gmock|rapidcheck|benchmark)(\/|\.h$)/) return "test libraries"
  if (target ~ /^protocols\/tracing\/.*\.pb\.h$/) return "otlp"
  if (target == "protocols/collector/tiers/topology.h") return "topology"
  if (target == "protocols/clocks/causal_graph.h" && from == "sim") return "causal_graph"
  if (target ~ /^(protocols\/[a-z_]+|sim|invariants|scenarios|tools|tests|docs)\//) return folder(target)
  return quoted ? "" : "standard"
}

function reject(why) {
  printf "%s:%d: %s\n", FILENAME, FNR, why
  rejected = 1
}

/^[ \t]*#[ \t]*include[ \t]*[<"]/ {
  target = $0
  sub(/^[ \t]*#[ \t]*include[ \t]*/, "", target)
  quoted = substr(target, 1, 1) == "\""
  sub(/^[<"]/, "", target)
  sub(/[>"].*$/, "", target)
  from = folder(FILENAME)
  to = wanted(target, quoted)
  if (target == "CLI/CLI.hpp" && FILENAME != "tools/runtime/command_line.cc") cli[++clis] = FILENAME

  if (!(from in may)) reject(from "/ is not in the table of tests/lint/includes.sh: add its allowed includes")
  else if (to == "") reject("\"" target "\": write the path from the root of the repository")
  else if (from == "tools" && to == "tools") {
    if (!(floor(FILENAME) in rank)) reject("tools/" floor(FILENAME) "/ is not a floor of tests/lint/includes.sh")
    else if (!may_include(FILENAME, target)) reject("tools/" part(FILENAME) "/ must not include " target)
  } else if (may[from] != "everything" && to != from && to != "standard" && index(" " may[from] " ", " " to " ") == 0)
    reject(from "/ must not include " target)
}

END {
  # It takes 6 to 10 s to compile. Servers are other programs, with a command line of their own.
  for (i = 2; i <= clis; ++i) {
    printf "%s: CLI/CLI.hpp is already included by %s; only one file may include it\n", cli[i], cli[1]
    rejected = 1
  }
  if (clis == 0) {
    print "no file includes CLI/CLI.hpp: this lint was given the wrong folder"
    rejected = 1
  }
  exit rejected
}'
