// WriteLedger: the writes of a run's clients. It tells whether the result of a read lacks an acknowledged write.
//
// Clients write each value once. A write without an acknowledgement may take effect at any later time, so its value is
// never too old.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/facts/program_facts.h"

namespace invariants {

struct WriteLedger {
  struct Write {
    std::uint64_t key = 0;
    std::uint64_t value = 0;
    core::RequestId request{};
    core::NodeId server{};
    core::TrueTime began{};
    std::optional<core::TrueTime> acknowledged{};
  };

  std::vector<Write> writes;                     // in the order in which they began
  std::map<core::ClientId, std::uint64_t> last;  // an index of `writes`

  void On(const facts::Invoked& f);
  // Returns the write that is acknowledged by this. Null: the request was a read.
  const Write* On(const facts::Returned& f);

  // The write that began last, of those to the key that were acknowledged before the read began. Null: none was.
  [[nodiscard]] const Write* Owed(const facts::FinalValue& read) const;
  // The write of the value that was read. Null: there is none.
  [[nodiscard]] const Write* Source(const facts::FinalValue& read) const;
  [[nodiscard]] bool IsStale(const facts::FinalValue& read) const;
};

}  // namespace invariants
