// Trail: a record of a run, event by event, that is short enough to keep in a seed file.
//
// Each event has a mark, 16 bits of the digest, which locates the first event that differs between two runs. The
// changed fields of the acting node show how they differ. fields.h finds the fields and names.h names them, so a
// protocol needs no code for this. A trail is recorded only when a run is repeated in order to save it.
//
// A trail is bounded: it has marks for the first 20,000 events, and up to 128 KiB of changes. Beyond that, the digest's
// ladder shows between which two checkpoints two runs diverge. A caller that explains a run and does not store it may
// request an unbounded trail.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/core/erased/field_types.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "sim/report.h"

namespace sim {

class World;

namespace internal {

// A field of a node, whatever its type.
struct Field {
  std::string name;  // "term"; "substrate.term" of a node within a node
  core::Fingerprint (*fingerprint)(const void* field);
  core::internal::Append append;
  bool is_list;
};

// Lists the fields of a struct, with nested structs expanded.
void DescribeFields(const std::string& prefix, const core::StructType& type, std::vector<Field>& fields);
// The addresses of those fields in this value, in the same order.
void FindFields(const core::StructType& type, const void* value, std::vector<const void*>& places);

// A short text for the value at `place`. A value that is too long is cut to its beginning plus a fingerprint. A list
// keeps its end instead, because a log grows there.
std::string Brief(const Field& field, const void* place, std::size_t longest = 40);

}  // namespace internal

// Records the changes to the nodes' fields, which it detects by their fingerprints.
class ChangeRecorder {
 public:
  // `places` are the addresses of the fields in a newly constructed node.
  ChangeRecorder(std::vector<internal::Field> fields, const std::vector<const void*>& places, std::size_t nodes);

  void Note(std::uint64_t event, core::Duration now, std::uint32_t node, const std::vector<const void*>& places);
  // Call after noting all changes of an event. False: the size limit is reached. `whole`: there is no limit.
  bool EndEvent(std::uint64_t event, bool whole = false);

  Trail trail;

 private:
  std::vector<internal::Field> fields_;
  std::vector<std::vector<core::Fingerprint>> known_;  // by node, then by field
  std::size_t bytes_ = 0;
  std::size_t before_ = 0;  // the number of changes before the current event
};

// Records one run.
class TrailRecorder {
 public:
  // The world has not started.
  explicit TrailRecorder(const World& world, bool whole = false);

  // After the start of the world, and after each of its events.
  void Note(const World& world);
  Trail Take();

 private:
  ChangeRecorder changes_;
  std::vector<const void*> places_;
  bool whole_ = false;
  bool full_ = false;
};

}  // namespace sim
