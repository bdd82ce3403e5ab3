// The printed form of ids and spans; see span.h.
#include <algorithm>
#include <utility>

#include "protocols/core/text.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {
namespace span_text {
namespace {

thread_local SpanId in_focus;

// False: no trail is being printed.
template <class T>
bool AppendForTrail(std::string& text, const T& value) {
  if (core::WithoutFieldNames::IsOn()) core::internal::AppendStruct(text, core::internal::kStruct<T>, &value);
  return core::WithoutFieldNames::IsOn();
}

}  // namespace
}  // namespace span_text

void AppendText(std::string& text, TraceId id) {
  if (!span_text::AppendForTrail(text, id)) AppendHex(id, text);
}

void AppendText(std::string& text, SpanId id) {
  if (!span_text::AppendForTrail(text, id)) AppendHex(id, text);
}

void AppendText(std::string& text, const SpanSummary& span) {
  if (!span_text::AppendForTrail(text, span)) text += "Span{" + ToHex(span.id) + "}";
}

void AppendText(std::string& text, const core::List<SpanSummary>& spans) {
  constexpr std::size_t kMostListed = 3;
  const bool is_trail = core::WithoutFieldNames::IsOn();
  text += '[';
  if (!is_trail && IsValid(span_text::in_focus) &&
      std::ranges::count(spans, span_text::in_focus, &SpanSummary::id) > 0) {
    text += spans.size() == 1 ? "this span" : core::Texts(spans.size(), " spans, among them this one");
  } else if (!is_trail && spans.size() > kMostListed) {
    text += core::Texts(spans.size(), " spans");
  } else {
    for (const SpanSummary& span : spans) AppendText(text += &span == spans.data() ? "" : " ", span);
  }
  text += ']';
}

SpanInFocus::SpanInFocus(SpanId id) : before_(std::exchange(span_text::in_focus, id)) {}
SpanInFocus::~SpanInFocus() { span_text::in_focus = before_; }

}  // namespace tracing::inline shipped
