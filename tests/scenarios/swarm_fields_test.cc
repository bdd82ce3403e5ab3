// Each field of a scenario, each kind of fault and each of its parameters is drawn by some swarm, or is listed here
// with the reason. A campaign says nothing of code that only an undrawn setting reaches. No drawn scenario is run.
#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "google/protobuf/text_format.h"
#include "gtest/gtest.h"
#include "scenarios/swarm/swarm.h"
#include "sim/faults/fault.h"
#include "tools/running/experiment.h"

namespace scenarios::swarm_fields_test {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using Names = std::set<std::string>;

struct Undrawn {
  std::string_view names;  // separated by blanks; a block stands for its fields, and a kind for its parameters
  std::string_view reason;
};

constexpr auto kUndrawn = std::to_array<Undrawn>({
    // These change no run.
    {"Scenario.summary Scenario.variants Scenario.swarm Run.seed Run.seeds", "They name or select runs."},
    {"Scenario.expect Run.serve_within Run.max_pending Run.keep_going Run.max_events Run.max_calls Traces.exempt",
     "They judge a run, or end it."},
    {"Tier.Policy.name Tier.GroupByTrace.num_workers Tier.TailSampling.expected_new_traces_per_sec "
     "Tier.Batch.metadata_keys Tier.Batch.metadata_cardinality_limit Tier.Resolver.timeout Tier.Resolver.hostname "
     "Tier.Resolver.service Tier.Resolver.port Tier.Exporter.compression Tier.Exporter.tls Tier.Exporter.headers "
     "Tier.Otlp.compression Tier.Otlp.tls Tier.Otlp.headers",
     "The model accepts these keys of the Collector, and ignores them."},
    {"Tier.grace_period", "Only `size` reads it. A drawn shutdown has a deadline of its own."},

    // These are the subject of a test.
    {"Cluster.protocol", "`fuzz --protocol` chooses it."},
    {"Program.name Program.command Program.env Program.files Program.volumes Program.aliases Program.needs "
     "Program.package Program.otlp_port Program.recovery_timeout Program.roles Program.setup Program.bootstrap "
     "Program.join Program.ready Program.operations Program.root Program.is_test Program.working_folder Program.facts "
     "Program.Variable.key Program.Variable.values Program.query Cluster.object_store",
     "They describe the user's program."},
    {"Workload.client Workload.test Workload.served_by Workload.consistency Workload.maelstrom Workload.topology "
     "Workload.model Workload.lease Workload.urls",
     "They say which requests the user's program takes, and what it promises."},
    {"Kernel.disk_size_mib Kernel.mapped_files Kernel.addresses Kernel.date",
     "They are needs of the user's program, such as room for its files, or a date within its certificate's validity."},
    {"Readers.promise Readers.horizon Readers.crashes Readers.lost_nodes", "They state the backend's promise."},
    {"Readers.audited_traces", "It is the user's budget, and would only leave spans unjudged."},
    {"Traces.source Traces.speed", "A recording is the user's input. The swarm generates its spans."},

    // A correct system fails with these.
    {"Disk.no_sync Disk.write_back sync_lie", "No protocol keeps its promises if a sync persists nothing."},
    {"clock_bound_violated", "A protocol may rely on the bounds of the wall clock."},
    {"file_damage", "Few servers promise to survive it, so a scenario has to ask for it."},
    {"change_parameter", "A protocol does not declare which mixes of values it tolerates. Leases tolerate none."},
    {"Tier.Assemble.lease Tier.Retry.partial_success Tier.Replicate.merge Tier.Store.deduplicate",
     "Their other value is a known mistake, which a shipped scenario shows."},
    {"Tier.memory_mib", "A collector may be killed again after each restart, so its tier would never drain."},

    // Other draws reach the same code.
    {"Tier.MemoryLimiter.spike_limit_mib Tier.MemoryLimiter.limit_percentage Tier.MemoryLimiter.spike_limit_percentage",
     "They only compute the number of spans at which refusals start, which the drawn `span_bytes` varies."},
    {"Traces.backend",
     "No drawn request reaches its least limit of 1 MiB. The drawn `max_message_bytes` lowers the same limit. Its "
     "aliases are the user's names."},
    {"Workload.requests", "It only ends the load early. The swarm draws the number of requests through `think`."},
    {"Run.keep_quorum", "It only withholds faults, as the seeds with few faults do."},
    {"Kernel.listing", "By default, the seed draws the order of each folder."},
    {"clock_step.direction", "By default, the seed draws the direction of each jump."},
    {"rolling_restart.down rolling_restart.deadline rolling_restart.mail", "The drawn shutdowns vary these."},
    {"transfer_leadership", "Clients give the same order, by the drawn `workload.transfers`."},
});

std::string NameOf(const FieldDescriptor& field) {
  return std::string(field.full_name()).substr(field.file()->package().size() + 1);
}

// Notes the fields that `drawn` has and `given` lacks, and the blocks around them. Returns whether there are any.
bool NoteFields(const Message& drawn, const Message& given, Names& names) {
  const google::protobuf::Reflection& reflection = *drawn.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(drawn, &fields);
  bool has_any = false;
  for (const FieldDescriptor* field : fields) {
    const int count = field->is_repeated() ? reflection.FieldSize(given, field) : 0;
    bool is_drawn =
        field->is_repeated() ? reflection.FieldSize(drawn, field) > count : !reflection.HasField(given, field);
    if (field->message_type() != nullptr && !field->is_repeated())
      is_drawn |= NoteFields(reflection.GetMessage(drawn, field), reflection.GetMessage(given, field), names);
    if (field->message_type() != nullptr && field->is_repeated()) {
      const Message& empty = *reflection.GetMessageFactory()->GetPrototype(field->message_type());
      for (int i = 0; i < reflection.FieldSize(drawn, field); ++i) {
        is_drawn |= NoteFields(reflection.GetRepeatedMessage(drawn, field, i),
                               i < count ? reflection.GetRepeatedMessage(given, field, i) : empty, names);
      }
    }
    if (is_drawn) names.insert(NameOf(*field));
    has_any |= is_drawn;
  }
  return has_any;
}

// A parameter counts only with another value than its default.
void NoteDraws(const Scenario& drawn, const Scenario& given, Names& names) {
  NoteFields(drawn, given, names);
  for (const auto& fault : drawn.faults()) {
    names.insert(fault.kind());
    const sim::FaultKind& kind = **std::ranges::find(sim::FaultKinds(), fault.kind(), &sim::FaultKind::name);
    for (const auto& parameter : fault.params()) {
      if (parameter.value() !=
          std::ranges::find(kind.parameters, parameter.key(), &sim::FaultParameter::name)->fallback)
        names.insert(fault.kind() + "." + parameter.key());
    }
  }
}

void FindUndrawnFields(const Descriptor& block, const Names& drawn, std::set<const Descriptor*>& seen, Names& undrawn) {
  if (!seen.insert(&block).second) return;
  for (int i = 0; i < block.field_count(); ++i) {
    const FieldDescriptor& field = *block.field(i);
    if (!drawn.contains(NameOf(field))) {
      undrawn.insert(NameOf(field));
    } else if (field.message_type() != nullptr) {
      FindUndrawnFields(*field.message_type(), drawn, seen, undrawn);
    }
  }
}

Names UndrawnBeside(const Names& drawn) {
  Names undrawn;
  std::set<const Descriptor*> seen;
  FindUndrawnFields(*Scenario::descriptor(), drawn, seen, undrawn);
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const std::string name(kind->name);
    if (!drawn.contains(name)) {
      undrawn.insert(name);
      continue;
    }
    for (const sim::FaultParameter& parameter : kind->parameters) {
      const std::string full_name = name + "." + std::string(parameter.name);
      if (!drawn.contains(full_name)) undrawn.insert(full_name);
    }
  }
  return undrawn;
}

