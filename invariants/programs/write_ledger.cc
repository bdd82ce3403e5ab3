#include "invariants/programs/write_ledger.h"

namespace invariants {

void WriteLedger::On(const facts::Invoked& f) {
  if (f.function != facts::Operation::kWrite) return;
  last[f.request.client] = writes.size();
  writes.push_back({f.key, f.value, f.request, f.target, f.at});
}

const WriteLedger::Write* WriteLedger::On(const facts::Returned& f) {
  const auto found = last.find(f.request.client);
  if (found == last.end() || writes[found->second].request != f.request) return nullptr;
  writes[found->second].acknowledged = f.at;
  return &writes[found->second];
}

const WriteLedger::Write* WriteLedger::Owed(const facts::FinalValue& read) const {
  const Write* owed = nullptr;
  for (const Write& write : writes) {
    if (write.key == read.key && write.acknowledged && *write.acknowledged < read.asked) owed = &write;
  }
  return owed;
}

const WriteLedger::Write* WriteLedger::Source(const facts::FinalValue& read) const {
  for (const Write& write : writes) {
    if (write.key == read.key && write.value == read.value) return &write;
  }
  return nullptr;
}

bool WriteLedger::IsStale(const facts::FinalValue& read) const {
  const Write* const owed = Owed(read);
  const Write* const source = Source(read);
  if (owed == nullptr || source == owed) return false;
  if (source == nullptr) return true;
  if (!source->acknowledged) return false;
  // A client that does not think begins a write at the instant at which its last one ended.
  if (source->request.client == owed->request.client) return source->request.sequence < owed->request.sequence;
  return *source->acknowledged < owed->began;
}

}  // namespace invariants
