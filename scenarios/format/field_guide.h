// Field guide: the fields of a scenario with their defaults, for `list fields`, the manual, and errors about fields.
//
// The comments of scenario.proto are the only source. The program has a copy of that file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/message.h"
#include "scenarios/format/meaning.h"

namespace scenarios {

struct FieldEntry {
  std::string path;  // "cluster.clock.offset"
  const google::protobuf::FieldDescriptor* field = nullptr;
  std::string value{};      // the default or an example, as it is typed: "\"0s\""; empty for most blocks
  bool is_example = false;  // the field is unset by default
  std::string description{};
};

// Every path, each block before its fields. A block that contains its own type is not entered again.
const std::vector<FieldEntry>& AllFields();

// The field at `path` and those below it; all fields if `path` is empty. Indexes in the path are ignored.
absl::StatusOr<std::vector<FieldEntry>> FieldsAt(std::string_view path);
// The fields as a scenario with comments. A type of block is spelled out once.
std::string FieldListing(const std::vector<FieldEntry>& fields);

// The problem of a field that `message`, the block at `block`, lacks: the likely names, and the fields that it has.
// Unless the name is only misspelt or misplaced, indented lines follow and say what each of those means.
// `others` are further names that are valid there. The text is printable.
// `value` is the text after the name, or "{" and the first word of a block. It rules out fields of another form: "30%"
// is no duration.
std::string UnknownFieldText(const google::protobuf::Message& message, std::string_view block, std::string_view name,
                             const std::vector<std::string>& others = {}, std::string_view value = {});
// The first of those suggestions, if it is a field of this block. Otherwise null.
const google::protobuf::FieldDescriptor* LikelyField(const google::protobuf::Message& message, std::string_view block,
                                                     std::string_view name, std::string_view value = {});

// Indented lines, each after a line break, that say what the fields of that block mean.
std::string FieldLinesOf(std::string_view block);

// Lets the suggestions include the parameters of a protocol, which only a higher layer knows. `context` is the default.
using ParametersOfProtocol = std::vector<Described> (*)(const std::string& protocol);
void SuggestParameters(ParametersOfProtocol parameters);

// How to write a bare number for this field of text: "1%" for 0.01. It is the number itself if no unit is known.
std::string WithUnitOf(const google::protobuf::FieldDescriptor& field, const std::string& number);

}  // namespace scenarios
