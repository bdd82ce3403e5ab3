// Text: parses Protobuf text and records the position of every field. A later check can then report file, line and
// field: `raft.txtpb:7:12: cluster.network.latency: want …, got …`.
//
// Protobuf's own parser stops at the first error, reads 010 as 8, and recurses into unknown blocks without a depth
// limit. This parser replaces it and continues after an error.
//
// A path names a field as --set does: "cluster.nodes", "faults[0].every",
// "expect.holds[1]". A list of key-value parameters is also addressed by key,
// "cluster.config.election_timeout".
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "google/protobuf/message.h"
#include "scenarios/format/printable.h"

namespace scenarios {

struct Locations {
  std::string file;
  std::map<std::string, std::string, std::less<>> where;  // path to "raft.txtpb:7:12"
  // If set, Error adds each path and problem here, for a caller that knows better where the field came from.
  std::vector<std::pair<std::string, std::string>>* problems = nullptr;

  // The position of `path`, or of its nearest enclosing field if `path` is not in the file.
  std::string Of(std::string_view path) const;
  // Formats one line: position, path, problem. Replaces control characters.
  std::string Error(std::string_view path, std::string_view problem) const;
};

// Parses all of `text` into `message`. Strings must be UTF-8 without control characters. An unknown field is an error
// that names the nearest known one. The status lists all errors, one per line, and `message` holds the best guess at
// the intended content. Its code is kDataLoss if the parser lost track of the structure and stopped.
absl::Status ParseText(std::string_view text, const std::string& file, google::protobuf::Message& message,
                       Locations& locations);

// Merges the errors of all parts, one per line, in file order. Omits an error about a field that an earlier part
// already reported, or about a block with an unknown field, because it is often a consequence of the first.
absl::Status Together(const Locations& locations, const std::vector<absl::Status>& parts);

// The field names of a message type.
std::vector<std::string> FieldNames(const google::protobuf::Descriptor& type);

// Fields in the order of their numbers, one a line.
std::string PrintText(const google::protobuf::Message& message);

}  // namespace scenarios
