#include "sim/observers/trail.h"

#include "sim/engine/engine.h"

namespace sim {
namespace internal {

void DescribeFields(const std::string& prefix, const StructType& type, std::vector<Field>& fields) {
  for (std::size_t i = 0; i < type.fields; ++i) {
    const FieldType& field = type.types[i];
    const std::string path = prefix + std::string(field.name);
    if (field.inner != nullptr) {
      DescribeFields(path + ".", *field.inner, fields);
    } else {
      fields.push_back({path, field.fingerprint, field.append, field.is_list});
    }
  }
}

void FindFields(const StructType& type, const void* value, std::vector<const void*>& places) {
  std::array<const void*, core::kMaxFields> fields;
  type.find(value, fields.data());
  for (std::size_t i = 0; i < type.fields; ++i) {
    if (type.types[i].inner != nullptr) {
      FindFields(*type.types[i].inner, fields[i], places);
    } else {
      places.push_back(fields[i]);
    }
  }
}

std::string Brief(const Field& field, const void* place, std::size_t longest) {
  constexpr std::size_t kDigits = 8;
  const std::size_t kept = longest - kDigits - 4;
  std::string text;
  field.append(text, place);
  if (text.size() <= longest) return text;
  const std::string fingerprint = "#" + core::ToHex(field.fingerprint(place)).substr(0, kDigits);
  if (field.is_list) return "[..." + text.substr(text.size() - kept) + fingerprint;
  return text.substr(0, kept) + "..." + fingerprint;
}

namespace {

ChangeRecorder RecorderOf(const StructType& type, const void* fresh, std::size_t nodes) {
  std::vector<Field> fields;
  DescribeFields("", type, fields);
  std::vector<const void*> places;
  FindFields(type, fresh, places);
  return {std::move(fields), places, nodes};
}

}  // namespace

AnyTrailRecorder::AnyTrailRecorder(const StructType& type, const void* fresh, std::size_t nodes, bool whole)
    : type_(&type), nodes_(nodes), changes_(RecorderOf(type, fresh, nodes)), whole_(whole) {}

void AnyTrailRecorder::Note(const Engine& world, absl::FunctionRef<const void*(std::uint32_t)> node) {
  const std::uint64_t event = world.events();
  if (event > Trail::kMostMarks && !whole_) return;
  if (event > 0) changes_.trail.marks.push_back(static_cast<std::uint16_t>(world.digest().state.Finished().high >> 48));
  if (full_) return;
  const auto [first, last] = event == 0 ? std::pair<std::uint32_t, std::uint32_t>(0, nodes_) : world.touched();
  for (std::uint32_t touched = first; touched < last; ++touched) {
    if (node(touched) == nullptr) continue;  // it has crashed
    places_.clear();
    FindFields(*type_, node(touched), places_);
    changes_.Note(event, world.now(), touched, places_);
  }
  full_ = !changes_.EndEvent(event, whole_);
}

Trail AnyTrailRecorder::Take() { return std::move(changes_.trail); }

}  // namespace internal

ChangeRecorder::ChangeRecorder(std::vector<internal::Field> fields, const std::vector<const void*>& places,
                               std::size_t nodes)
    : fields_(std::move(fields)) {
  std::vector<core::Fingerprint> empty;
  for (std::size_t i = 0; i < fields_.size(); ++i) empty.push_back(fields_[i].fingerprint(places[i]));
  known_.assign(nodes, empty);
}

void ChangeRecorder::Note(std::uint64_t event, core::Duration now, std::uint32_t node,
                          const std::vector<const void*>& places) {
  const core::WithoutFieldNames as_in_seed_files;  // `replay` compares these lines with those of older versions
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    const core::Fingerprint fingerprint = fields_[i].fingerprint(places[i]);
    if (known_[node][i] == fingerprint) continue;
    known_[node][i] = fingerprint;
    std::string line = std::to_string(event) + " ";
    core::AppendDuration(line, now);
    line += " " + core::Text(core::NodeId{node}) + " " + fields_[i].name + "=" + internal::Brief(fields_[i], places[i]);
    bytes_ += line.size();
    trail.changes.push_back(std::move(line));
  }
}

bool ChangeRecorder::EndEvent(std::uint64_t event, bool whole) {
  const bool full = bytes_ > Trail::kMostChangeBytes && !whole;
  if (full) {
    trail.changes.resize(before_);  // keep all of an event's changes or none
  } else {
    trail.changes_until = event;
  }
  before_ = trail.changes.size();
  return !full;
}

}  // namespace sim
