#include "protocols/core/text.h"

#include <charconv>
#include <utility>

#include "protocols/core/support/utf8.h"

namespace core {
namespace {
thread_local bool prints_field_names = true;
}  // namespace

WithoutFieldNames::WithoutFieldNames() : before_(std::exchange(prints_field_names, false)) {}
WithoutFieldNames::~WithoutFieldNames() { prints_field_names = before_; }
bool WithoutFieldNames::IsOn() { return !prints_field_names; }

void AppendNumber(std::string& out, std::uint64_t value) {
  char digits[20];
  out.append(digits, std::to_chars(digits, digits + sizeof(digits), value).ptr);
}
void AppendEscaped(std::string& out, std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  while (!bytes.empty()) {
    const auto first = static_cast<unsigned char>(bytes.front());
    const bool control = (first < ' ' && first != '\n' && first != '\t') || first == 0x7f;
    const std::size_t length = control ? 0 : Utf8Length(bytes);
    if (length == 0) out.append({'\\', 'x', kDigits[first >> 4], kDigits[first & 0xf]});
    out.append(bytes.substr(0, length));
    bytes.remove_prefix(length == 0 ? 1 : length);
  }
}
void AppendText(std::string& out, NodeId id) {
  out += 'n';
  const bool has_new_disk = NewDisksOf(id) > 0 && NewDisksOf(id) <= kMostNewDisks;
  AppendNumber(out, Number(has_new_disk ? NodeOfWriter(id) : id));
  if (!has_new_disk) return;
  out += '.';
  AppendNumber(out, NewDisksOf(id) + 1);
}
void AppendText(std::string& out, ClientId id) {
  if (id == kOperator) {
    out += "operator";
    return;
  }
  out += 'c';
  AppendNumber(out, Number(id));
}
void AppendText(std::string& out, const RequestId& id) {
  AppendText(out, id.client);
  out += '#';
  AppendNumber(out, id.sequence);
}

void AppendDuration(std::string& out, Duration duration) {
  // Unsigned, because negating the minimum duration would overflow.
  auto nanos = static_cast<std::uint64_t>(duration.count());
  if (duration.count() < 0) {
    out += '-';
    nanos = 0 - nanos;
  }
  out += std::to_string(nanos / 1'000'000'000);
  std::string micros = std::to_string(nanos / 1'000 % 1'000'000);
  out += '.';
  out.append(6 - micros.size(), '0');
  out += micros;
  out += 's';
}

namespace internal {

void AppendEnum(std::string& out, const EnumNames& names, long long value) {
  const bool named = value >= 0 && value < static_cast<long long>(names.size()) && !names[value].empty();
  if (named) {
    out += names[value];
  } else {
    out += std::to_string(value);
  }
}

void AppendStruct(std::string& out, const Struct& type, const void* value) {
  out += prints_field_names ? type.name : type.name_in_trails;
  if (type.fields == 0) return;
  const void* fields[kMaxFields];
  type.find(value, fields);
  out += '{';
  const char* separator = "";
  for (std::size_t i = 0; i < type.fields; ++i) {
    const std::string_view name = type.names != nullptr && prints_field_names ? type.names[i] : "";
    const bool is_flag = !name.empty() && type.append[i] == &AppendAt<bool>;
    if (is_flag && !*static_cast<const bool*>(fields[i])) continue;
    out.append(std::exchange(separator, " ")).append(name);
    if (is_flag) continue;
    if (!name.empty()) out += '=';
    type.append[i](out, fields[i]);
  }
  out += '}';
}

template void AppendAt<bool>(std::string&, const void*);
template void AppendAt<std::uint32_t>(std::string&, const void*);
template void AppendAt<std::uint64_t>(std::string&, const void*);
template void AppendAt<NodeId>(std::string&, const void*);
template void AppendAt<ClientId>(std::string&, const void*);
template void AppendAt<RequestId>(std::string&, const void*);
template void AppendAt<Epoch>(std::string&, const void*);
template void AppendAt<Index>(std::string&, const void*);
template void AppendAt<Fingerprint>(std::string&, const void*);

}  // namespace internal
}  // namespace core
