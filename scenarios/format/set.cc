#include "scenarios/format/set.h"

#include <limits>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "google/protobuf/descriptor.h"
#include "protocols/core/params.h"
#include "scenarios/format/field_guide.h"
#include "scenarios/format/programs/placeholders.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;

constexpr std::uint64_t kMostElements = 1000;

// One part of a path: "faults[0]" is {"faults", 0}.
struct Step {
  std::string name;
  std::optional<std::uint64_t> index;
};

absl::Status Bad(std::string problem) { return absl::InvalidArgumentError(std::move(problem)); }

absl::StatusOr<Step> ParseStep(std::string_view text) {
  const std::size_t bracket = text.find('[');
  Step step{std::string(text.substr(0, bracket)), std::nullopt};
  if (bracket == std::string_view::npos) return step;
  const absl::StatusOr<std::uint64_t> index =
      text.ends_with(']') ? core::ParseCount(text.substr(bracket + 1, text.size() - bracket - 2)) : Bad("no ]");
  if (!index.ok() || *index >= kMostElements) return Bad("want an index below 1000 as in \"faults[0]\"");
  step.index = *index;
  return step;
}

const FieldDescriptor* KeyField(const Descriptor& type) { return type.FindFieldByName("key"); }

bool IsMessage(const FieldDescriptor& field) { return field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE; }

// The element at `index`, added if it is one past the last.
absl::StatusOr<Message*> Element(Message& message, const FieldDescriptor& list, std::uint64_t index) {
  const Reflection& reflection = *message.GetReflection();
  const auto size = static_cast<std::uint64_t>(reflection.FieldSize(message, &list));
  if (index > size) return Bad(absl::StrCat(list.name(), " has ", size, " elements; the next is [", size, "]"));
  if (index == size) return reflection.AddMessage(&message, &list);
  return reflection.MutableRepeatedMessage(&message, &list, static_cast<int>(index));
}

// The parameter with this key, added if there is none.
Message& ByKey(Message& message, const FieldDescriptor& list, const std::string& key) {
  const Reflection& reflection = *message.GetReflection();
  const FieldDescriptor* key_field = KeyField(*list.message_type());
  for (int i = 0; i < reflection.FieldSize(message, &list); ++i) {
    Message& element = *reflection.MutableRepeatedMessage(&message, &list, i);
    if (element.GetReflection()->GetString(element, key_field) == key) return element;
  }
  Message& added = *reflection.AddMessage(&message, &list);
  added.GetReflection()->SetString(&added, key_field, key);
  return added;
}

absl::Status SetText(Message& message, const FieldDescriptor& field, const Step& step, const std::string& value) {
  const Reflection& reflection = *message.GetReflection();
  if (!field.is_repeated()) {
    reflection.SetString(&message, &field, value);
    return absl::OkStatus();
  }
  if (!step.index) reflection.ClearField(&message, &field);  // the one value replaces them all
  const auto size = static_cast<std::uint64_t>(reflection.FieldSize(message, &field));
  const std::uint64_t index = step.index.value_or(0);
  if (index > size) return Bad(absl::StrCat(field.name(), " has ", size, " elements"));
  if (index == size) {
    reflection.AddString(&message, &field, value);
  } else {
    reflection.SetRepeatedString(&message, &field, static_cast<int>(index), value);
  }
  return absl::OkStatus();
}

absl::Status SetNumber(Message& message, const FieldDescriptor& field, const std::string& value) {
  const absl::StatusOr<std::uint64_t> number = core::ParseCount(value);
  if (!number.ok()) return number.status();
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_UINT64) {
    message.GetReflection()->SetUInt64(&message, &field, *number);
    return absl::OkStatus();
  }
  if (*number > std::numeric_limits<std::uint32_t>::max()) return Bad("want a count below 2^32, got \"" + value + "\"");
  message.GetReflection()->SetUInt32(&message, &field, static_cast<std::uint32_t>(*number));
  return absl::OkStatus();
}

absl::Status SetFlag(Message& message, const FieldDescriptor& field, const std::string& value) {
  const absl::StatusOr<bool> flag = core::ParseFlag(value);
  if (!flag.ok()) return flag.status();
  message.GetReflection()->SetBool(&message, &field, *flag);
  return absl::OkStatus();
}

absl::Status SetValue(Message& message, const FieldDescriptor& field, const Step& step, const std::string& value) {
  if (step.index && !field.is_repeated()) return Bad(absl::StrCat(field.name(), " is not a list"));
  if (value.empty() && !step.index) {
    message.GetReflection()->ClearField(&message, &field);
    return absl::OkStatus();
  }
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_STRING:
      return SetText(message, field, step, value);
    case FieldDescriptor::CPPTYPE_BOOL:
      return SetFlag(message, field, value);
    case FieldDescriptor::CPPTYPE_UINT32:
    case FieldDescriptor::CPPTYPE_UINT64:
      return SetNumber(message, field, value);
    default:
      break;
  }
  return Bad(absl::StrCat("name one field of it: ", field.name(), ".", field.message_type()->field(0)->name()));
}

