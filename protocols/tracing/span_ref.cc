#include "protocols/tracing/span_ref.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "google/protobuf/io/coded_stream.h"
#include "google/protobuf/wire_format_lite.h"
#include "protocols/core/check.h"
#include "protocols/core/wire.h"
#include "protocols/tracing/otlp.h"

namespace tracing::inline shipped {
namespace encoding {
namespace {

// Tags: the field's number in otlp.proto, then its wire type.
constexpr std::uint32_t kResourceSpans = 1 << 3 | 2;
constexpr std::uint32_t kScopeSpans = 2 << 3 | 2;
constexpr std::uint32_t kSpans = 2 << 3 | 2;
constexpr std::uint32_t kKind = 6 << 3;
constexpr std::uint32_t kStatus = 15 << 3 | 2;
constexpr std::uint32_t kStatusCode = 3 << 3;
constexpr std::uint32_t kTraceState = 3 << 3 | 2;
constexpr std::uint32_t kFlags = 16 << 3 | 5;
constexpr std::uint32_t kResource = 1 << 3 | 2;
constexpr std::uint32_t kResourceAttributes = 1 << 3 | 2;
constexpr std::uint32_t kSpanAttributes = 9 << 3 | 2;
constexpr std::uint32_t kKey = 1 << 3 | 2;
constexpr std::uint32_t kValue = 2 << 3 | 2;
constexpr std::uint32_t kStringValue = 1 << 3 | 2;
constexpr std::uint32_t kBoolValue = 2 << 3;
constexpr std::uint32_t kIntValue = 3 << 3;

struct Field {
  std::uint32_t tag;
  std::string_view whole;
  std::string_view value;  // the bytes after the tag

  std::uint64_t Number() const { return core::WireReader{value}.Varint(); }
  std::string_view Message() const {
    core::WireReader in{value};
    return in.Bytes(in.Length());
  }
};

template <class F>
void ForEachField(std::string_view message, F&& f) {
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  const auto position = [&] { return static_cast<std::size_t>(in.CurrentPosition()); };
  for (std::size_t begin = 0; begin < message.size(); begin = position()) {
    const std::uint32_t tag = in.ReadTag();
    const std::size_t value = position();
    if (!google::protobuf::internal::WireFormatLite::SkipField(&in, tag)) return;
    f(Field{tag, message.substr(begin, position() - begin), message.substr(value, position() - value)});
  }
}

// The content of the field with this tag; empty if there is none.
std::string_view ContentOf(std::string_view message, std::uint32_t tag) {
  std::string_view content;
  ForEachField(message, [&](const Field& field) {
    if (field.tag == tag) content = field.Message();
  });
  return content;
}

std::optional<AttributeValue> FindAttribute(std::string_view message, std::uint32_t tag, std::string_view key) {
  std::optional<AttributeValue> found;
  ForEachField(message, [&](const Field& pair) {
    if (found || pair.tag != tag || ContentOf(pair.Message(), kKey) != key) return;
    found.emplace();
    ForEachField(ContentOf(pair.Message(), kValue), [&](const Field& value) {
      if (value.tag == kStringValue) found->text = value.Message();
      if (value.tag == kBoolValue) found->flag = value.Number() != 0;
      if (value.tag == kIntValue) found->number = static_cast<std::int64_t>(value.Number());
    });
  });
  return found;
}

std::size_t FieldSize(std::size_t length) {
  return 1 + google::protobuf::io::CodedOutputStream::VarintSize64(length) + length;
}

void BeginField(std::uint32_t tag, std::size_t length, std::string& out) {
  core::AppendVarint(out, tag);
  core::AppendVarint(out, length);
}

}  // namespace
}  // namespace encoding

struct SpanRef::Layout {
  using Bytes = core::List<char>;
  struct Place {
    std::size_t resource;
    std::size_t scope;
    std::string_view bytes;
  };

  explicit Layout(Batch whole) : batch(std::move(whole)) {
    places.reserve(batch.spans().size());
    encoding::ForEachField(batch.bytes(), [&](const encoding::Field& field) {
      if (field.tag == encoding::kResourceSpans) AddResource(field.Message());
    });
  }

  void AddResource(std::string_view message) {
    Bytes& rest = resources.emplace_back();
    encoding::ForEachField(message, [&](const encoding::Field& field) {
      if (field.tag == encoding::kScopeSpans) return AddScope(field.Message());
      rest.insert(rest.end(), field.whole.begin(), field.whole.end());
    });
  }
  void AddScope(std::string_view message) {
    Bytes& rest = scopes.emplace_back();
    encoding::ForEachField(message, [&](const encoding::Field& field) {
      if (field.tag == encoding::kSpans)
        return places.push_back({resources.size() - 1, scopes.size() - 1, field.Message()});
      rest.insert(rest.end(), field.whole.begin(), field.whole.end());
    });
  }

  static const Place& PlaceOf(const SpanRef& span) {
    return span.layout_->places[static_cast<std::size_t>(span.summary_ - span.layout_->batch.spans().data())];
  }
  static const Bytes& ResourceOf(const SpanRef& span) { return span.layout_->resources[PlaceOf(span).resource]; }
  static const Bytes& ScopeOf(const SpanRef& span) { return span.layout_->scopes[PlaceOf(span).scope]; }

