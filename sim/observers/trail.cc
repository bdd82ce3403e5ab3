#include "sim/observers/trail.h"

#include "sim/engine/world.h"

namespace sim {
namespace internal {

void DescribeFields(const std::string& prefix, const core::StructType& type, std::vector<Field>& fields) {
  for (const core::FieldType& field : type.fields) {
    const std::string path = prefix + std::string(field.name);
    if (field.inner != nullptr) {
      DescribeFields(path + ".", *field.inner, fields);
    } else {
      fields.push_back({path, field.fingerprint, field.append, field.is_list});
    }
  }
}

void FindFields(const core::StructType& type, const void* value, std::vector<const void*>& places) {
  std::array<const void*, core::kMaxFields> fields;
  type.find(value, fields.data());
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    if (type.fields[i].inner != nullptr) {
      FindFields(*type.fields[i].inner, fields[i], places);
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

ChangeRecorder RecorderOf(const World& world) {
  std::vector<Field> fields;
  DescribeFields("", *world.type().fields, fields);
  std::vector<const void*> places;
  FindFields(*world.type().fields, world.hosts().front().node->value(), places);
  return {std::move(fields), places, world.hosts().size()};
}

}  // namespace
}  // namespace internal

TrailRecorder::TrailRecorder(const World& world, bool whole) : changes_(internal::RecorderOf(world)), whole_(whole) {}

void TrailRecorder::Note(const World& world) {
  const std::uint64_t event = world.events();
  if (event > Trail::kMostMarks && !whole_) return;
  if (event > 0) changes_.trail.marks.push_back(static_cast<std::uint16_t>(world.digest().state.Finished().high >> 48));
  if (full_) return;
  const auto [first, last] =
      event == 0 ? std::pair<std::uint32_t, std::uint32_t>(0, world.hosts().size()) : world.touched();
  for (std::uint32_t touched = first; touched < last; ++touched) {
    if (world.crashed() == touched) continue;
    places_.clear();
    internal::FindFields(*world.type().fields, world.hosts()[touched].node->value(), places_);
    changes_.Note(event, world.now(), touched, places_);
  }
  full_ = !changes_.EndEvent(event, whole_);
}

Trail TrailRecorder::Take() { return std::move(changes_.trail); }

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
