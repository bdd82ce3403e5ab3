// AssertionReader: reads the JSON lines that the programs of one node write to sim::programs::kAssertionsFile.
//
// A line has the local output format of the Antithesis SDKs, or a short form. Other objects are ignored.
//
//   {"antithesis_assert":{"assert_type":"always","must_hit":true,"hit":true,"condition":false,"message":"terms grow"}}
//   {"always":"terms grow","condition":false}
//
// With "hit":false, a line only declares its assertion. The SDKs report just the first true and the first false
// condition of each process, so counts are lower bounds.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/results/assertion_counts.h"
#include "tools/programs/behaviour.h"

namespace tools::programs {

class AssertionReader {
 public:
  AssertionReader(Host& host, std::string node, sim::AssertionCounts& counts)
      : host_(host), node_(std::move(node)), counts_(counts) {}

  // `hear` gets each object with the key "fact"; see facts/statement.h.
  void PassFactsTo(std::function<void(std::string_view)> hear) { hear_ = std::move(hear); }
  // It runs within a system call, so it leaves errors to ThrowIfInvalid.
  void Read(std::string_view bytes);
  void ThrowIfInvalid() const;
  // The process may have ended in the middle of a line.
  void DropUnfinishedLine() { line_.clear(); }

 private:
  struct Assertion;

  void ReadLine();
  void Count(const Assertion& assertion);

  Host& host_;
  std::string node_;
  sim::AssertionCounts& counts_;
  std::function<void(std::string_view)> hear_;
  std::string line_;
  std::string error_;
};

}  // namespace tools::programs
