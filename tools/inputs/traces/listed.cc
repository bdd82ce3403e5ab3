#include "tools/inputs/traces/listed.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "protocols/core/support/json.h"

namespace tracing::inline shipped {
namespace {

constexpr std::string_view kDotNet = "Activity.TraceId:";
constexpr std::string_view kCpp = "  name  ";           // begins the second line of a span
constexpr std::string_view kNoBreakSpace = "\xC2\xA0";  // common in text copied from a web page

std::string_view Trimmed(std::string_view text) {
  while (true) {
    if (text.starts_with(' ')) {
      text.remove_prefix(1);
    } else if (text.ends_with(' ')) {
      text.remove_suffix(1);
    } else if (text.starts_with(kNoBreakSpace)) {
      text.remove_prefix(kNoBreakSpace.size());
    } else if (text.ends_with(kNoBreakSpace)) {
      text.remove_suffix(kNoBreakSpace.size());
    } else {
      return text;
    }
  }
}

// The C++ SDK's span begins with "{" on its own line.
bool BeginsCpp(std::string_view text) {
  const std::size_t end = text.find('\n');
  return end != text.npos && text.starts_with('{') && Trimmed(text.substr(1, end - 1)).empty() &&
         text.substr(end + 1).starts_with(kCpp);
}

// Normalises a field name: "Activity.Tags" and "attributes" give the same result.
std::string FieldOf(std::string_view name) {
  std::string field;
  constexpr std::string_view kPrefix = "Activity.";
  for (const char c : name.substr(name.starts_with(kPrefix) ? kPrefix.size() : 0)) {
    if (absl::ascii_isalpha(static_cast<unsigned char>(c))) field += absl::ascii_tolower(static_cast<unsigned char>(c));
  }
  if (field == "tags") return "attributes";
  return field == "resourceassociatedwithactivity" ? "resources" : field;
}

bool IsList(std::string_view field) { return field == "attributes" || field == "resources"; }

class Lister {
 public:
  // Returns false if the line ends the span.
  bool Add(std::string_view line, bool is_first) {
    const std::size_t indent = std::min(line.find_first_not_of(" \t"), line.size());
    const bool is_field = indent == indent_ && !line.starts_with('\t');
    const bool is_cpp = indent_ > 0;
    if ((line.starts_with('}') && Trimmed(line.substr(1)).empty()) ||
        (!is_cpp && (line.empty() || (!is_first && line.starts_with(kDotNet)))))
      return false;
    const std::size_t colon = line.find(':');
    if (colon == line.npos) return true;
    const std::string_view name = Trimmed(line.substr(indent, colon - indent));
    const std::string_view value = Trimmed(line.substr(colon + 1));
    is_field ? AddField(FieldOf(name), value) : AddToList(name, value);
    return true;
  }

  explicit Lister(std::size_t indent) : indent_(indent) { out_.BeginObject(); }

  std::string Take() {
    EndList();
    out_.EndObject();
    return out_.Take();
  }

 private:
  void AddField(const std::string& field, std::string_view value) {
    EndList();
    if (!fields_.insert(field).second) return;
    out_.Key(field);
    in_list_ = IsList(field);
    in_list_ ? out_.BeginObject() : out_.String(value);
  }

  void AddToList(std::string_view name, std::string_view value) {
    if (!in_list_ || !names_.emplace(name).second) return;
    out_.Key(name);
    out_.String(value);
  }

  void EndList() {
    if (in_list_) out_.EndObject();
    in_list_ = false;
    names_.clear();
  }

  std::size_t indent_;  // of a field
  bool in_list_ = false;
  std::set<std::string> fields_;
  std::set<std::string> names_;
  JsonWriter out_;
};

}  // namespace

bool BeginsListed(std::string_view text) { return text.starts_with(kDotNet) || BeginsCpp(text); }

Translated ReadListed(std::string_view text) {
  const bool is_cpp = text.starts_with('{');
  Lister lister(is_cpp ? 2 : 0);
  std::size_t at = is_cpp ? text.find('\n') + 1 : 0;
  for (bool is_first = true; at < text.size(); is_first = false) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    if (!lister.Add(text.substr(at, end - at), is_first)) {
      if (is_cpp) at = end;
      break;
    }
    at = std::min(end + 1, text.size());
  }
  return {lister.Take(), at};
}

}  // namespace tracing::inline shipped
