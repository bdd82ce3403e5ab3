// A verdict and its wording are the same on every machine, with every compiler and option. This test records one
// fingerprint of the checkers' output for a few thousand histories.
#include <string>

#include "gtest/gtest.h"
#include "invariants/consistency/check.h"
#include "protocols/core/fingerprint.h"
#include "tests/consistency/random_history.h"

namespace consistency::same_everywhere_test {
namespace {

void Absorb(const Judgement& judgement, core::Fingerprint& fingerprint) {
  fingerprint.Mix(static_cast<std::uint64_t>(judgement.verdict));
  fingerprint.Mix(judgement.judged);
  fingerprint.Mix(judgement.steps);
  fingerprint.MixBytes(judgement.reason);
  if (!judgement.counterexample) return;
  for (const std::uint32_t operation : judgement.counterexample->operations) fingerprint.Mix(operation);
  for (const std::string& sentence : judgement.counterexample->sentences) fingerprint.MixBytes(sentence);
}

std::string JudgeAll() {
  core::Fingerprint fingerprint;
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    for (const Model& model : Models()) {
      for (const bool zones : {true, false}) {
        const History history = RandomHistory(model.kind, seed, {.unique_values = seed % 2 == 0});
        Absorb(Check(history, model, Consistency::kLinearizable, {.zones = zones}), fingerprint);
      }
    }
    const History history = RandomHistory(ModelKind::kRegister, seed, {.unique_values = true});
    for (const ConsistencyName& each : Consistencies()) {
      Absorb(Check(history, *FindModel("register"), each.consistency), fingerprint);
    }
  }
  return core::ToHex(fingerprint.Finished());
}

TEST(Judgements, AreIdenticalOnEveryPlatform) {
  const std::string once = JudgeAll();
  EXPECT_EQ(once, JudgeAll());
  // Update this after changing the wording, or the order in which violations are found.
  EXPECT_EQ(once, "2a2dd1ca5b30bb84827fa61dfac39256");
}

}  // namespace
}  // namespace consistency::same_everywhere_test