  // Writes one ResourceSpans with the longest prefix of `spans` that shares a scope. Returns the prefix's length.
  static std::size_t AppendFirst(std::span<const SpanRef> spans, std::string& out) {
    const Bytes& resource = ResourceOf(spans.front());
    const Bytes& scope = ScopeOf(spans.front());
    std::size_t count = 0, length = scope.size();
    for (; count < spans.size() && &ScopeOf(spans[count]) == &scope; ++count) {
      length += encoding::FieldSize(spans[count].encoded_size());
    }
    encoding::BeginField(encoding::kResourceSpans, resource.size() + encoding::FieldSize(length), out);
    out.append(resource.begin(), resource.end());
    encoding::BeginField(encoding::kScopeSpans, length, out);
    out.append(scope.begin(), scope.end());
    for (const SpanRef& span : spans.first(count)) {
      encoding::BeginField(encoding::kSpans, span.encoded_size(), out);
      out += PlaceOf(span).bytes;
    }
    return count;
  }

  Batch batch;
  core::List<Bytes> resources;  // the fields of each ResourceSpans without its scopes
  core::List<Bytes> scopes;     // the fields of each ScopeSpans without its spans
  core::List<Place> places;     // by span
};

std::size_t SpanRef::encoded_size() const { return Layout::PlaceOf(*this).bytes.size(); }
std::size_t SpanRef::envelope_size() const { return Layout::ResourceOf(*this).size() + Layout::ScopeOf(*this).size(); }

SpanOutline SpanRef::outline() const {
  SpanOutline outline{*summary_};
  encoding::ForEachField(Layout::PlaceOf(*this).bytes, [&](const encoding::Field& field) {
    if (field.tag == encoding::kKind && field.Number() <= static_cast<std::uint64_t>(SpanKind::kConsumer)) {
      outline.kind = static_cast<SpanKind>(field.Number());
    }
    if (field.tag != encoding::kStatus) return;
    encoding::ForEachField(field.Message(), [&](const encoding::Field& part) {
      if (part.tag == encoding::kStatusCode)
        outline.failed = part.Number() == faultline::otlp::Status::STATUS_CODE_ERROR;
    });
  });
  return outline;
}

SpanDetails SpanRef::details() const {
  SpanDetails details;
  encoding::ForEachField(Layout::PlaceOf(*this).bytes, [&](const encoding::Field& field) {
    if (field.tag == encoding::kTraceState) details.trace_state = field.Message();
    if (field.tag == encoding::kFlags) details.flags = static_cast<std::uint8_t>(field.value.front());
    if (field.tag != encoding::kStatus) return;
    encoding::ForEachField(field.Message(), [&](const encoding::Field& part) {
      if (part.tag == encoding::kStatusCode)
        details.status_code = static_cast<std::uint32_t>(std::min<std::uint64_t>(part.Number(), 3));
    });
  });
  return details;
}

std::optional<AttributeValue> SpanRef::attribute(std::string_view key) const {
  return encoding::FindAttribute(Layout::PlaceOf(*this).bytes, encoding::kSpanAttributes, key);
}

std::optional<AttributeValue> SpanRef::resource_attribute(std::string_view key) const {
  const auto& fields = Layout::ResourceOf(*this);
  return encoding::FindAttribute(encoding::ContentOf({fields.data(), fields.size()}, encoding::kResource),
                                 encoding::kResourceAttributes, key);
}

core::List<SpanRef> Split(const Batch& batch) {
  using Layout = SpanRef::Layout;
  auto layout = std::allocate_shared<Layout>(core::PoolAllocator<Layout>(), batch);
  if (layout->places.size() != batch.spans().size()) {  // an encoding that only the full decoder reads
    *layout = Layout(Batch::FromOwn(Decode(batch).SerializeAsString(), {batch.spans().begin(), batch.spans().end()},
                                    std::string(batch.service())));
  }
  CHECK(layout->places.size() == batch.spans().size());
  core::List<SpanRef> spans;
  spans.reserve(batch.spans().size());
  for (const SpanSummary& summary : layout->batch.spans()) spans.push_back(SpanRef(layout, &summary));
  return spans;
}

Batch Join(std::span<const SpanRef> spans) {
  if (spans.empty()) return {};
  const Batch& first = spans.front().layout_->batch;
  bool unchanged = spans.size() == first.spans().size();
  for (std::size_t i = 0; unchanged && i < spans.size(); ++i) unchanged = spans[i].summary_ == &first.spans()[i];
  if (unchanged) return first;
  std::vector<SpanSummary> summaries;
  summaries.reserve(spans.size());
  for (const SpanRef& span : spans) summaries.push_back(span.summary());
  std::string bytes;
  while (!spans.empty()) spans = spans.subspan(SpanRef::Layout::AppendFirst(spans, bytes));
  return Batch::FromOwn(std::move(bytes), std::move(summaries), "");
}

Batch JoinByTrace(std::span<const SpanRef> spans) {
  std::vector<SpanSummary> summaries;
  summaries.reserve(spans.size());
  for (const SpanRef& span : spans) summaries.push_back(span.summary());
  std::string bytes;
  for (std::size_t first = 0, last = 0; first < spans.size();) {
    while (last < spans.size() && summaries[last].trace == summaries[first].trace) ++last;
    first += SpanRef::Layout::AppendFirst(spans.subspan(first, last - first), bytes);
  }
  return Batch::FromOwn(std::move(bytes), std::move(summaries), "");
}

}  // namespace tracing::inline shipped
