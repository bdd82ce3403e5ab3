// Registers with compare-and-set. A cas expects the value that some client saw last, so it often succeeds.
#include <map>

#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_cas_register {
namespace {

class Registers final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    if (draw.reads()) return {Function::kRead, draw.key()};
    return {draw.below(2) == 0 ? Function::kWrite : Function::kCas, draw.key()};
  }
  void Complete(std::uint32_t /*client*/, Call& call) override {
    if (call.function != Function::kRead) call.value = Unique();
    if (call.function == Function::kCas) call.second = last_seen_[call.key];
  }
  void Learn(std::uint32_t /*client*/, const Call& call, const Result& result) override {
    if (result.outcome != Result::Outcome::kOk) return;
    last_seen_[call.key] =
        call.function == Function::kRead && !result.values.empty() ? result.values.front() : call.value;
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override {
    return {{Function::kWrite, key}, {Function::kCas, key}};
  }

 private:
  std::map<std::uint64_t, std::int64_t> last_seen_;  // by key
};

// A cas from `expected` succeeds after a write of 7.
void Tell(Story& story, std::int64_t expected) {
  TellCalls(story, {"cas-register"}, {{{Function::kWrite, 0, 7}, {}}, {{Function::kCas, 0, 8, expected}, {}}});
}

const Registrar kRegistrar(
    {{"cas-register",
      "compare-and-set",
      {Function::kRead, Function::kWrite, Function::kCas},
      {"linearizable"},
      Generate<Registers>,
      CheckByName,
      nullptr,
      nullptr,
      CountValuesReadBack,
      /*covers_losses=*/true}},
    "reads, writes and compare-and-sets of the model cas-register are linearizable", "Herlihy & Wing, Linearizability",
    [](Story& story) { Tell(story, 7); }, [](Story& story) { Tell(story, 6); });

}  // namespace
}  // namespace invariants::workloads::of_cas_register
