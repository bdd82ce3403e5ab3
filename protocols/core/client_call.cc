#include "protocols/core/client_call.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace core {
namespace {

std::string CallText(ClientCall::Function function, std::uint64_t key, std::int64_t value, std::int64_t second) {
  using Function = ClientCall::Function;
  std::string text = absl::StrCat(std::string(ClientCall::NameOf(function)), " k", key);
  switch (function) {
    case Function::kRead:
      return second == 0 ? text : absl::StrCat("read ", second, " accounts");
    case Function::kDequeue:
    case Function::kCommitted:
      return text;
    case Function::kCas:
      return absl::StrCat(text, " from ", second, " to ", value);
    case Function::kAcquire:
      return absl::StrCat(text, " as ", value);
    case Function::kRelease:
      return absl::StrCat(text, " as ", value, " with token ", second);
    case Function::kTransfer:
      return absl::StrCat("transfer ", value, " from account ", key, " to ", second);
    case Function::kPoll:
      return absl::StrCat(text, " from ", value);
    default:
      return absl::StrCat(text, " ", value);
  }
}

std::string NumbersText(std::span<const std::int64_t> numbers) {
  constexpr std::size_t kMostShown = 10;
  const bool is_long = numbers.size() > kMostShown;
  return absl::StrCat(is_long ? "[... " : "[", absl::StrJoin(is_long ? numbers.last(kMostShown) : numbers, " "), "]");
}

}  // namespace

bool ClientCall::only_reads() const {
  const auto reads = [](Function one) {
    return one == Function::kRead || one == Function::kPoll || one == Function::kCommitted;
  };
  return has_steps() ? std::ranges::all_of(steps, reads, &Step::function) : reads(function);
}

void ClientCall::AppendTo(std::string& text) const {
  if (!has_steps()) text += CallText(function, key, value, second);
  for (const Step& step : steps)
    text += (&step == steps.data() ? "" : ", ") + CallText(step.function, step.key, step.value, 0);
}

void ClientResult::AppendTo(std::string& text) const {
  constexpr std::array<std::string_view, 4> kOutcomes{"ok", "denied", "refused", "unknown"};
  text += kOutcomes[static_cast<std::size_t>(outcome)];
  if (!values.empty()) text += " " + (values.size() == 1 ? absl::StrCat(values.front()) : NumbersText(values));
  for (const std::vector<std::int64_t>& found : of_steps) text += " " + NumbersText(found);
}

}  // namespace core
