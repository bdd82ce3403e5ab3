// Workload: one kind of object that clients can use, such as a queue (docs/servers/workloads.md).
//
// A workload is one file of this folder. It has a Generator of the calls and the final reads, a checker of the history,
// and edits for the shrinker. Client programs, Maelstrom nodes and nodes written as structs all use it, through
// tools/binding/workloads/workload_driver.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/consistency/judgement.h"
#include "invariants/invariant.h"
#include "invariants/workloads/ledger.h"
#include "protocols/core/facts/program_facts.h"

namespace invariants::workloads {

using Call = core::ClientCall;
using Result = core::ClientResult;
using Function = Call::Function;
using Finding = std::optional<consistency::Counterexample>;

struct Settings {
  std::uint32_t clients = 1;
  std::uint64_t keys = 1;
  bool is_kafka = false;         // polls have several keys, and consumers commit their offsets
  bool leaves_promises = false;  // the run has faults, so some acknowledged changes must stay visible until its end
};

// The load never uses this key, or a higher one.
inline constexpr std::uint64_t kUnusedKey = 1'000'000'000;

// The times of a fault, in the nanoseconds of a history. A crash begins and ends at one instant.
struct FaultTimes {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::int64_t healed = 0;  // the storm's end

  // Whether the operation was acknowledged soon enough for the fault to undo it.
  [[nodiscard]] bool Follows(const consistency::Operation& change) const {
    return change.outcome == consistency::Outcome::kOk && change.returned_ns <= end;
  }
};

// Counts the changes from before the fault whose unique values some read returned after healing.
std::uint64_t CountValuesReadBack(const consistency::History& history, const FaultTimes& fault);

// The random draws for a client's next call. Each use of a member makes a new draw.
struct CallDraws {
  absl::FunctionRef<std::uint64_t(std::uint64_t)> below;
  absl::FunctionRef<std::uint64_t()> key;  // below Settings::keys
  absl::FunctionRef<bool()> reads;
};

class Generator {
 public:
  explicit Generator(const Settings& settings) : settings_(settings) {}
  virtual ~Generator() = default;

  // The function and the keys of a client's next call. Seed files store this much.
  virtual Call Draw(std::uint32_t client, const CallDraws& draw) = 0;
  // Adds the values that must be unique, or that earlier results decide.
  virtual void Complete(std::uint32_t client, Call& call) = 0;
  // A probe or a final read is complete already. But the workload's rules may demand another call of this client.
  virtual void KeepRules(std::uint32_t /*client*/, Call& /*call*/) {}
  // The call leaves its client. A client program that is late never gets some calls.
  virtual void Send(std::uint32_t /*client*/, const Call& /*call*/) {}
  // Returns the calls that the client has not sent, but whose effect may come at any time from now on.
  virtual std::vector<Call> TakeImplied(std::uint32_t /*client*/) { return {}; }
  virtual void Learn(std::uint32_t /*client*/, const Call& /*call*/, const Result& /*result*/) {}

  // One call of each function that changes an unused key. Each must succeed after the one before it.
  [[nodiscard]] virtual std::vector<Call> Changes(std::uint64_t key) const = 0;
  // Complete calls that together show the state of these keys. There is at least one. The first serves as a probe.
  [[nodiscard]] virtual std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const;
  // The call that goes on with a final read; nothing: its result was the last part.
  [[nodiscard]] virtual std::optional<Call> Continue(const Call& /*read*/, const Result& /*result*/) const {
    return std::nullopt;
  }

  // Returns a key that no drawn call has had.
  std::uint64_t NewKey() { return next_key_++; }

 protected:
  [[nodiscard]] const Settings& settings() const { return settings_; }
  std::int64_t Unique() { return ++last_value_; }

 private:
  Settings settings_;
  std::int64_t last_value_ = 0;
  std::uint64_t next_key_ = settings_.keys;
};

struct Workload {
  std::string_view name;  // also of its consistency::Model
  std::string_view invariant;
  std::vector<Function> functions;              // of calls and of their steps
  std::vector<std::string_view> consistencies;  // the default first
  std::unique_ptr<Generator> (*generate)(const Settings&);
  consistency::Judgement (*check)(const consistency::History&, const consistency::Model&, std::string_view consistency);
  // An acknowledged change that this successful final read lacks. Null: `check` finds all losses.
  Finding (*find_loss)(const consistency::History&, const consistency::Operation& read) = nullptr;
  // Plainer versions of a drawn call. Null: there are none.
  std::vector<Call> (*simplify)(const Call&) = nullptr;
  // Counts the changes from before the fault that later results prove to have outlasted it.
  std::uint64_t (*count_kept)(const consistency::History&, const FaultTimes&) = CountValuesReadBack;
  bool covers_losses = false;  // a later change of a key can hide the loss of an earlier one

  [[nodiscard]] const consistency::Model& model() const { return *consistency::FindModel(name); }
};

// Sorted by name.
const std::vector<Workload>& Workloads();
const Workload* FindWorkload(std::string_view name);

// The rule of every workload's invariant. It checks the history at the end of the run.
struct Judge {
  const Workload* workload = nullptr;
  std::string consistency{};
  Ledger ledger{};
  std::optional<std::string> missed{};  // see facts::FinalReadsEnded
  std::string excuse{};                 // for a loss

  Ruling On(core::NodeId node, const facts::WorkloadChosen& f);
  Ruling On(core::NodeId node, const facts::CallBegan& f, core::TrueTime now);
  Ruling On(core::NodeId server, const facts::CallEnded& f, core::TrueTime now);
  Ruling On(core::NodeId node, const facts::FinalReadsEnded& f);
  Ruling On(core::NodeId node, const facts::DiskBetrayed& f);
  [[nodiscard]] std::vector<Ruling> AtEnd() const;

  // Like the workload's `check`, with the final reads and the evidence.
  [[nodiscard]] consistency::Judgement Decide() const;
  [[nodiscard]] core::Fingerprint fingerprint() const {
    return core::FingerprintOf(std::pair(ledger.fingerprint(), missed));
  }
};

// --- for the files of the workloads ---

template <class G>
std::unique_ptr<Generator> Generate(const Settings& settings) {
  return std::make_unique<G>(settings);
}

// For a consistency that `faultline check` has too.
consistency::Judgement CheckByName(const consistency::History& history, const consistency::Model& model,
                                   std::string_view name);
consistency::Judgement JudgementOf(const consistency::History& history, Finding finding);
Finding Found(const consistency::History& history, const std::vector<const consistency::Operation*>& operations,
              std::string sentence);
// The finding for an acknowledged write that a final read lacks.
Finding FoundLoss(const consistency::History& history, const consistency::Operation& write,
                  const consistency::Operation& read);
// Whether the operation is such a change of the read's key, and was acknowledged before the read.
bool IsOwed(const consistency::Operation& operation, consistency::Function function,
            const consistency::Operation& read);
std::vector<Call> WithoutOneStep(const Call& call);

// For the examples: one client makes these calls in turn, one each second. The last is a final read.
void TellCalls(Story& story, const facts::WorkloadChosen& chosen, const std::vector<std::pair<Call, Result>>& calls);

// Adds workloads that share an invariant, and that invariant with its examples.
struct Registrar {
  Registrar(const std::vector<Workload>& workloads, std::string_view statement, std::string_view source,
            void (*accepted)(Story&), void (*rejected)(Story&));
};

}  // namespace invariants::workloads
