#include "tools/programs/clients/call_json.h"

#include "absl/strings/str_cat.h"

namespace tools::programs {
namespace {

const char* NameOfStep(const core::ClientCall::Step& step) {
  using Function = core::ClientCall::Function;
  return step.function == Function::kRead ? "r" : step.function == Function::kWrite ? "w" : "append";
}

bool TakeNull(tracing::JsonReader& in) {
  const bool is_null = in.Peek() == tracing::JsonReader::Kind::kNull;
  if (is_null) in.ReadNull();
  return is_null;
}

}  // namespace

std::string StepsJson(const core::ClientCall& transaction) {
  std::string text;
  for (const core::ClientCall::Step& step : transaction.steps) {
    const bool reads = step.function == core::ClientCall::Function::kRead;
    absl::StrAppend(&text, text.empty() ? R"([[")" : R"(,[")", NameOfStep(step), R"(",)", step.key, ",",
                    reads ? "null" : absl::StrCat(step.value), "]");
  }
  return text + "]";
}

std::vector<std::int64_t> ReadNumbers(tracing::JsonReader& in) {
  if (TakeNull(in)) return {};
  if (in.Peek() != tracing::JsonReader::Kind::kArray) return {in.ReadInt64()};
  std::vector<std::int64_t> numbers;
  for (in.BeginArray(); in.NextElement();) numbers.push_back(in.ReadInt64());
  return numbers;
}

std::vector<std::vector<std::int64_t>> ReadSteps(tracing::JsonReader& in, const core::ClientCall& transaction) {
  std::vector<std::vector<std::int64_t>> found;
  in.BeginArray();
  for (const core::ClientCall::Step& step : transaction.steps) {
    bool fits = in.NextElement();
    if (fits) in.BeginArray();
    fits = fits && in.NextElement() && in.ReadString() == NameOfStep(step) && in.NextElement() &&
           in.ReadUint64() == step.key && in.NextElement();
    if (fits) found.push_back(ReadNumbers(in));
    if (!fits || in.NextElement()) break;
    if (step.function != core::ClientCall::Function::kRead) found.back().clear();
    if (found.size() == transaction.steps.size() && !in.NextElement()) return found;
  }
  in.Fail("want the steps " + StepsJson(transaction) + ", with the results of the reads");
  return found;
}

std::vector<std::int64_t> ReadEntries(tracing::JsonReader& in) {
  std::vector<std::int64_t> entries;
  if (TakeNull(in)) return entries;
  for (in.BeginArray(); in.NextElement();) {
    const std::vector<std::int64_t> pair = ReadNumbers(in);
    if (pair.size() != 2) in.Fail("want [offset, message]");
    entries.insert(entries.end(), pair.begin(), pair.end());
  }
  return entries;
}

}  // namespace tools::programs