Scenario Parsed(const std::string& text) {
  Scenario scenario;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &scenario)) << text;
  return scenario;
}

Names DrawnBy(const std::string& name, const std::string& protocol, std::uint64_t seeds) {
  const tools::Experiment swarm =
      tools::Prepare(tools::Load(name, {"cluster.protocol=" + protocol}).value(), "").value();
  Names drawn;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed)
    NoteDraws(tools::ForSeed(swarm, seed).value().scenario.proto, swarm.scenario.proto, drawn);
  return drawn;
}

// A server with everything that a swarm makes use of, and a test that runs alone.
Names DrawnForPrograms() {
  constexpr std::array kPrograms{
      R"(cluster { programs { command: "server" variables { key: "fsync" values: ["always", "never"] }
           ready { logged: "ready" } operations { name: "compact" } facts { announces: ["leader", "vote"] } } }
         workload { client { command: "client" } } swarm {})",
      R"(cluster { programs { command: "test" is_test: true } } swarm {})"};
  Names drawn;
  for (const char* text : kPrograms) {
    const Scenario given = Parsed(text);
    for (std::uint64_t seed = 1; seed <= 300; ++seed) NoteDraws(DrawSwarm(given, seed, SwarmProtocol{}), given, drawn);
  }
  return drawn;
}

