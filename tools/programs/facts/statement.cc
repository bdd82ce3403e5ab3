#include "tools/programs/facts/statement.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/support/json.h"
#include "protocols/core/support/nearest.h"

namespace tools::programs {
namespace statement {
namespace {

using sim::programs::FactForm;

constexpr std::uint64_t kLargestNumber = std::uint64_t{1} << 62, kLatestMillisecond = std::uint64_t{1} << 43;
constexpr std::size_t kLongestName = 200;
constexpr int kDecimal = 10, kHexadecimal = 16;
constexpr std::array<std::string_view, 4> kStatuses{"alive", "suspect", "dead", "left"};  // by facts::MemberStatus

struct Field {
  std::string_view name;
  std::string text;
  int base = kDecimal;
};
using Fields = absl::InlinedVector<Field, 6>;

absl::Status Want(const Field& field, const char* what) {
  return absl::InvalidArgumentError(absl::StrCat("want \"", std::string(field.name), "\": ", what));
}

absl::Status SetNumber(const Field& field, Statement& to) {
  std::uint64_t number = 0;
  const char* const end = field.text.data() + field.text.size();
  const auto [stop, error] = std::from_chars(field.text.data(), end, number, field.base);
  constexpr const char* kNumber = "a whole number up to 2^62";
  if (error != std::errc() || stop != end) return Want(field, kNumber);
  if (number > kLargestNumber) return absl::OutOfRangeError(Want(field, kNumber).message());
  if (field.name == "at_ms" && number > kLatestMillisecond) return Want(field, "milliseconds up to 2^43");
  if (field.name == "term") to.term = number;
  if (field.name == "next") to.next = number;
  if (field.name == "at_ms") to.at_ms = number;
  if (field.name == "incarnation") to.incarnation = number;
  if (field.name == "index" || field.name == "from") to.index = number;
  const bool is_of_entry = to.kind == FactKind::kAppend || to.kind == FactKind::kApply;
  if (number == 0 && (field.name == "from" || (field.name == "index" && is_of_entry)))
    return absl::OutOfRangeError(Want(field, "at least 1, since a log begins at 1").message());
  return absl::OkStatus();
}

absl::Status Set(const Field& field, Statement& to) {
  if (sim::programs::IsNumberField(field.name)) return SetNumber(field, to);
  if (field.name == "digest") {
    to.digest = core::FingerprintOf(field.text);
  } else if (field.name == "hidden") {
    if (field.text != "true" && field.text != "false") return Want(field, "true or false");
    to.is_hidden = field.text == "true";
  } else if (field.name == "status") {
    const auto* const status = std::ranges::find(kStatuses, field.text);
    if (status == kStatuses.end()) return Want(field, R"("alive", "suspect", "dead" or "left")");
    to.status = static_cast<facts::MemberStatus>(status - kStatuses.begin());
  } else {
    if (field.text.empty() || field.text.size() > kLongestName) return Want(field, "a name of 1 to 200 bytes");
    to.name = field.text;
  }
  return absl::OkStatus();
}

absl::Status NoSuchField(const FactForm& form, std::string_view name) {
  std::vector<std::string> names(form.required.begin(), form.required.end());
  names.insert(names.end(), form.optional.begin(), form.optional.end());
  std::erase(names, "");
  return absl::InvalidArgumentError(absl::StrCat("the fact ", std::string(form.name), " has no field \"",
                                                 std::string(name), "\"; it has ",
                                                 names.empty() ? "none" : absl::StrJoin(names, ", ")));
}

absl::Status NoSuchFact(const std::string& name) {
  std::vector<std::string> names(sim::programs::kFactForms.size());
  std::ranges::transform(sim::programs::kFactForms, names.begin(),
                         [](const FactForm& form) { return std::string(form.name); });
  return absl::InvalidArgumentError(
      absl::StrCat("want as \"fact\" one of ", absl::StrJoin(names, ", "), core::DidYouMean(name, names)));
}

absl::StatusOr<Statement> StatementOf(FactKind kind, const Fields& fields) {
  const FactForm& form = FormOf(kind);
  Statement statement{.kind = kind};
  for (const Field& field : fields) {
    if (!form.Has(field.name)) return NoSuchField(form, field.name);
    if (absl::Status status = Set(field, statement); !status.ok()) return status;
  }
  for (const std::string_view name : form.required) {
    if (!name.empty() && std::ranges::count(fields, name, &Field::name) == 0) {
      return absl::InvalidArgumentError(
          absl::StrCat("the fact ", std::string(form.name), " needs the field \"", std::string(name), "\""));
    }
  }
  return statement;
}

// A number and the same digits in quotes are one value, since some languages quote their 64-bit numbers.
std::optional<std::string> ReadScalar(tracing::JsonReader& in) {
  using Kind = tracing::JsonReader::Kind;
  if (in.Peek() == Kind::kString) return in.ReadString();
  if (in.Peek() == Kind::kNumber) return std::string(in.ReadNumber());
  if (in.Peek() == Kind::kBool) return in.ReadBool() ? "true" : "false";
  return std::nullopt;
}

}  // namespace
}  // namespace statement

absl::StatusOr<Statement> ReadStatement(std::string_view object) {
  tracing::JsonReader in(object, "fact");
  in.ReplaceHalfSurrogates();
  statement::Fields fields;
  std::string name;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    std::optional<std::string> text = statement::ReadScalar(in);
    if (!text) return statement::Want({*key, ""}, "a number, a string, true or false");
    if (*key == "format" && *text != std::to_string(sim::programs::kFactFormat))
      return absl::InvalidArgumentError("this faultline reads only facts of format 1");
    if (*key == "fact") {
      name = *std::move(text);
    } else if (*key != "format") {
      fields.push_back({*key, *std::move(text)});
    }
  }
  const std::optional<FactKind> kind = sim::programs::FactNamed(name);
  if (!kind) return statement::NoSuchFact(name);
  return statement::StatementOf(*kind, fields);
}

std::optional<absl::StatusOr<Statement>> ReadStatement(const sim::programs::LoggedFact& logged, std::string_view line) {
  const auto texts = logged.pattern.Match(line);
  if (!texts) return std::nullopt;
  statement::Fields fields;
  for (const sim::Capture& capture : logged.pattern.captures()) {
    const bool is_hexadecimal = capture.form == sim::Capture::Form::kHexadecimal;
    fields.push_back({capture.name, std::string((*texts)[fields.size()]),
                      is_hexadecimal ? statement::kHexadecimal : statement::kDecimal});
  }
  absl::StatusOr<Statement> read = statement::StatementOf(logged.kind, fields);
  if (read.ok()) read->is_logged = true;
  return read;
}

}  // namespace tools::programs
