// Choosers: the source of every random decision in a run.
//
// Each decision has a name: its topic (purpose, subject, object) and its occurrence, as in "the 7th loss decision of
// the link n1->n2". There are three choosers:
// - Seeded is a pure function of seed and name. A new decision in one place shifts no other, and removing a fault
//   leaves the other faults unchanged.
// - Tape overrides selected answers and takes the rest from Seeded, so an edited reproduction is still a valid run.
// - Odometer enumerates all answers, for the explorer.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/core/check.h"
#include "protocols/core/product.h"

namespace core {

enum class Purpose : std::uint8_t {
  kNode,   // Env::Draw; subject: the node
  kTimer,  // the length of a timer, and how late it fires (object: 1); subject: the node
  kLoss,   // subject, object: the link
  kLatency,
  kJitter,
  kDuplicate,
  kReorder,
  kSync,       // a sync's latency; subject: the node
  kSurvivors,  // which writes survive a power failure; subject: the node
  kTorn,
  kClock,         // offset and drift; subject: the node
  kFault,         // a fault's windows and victims; subject: the fault's number
  kClient,        // think times, targets and requests; subject: the client
  kCore,          // which nodes settle heals
  kInterference,  // a fault's effect on a packet; subject: the fault, object: the link
  kOrder,         // ranks of events that are due at the same instant
  kSwarm,         // a swarm's changes to a scenario; subject: the part of the scenario
  kRegion,        // latency between regions; subject, object: the link
  kBase,          // a link's base latency; subject, object: its ends, the smaller first
  kBurst,         // the start and end of a link's loss bursts, and the packets lost in them
  kQueue,         // which packets a nearly full queue drops
  kCorrupt,       // whether bits of a packet flip
  kFlip,          // which bits flip
  kDisk,          // the behaviour of a failing disk; subject: the node, object: which decision
  kWork,          // how long a slow node takes for an event; subject: the node
  kRefusal,       // whether a node must refuse a request; subject: the fault, object: the node
  kFaultPoint,    // whether a node takes one; subject: its name, object: the node
};

struct ChoiceName {
  Purpose purpose{};
  std::uint32_t subject{};
  std::uint32_t object{};
  std::uint64_t occurrence{};
  auto operator<=>(const ChoiceName&) const = default;
};

class Chooser {
 public:
  // A number in [0, bound); bound >= 1.
  virtual std::uint64_t Choose(const ChoiceName& name, std::uint64_t bound) = 0;

 protected:
  ~Chooser() = default;
};

class Seeded final : public Chooser {
 public:
  explicit Seeded(std::uint64_t seed = 0) : seed_(seed) {
    for (std::uint64_t purpose = 0; purpose < kPurposes; ++purpose) {
      keys_[purpose] = Fold(seed ^ 0xA0761D6478BD642F, 0xE7037ED1A0B428DB + 2 * purpose);
    }
  }

  std::uint64_t Choose(const ChoiceName& name, std::uint64_t bound) override {
    return Multiply(Word(name), bound).high;
  }
  std::uint64_t seed() const { return seed_; }

 private:
  // XORs both halves of a 64x64 product. This is the mixing step of wyhash (Wang Yi), which also uses two steps for 16
  // bytes.
  static std::uint64_t Fold(std::uint64_t a, std::uint64_t b) {
    const Product product = Multiply(a, b);
    return product.low ^ product.high;
  }

  std::uint64_t Word(const ChoiceName& name) const {
    const std::uint64_t about = (static_cast<std::uint64_t>(name.subject) << 32) | name.object;
    const std::uint64_t word =
        Fold(keys_[static_cast<std::size_t>(name.purpose)] ^ about, name.occurrence ^ 0x8EBC6AF09C88C6E3);
    return Fold(word ^ 0x1D8E4E27C47D124F, 0xEB44ACCAB455D165);
  }

  static constexpr std::uint64_t kPurposes = static_cast<std::uint64_t>(Purpose::kFaultPoint) + 1;
  std::uint64_t seed_ = 0;
  std::uint64_t keys_[kPurposes];  // the seed's part of a word, for each purpose
};

class Tape final : public Chooser {
 public:
  Tape() = default;
  explicit Tape(std::uint64_t seed) : seeded_(seed) {}

  void Override(const ChoiceName& name, std::uint64_t answer) { answers_[name] = answer; }
  bool overridden() const { return !answers_.empty(); }
  // The source of the answers that are not overridden.
  Seeded& seeded() { return seeded_; }

  [[gnu::always_inline]] std::uint64_t Choose(const ChoiceName& name, std::uint64_t bound) override {
    if (!answers_.empty()) [[unlikely]]
      return LookUp(name.purpose, name.subject, name.object, name.occurrence, bound);
    return seeded_.Choose(name, bound);
  }

 private:
  // Kept out of Choose, which runs several times per message and must stay cheap. It takes the name's members, so
  // that the caller need not store them.
  [[gnu::cold, gnu::noinline]] std::uint64_t LookUp(Purpose purpose, std::uint32_t subject, std::uint32_t object,
                                                    std::uint64_t occurrence, std::uint64_t bound) {
    const ChoiceName name{purpose, subject, object, occurrence};
    const auto found = answers_.find(name);
    if (found == answers_.end()) return seeded_.Choose(name, bound);
    // An answer recorded with another bound is brought into range, so that the run can continue.
    return found->second % bound;
  }

  Seeded seeded_;
  std::map<ChoiceName, std::uint64_t> answers_;
};

// Runs through every combination of answers to the choices of one step:
// `do { odometer.Rewind(); step(odometer); } while (odometer.Advance());`
class Odometer final : public Chooser {
 public:
  std::uint64_t Choose(const ChoiceName&, std::uint64_t bound) override {
    if (position_ == digits_.size()) digits_.push_back({0, bound});
    CHECK(digits_[position_].bound == bound);
    return digits_[position_++].value;
  }
  void Rewind() { position_ = 0; }
  bool Advance() {
    while (!digits_.empty() && ++digits_.back().value == digits_.back().bound) digits_.pop_back();
    return !digits_.empty();
  }

 private:
  struct Digit {
    std::uint64_t value, bound;
  };
  std::vector<Digit> digits_;
  std::size_t position_ = 0;
};

}  // namespace core