Names Without(Names names, const Names& others) {
  std::erase_if(names, [&](const std::string& name) { return others.contains(name); });
  return names;
}

TEST(SwarmFields, EachIsDrawnOrListedWithItsReason) {
  Names drawn = DrawnForPrograms();
  drawn.merge(DrawnBy("swarm", "raft", 8000));
  drawn.merge(DrawnBy("tier_swarm", "raft", 2000));
  drawn.merge(DrawnBy("swarm", "swim", 100));
  drawn.merge(DrawnBy("swarm", "ring", 100));
  Names listed;
  for (const Undrawn& row : kUndrawn) {
    EXPECT_FALSE(row.reason.empty()) << row.names;
    const std::vector<std::string> names = absl::StrSplit(std::string(row.names), ' ');
    listed.insert(names.begin(), names.end());
  }
  const Names undrawn = UndrawnBeside(drawn);
  EXPECT_THAT(Without(undrawn, listed), testing::IsEmpty()) << "draw these in scenarios/swarm/, or list them";
  EXPECT_THAT(Without(listed, undrawn), testing::IsEmpty()) << "these are drawn, or do not exist";
}

TEST(SwarmFields, AGivenOrDefaultValueIsNoDraw) {
  const Scenario given = Parsed("cluster { nodes: 3 }");
  Names drawn;
  NoteDraws(Parsed(R"(cluster { nodes: 3 disk { torn: "1%" } } faults { kind: "crash"
                      params { key: "keeps" value: "all" } params { key: "mail" value: "deliver" } })"),
            given, drawn);
  const Names undrawn = UndrawnBeside(drawn);
  EXPECT_THAT(undrawn, testing::IsSupersetOf({"Cluster.nodes", "Disk.order", "Scenario.run", "crash.mail", "pause"}));
  for (const char* name : {"Cluster.disk", "Disk.torn", "Run.seed", "crash", "crash.keeps"})
    EXPECT_FALSE(undrawn.contains(name)) << name;
}

TEST(SwarmFields, MembersGetNewDisksWhereTheyCanRejoin) {
  for (const char* protocol : {"gossip", "causal_broadcast", "swim"})
    EXPECT_TRUE(DrawnBy("swarm", protocol, 100).contains("add_member")) << protocol;
  EXPECT_FALSE(DrawnBy("swarm", "ntp", 100).contains("add_member"));
}

}  // namespace
}  // namespace scenarios::swarm_fields_test
