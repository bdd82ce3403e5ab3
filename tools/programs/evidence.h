// EvidenceLog: counts the operations that the programs acknowledged, since programs that do nothing keep every
// invariant.
//
// As in Jepsen's `stats` checker, each kind of operation must succeed at least once. A write or an export must also
// succeed after healing. The verdict reads the result (sim::programs::Evidence).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/types.h"
#include "sim/programs/report.h"
#include "sim/workload.h"

namespace tools::programs {

// The names of operations have static storage. These have rules of their own.
inline constexpr std::string_view kWriteOperation = "write", kCasOperation = "cas", kExportOperation = "export";

class EvidenceLog {
 public:
  // A caller has one operation at a time. The result of an earlier one is ignored.
  void Begin(core::RequestId id, std::string_view operation, bool after_healing);
  void Acknowledged(core::RequestId id);
  void Failed(core::RequestId id, const std::string& error);

  // A member that never answers is named. If it was also asked while it had no excuse, the run does not hold.
  void AddMember(std::uint32_t member) { members_.try_emplace(member); }
  void AskedHealthy(std::uint32_t member) { ++members_[member].tried; }
  void Answered(std::uint32_t member) { ++members_[member].shown; }
  // For good: only later answers count.
  void Refused(std::uint32_t member, const std::string& error) { (members_[member] = {.tried = 1}).AddError(error); }

  // The operation of a client's next request. After its first success, client 0 probes with those that the run lacks.
  std::string_view Steer(std::string_view drawn, const sim::RequestDraw& draw) const;

  // An operation that was tried and never acknowledged; empty: there is none.
  [[nodiscard]] std::string_view NeverAcknowledged() const;
  [[nodiscard]] std::vector<sim::programs::Evidence> Evidence() const;

 private:
  struct Tally {
    std::uint64_t tried = 0;
    std::uint64_t shown = 0;
    std::map<std::string, std::uint64_t> errors{};

    void AddError(const std::string& error);
    [[nodiscard]] sim::programs::Evidence As(sim::programs::Evidence::Kind kind, std::string_view subject) const;
  };
  struct Operation {
    Tally all{};
    Tally healed{};
    std::optional<std::string> last_error{};  // unset: the last result was a success
  };
  struct Caller {
    std::optional<std::uint64_t> sequence{};  // of its open operation
    std::string_view operation{};
    bool after_healing = false;
    bool served_after_healing = false;
  };

  Caller* End(core::RequestId id);

  std::map<std::string_view, Operation> operations_;
  std::map<core::ClientId, Caller> callers_;
  std::map<std::uint32_t, Tally> members_;
};

}  // namespace tools::programs