// The names with which a path may begin in this message, beside those of its fields.
std::vector<std::string> NamesIn(const Message& message) {
  std::vector<std::string> names;
  if (const auto* scenario = dynamic_cast<const faultline::scenarios::Scenario*>(&message)) {
    for (const auto& tier : scenario->traces().tiers()) names.push_back(Printable(tier.name()));
    for (const auto& program : scenario->cluster().programs()) names.push_back(NameOfProgram(program));
  }
  return names;
}

// Descends one step per call. `block` is the path of `message`, and `path` is the rest.
absl::Status Descend(Message& message, const std::string& block, std::string_view path, const std::string& value) {
  const std::size_t dot = path.find('.');
  const absl::StatusOr<Step> step = ParseStep(path.substr(0, dot));
  if (!step.ok()) return step.status();
  const Descriptor& type = *message.GetDescriptor();
  const FieldDescriptor* field = type.FindFieldByName(step->name);
  if (field == nullptr) {
    return absl::NotFoundError(
        UnknownFieldText(message, block, step->name, NamesIn(message), dot == std::string_view::npos ? value : ""));
  }
  if (dot == std::string_view::npos) return SetValue(message, *field, *step, value);
  const std::string_view rest = path.substr(dot + 1);
  const std::string inner = block + step->name + ".";
  if (!IsMessage(*field)) return Bad(step->name + " has no fields of its own");
  if (!field->is_repeated()) {
    if (step->index) return Bad(step->name + " is not a list");
    return Descend(*message.GetReflection()->MutableMessage(&message, field), inner, rest, value);
  }
  if (step->index) {
    const absl::StatusOr<Message*> element = Element(message, *field, *step->index);
    if (!element.ok()) return element.status();
    return Descend(**element, inner, rest, value);
  }
  if (KeyField(*field->message_type()) == nullptr)
    return Bad(step->name + " is a list: say which, " + step->name + "[0]");
  return Descend(ByKey(message, *field, std::string(rest)), inner, "value", value);
}

// A path may begin with the name of a tier or program: "gateway.nodes" is "traces.tiers[1].nodes".
std::string WithNameExpanded(std::string_view path, const Message& message) {
  const auto* scenario = dynamic_cast<const faultline::scenarios::Scenario*>(&message);
  const std::string first(path.substr(0, path.find('.')));
  if (scenario == nullptr || message.GetDescriptor()->FindFieldByName(first) != nullptr) return std::string(path);
  const auto within = [&](const std::string& list, int index) {
    return list + "[" + std::to_string(index) + "]" + std::string(path.substr(first.size()));
  };
  for (int i = 0; i < scenario->traces().tiers_size(); ++i) {
    if (scenario->traces().tiers(i).name() == first) return within("traces.tiers", i);
  }
  for (int i = 0; i < scenario->cluster().programs_size(); ++i) {
    if (NameOfProgram(scenario->cluster().programs(i)) == first) return within("cluster.programs", i);
  }
  return std::string(path);
}

}  // namespace

absl::Status Set(std::string_view assignment, Message& message, Locations& locations) {
  const std::string option = "--set " + Printable(assignment.substr(0, 200));
  const std::size_t equals = assignment.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return Bad(option + ": want PATH=VALUE as in cluster.nodes=7");
  }
  const std::string path = WithNameExpanded(assignment.substr(0, equals), message);
  const std::string value(assignment.substr(equals + 1));
  if (path.ends_with("].text") ? !IsFileText(value) : Printable(value) != value)
    return Bad(option + ": want UTF-8 text without control characters");
  const absl::Status done = Descend(message, "", path, value);
  if (absl::IsNotFound(done)) return Bad(option + ": " + std::string(done.message()));  // in printable lines
  if (!done.ok()) return Bad(option + ": " + Printable(std::string(done.message())));
  // Without spans, a limit on them would be an error.
  auto* scenario = dynamic_cast<faultline::scenarios::Scenario*>(&message);
  if (scenario != nullptr && path == "traces" && scenario->has_expect()) {
    scenario->mutable_expect()->clear_max_dropped();
    scenario->mutable_expect()->clear_max_clock_skew();
    scenario->mutable_expect()->clear_max_partial_traces();
    scenario->mutable_expect()->clear_max_duplicated();
    scenario->mutable_expect()->clear_max_delay();
    scenario->mutable_expect()->clear_delay_until();
    scenario->mutable_expect()->clear_delay_share();
    scenario->mutable_expect()->clear_downstream_availability();
  }
  locations.where[path] = option;
  return absl::OkStatus();
}

}  // namespace scenarios
