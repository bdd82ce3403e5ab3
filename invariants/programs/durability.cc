// Durability: after healing, every server returns the last acknowledged write of each key, or a write that may have
// followed it. tools/programs/clients/final_reader.h makes the reads.
//
// A fault that destroys synced data leaves a loss undecided, since the number of copies is unknown.
#include "invariants/invariant.h"
#include "invariants/programs/write_ledger.h"
#include "protocols/core/facts/program_facts.h"
#include "protocols/core/text.h"

namespace invariants::durability {
namespace {

struct Durability {
  static constexpr Traits kTraits = kOfReadValues;
  static constexpr std::string_view kNoOccasion = "no final read followed an acknowledged write";

  WriteLedger ledger;
  std::string excuse;

  Ruling On(core::NodeId, const facts::Invoked& f) {
    ledger.On(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Returned& f) {
    ledger.On(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::DiskBetrayed& f) {
    excuse = core::Texts("; ", node, " had ") + f.cause + " (injected)";
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::FinalValue& read) const {
    const WriteLedger::Write* const owed = ledger.Owed(read);
    if (owed == nullptr) return Ruling::Noted();
    if (!ledger.IsStale(read)) return Ruling::Fine();
    // These servers may have redirected their clients.
    const std::string loss =
        core::Texts("an acknowledged write is lost: ", owed->request.client, " wrote key ", read.key, " = ",
                    owed->value, " through ", owed->server, " at ", *owed->acknowledged,
                    ", but the final read through ", read.server, " returns ") +
        ValueText(read);
    if (!excuse.empty()) return Ruling::Hopeless(loss + excuse);
    core::Details details{.nodes = {owed->server, read.server}, .key = read.key, .values = {owed->value}};
    if (read.value) details.values.push_back(*read.value);
    return Ruling::Broken(loss).With(std::move(details));
  }
  Ruling On(core::NodeId server, const facts::FinalReadsMissed& f) const {
    return Ruling::Undecided(core::Text(server) + " " + f.what + excuse);
  }

 private:
  [[nodiscard]] std::string ValueText(const facts::FinalValue& read) const {
    if (!read.value) return "no value";
    if (ledger.Source(read) != nullptr) return "the older " + core::Text(*read.value);
    return core::Text(*read.value) + ", which no client wrote there";
  }
};

// c0 writes 1, 2 and 3. The first write has no acknowledgement.
void Tell(Story& story, std::uint64_t final_value) {
  const auto at = [](std::uint64_t seconds) { return core::TrueTime{std::chrono::seconds(seconds)}; };
  for (std::uint64_t value = 1; value <= 3; ++value) {
    const core::RequestId request{core::ClientId{0}, value};
    story(5, facts::Invoked{request, facts::Operation::kWrite, 0, value, {}, at(2 * value)});
    if (value > 1) story(5, facts::Returned{request, std::nullopt, {}, {}, at(2 * value + 1)});
  }
  story(5, facts::FinalValue{.value = final_value, .asked = at(10)});
}
void Accepted(Story& story) { Tell(story, 1); }
void Rejected(Story& story) { Tell(story, 2); }
REGISTER_INVARIANT("durability", Durability, "after healing, no server lacks an acknowledged write",
                   "Haerder & Reuter, Principles of Transaction-Oriented Database Recovery", facts::FinalValue,
                   facts::FinalReadsMissed, facts::DiskBetrayed, facts::Invoked, facts::Returned);

}  // namespace
}  // namespace invariants::durability
