#include "protocols/tracing/span_ref.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "google/protobuf/io/coded_stream.h"
#include "google/protobuf/wire_format_lite.h"
#include "protocols/core/check.h"
#include "protocols/core/prefetch.h"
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
    if (static_cast<std::uint8_t>(value.front()) < 0x80) return value.substr(1);
    core::WireReader in{value};
    return in.Bytes(in.Length());
  }
};

// The first field of a message; tag 0 if it is malformed.
[[gnu::noinline]] Field AnyFirstField(std::string_view message) {
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  const std::uint32_t tag = in.ReadTag();
  const auto value = static_cast<std::size_t>(in.CurrentPosition());
  if (!google::protobuf::internal::WireFormatLite::SkipField(&in, tag)) return {};
  const std::string_view whole = message.substr(0, static_cast<std::size_t>(in.CurrentPosition()));
  return {tag, whole, whole.substr(value)};
}

// The same, but quicker for a short field with a tag of one byte.
[[gnu::always_inline]] inline Field FirstField(std::string_view message) {
  if (message.size() < 2) return {};
  const std::uint32_t tag = static_cast<std::uint8_t>(message[0]), next = static_cast<std::uint8_t>(message[1]);
  const std::uint32_t type = tag & 7;
  const std::size_t size = type == 1 ? 9 : type == 2 ? 2 + next : 2;
  if (tag < 8 || tag >= 0x80 || type > 2 || (type != 1 && next >= 0x80) || size > message.size())
    return AnyFirstField(message);
  return {tag, {message.data(), size}, {message.data() + 1, size - 1}};
}

template <class F>
void ForEachField(std::string_view message, F&& f) {
  while (!message.empty()) {
    const Field field = FirstField(message);
    if (field.tag == 0) return;
    f(field);
    message.remove_prefix(field.whole.size());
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

// These return the end of their output.
char* BeginField(std::uint32_t tag, std::size_t length, char* out) {
  *out++ = static_cast<char>(tag);
  for (; length >= 0x80; length >>= 7) *out++ = static_cast<char>(length | 0x80);
  *out++ = static_cast<char>(length);
  return out;
}
char* Put(std::string_view bytes, char* out) { return std::copy(bytes.begin(), bytes.end(), out); }

// Filler is a field that OTLP does not define, so it travels with the span but is not part of its content. Its length
// always takes three bytes: with the shortest varint, some sizes could not be reached.
char* PutFiller(std::uint32_t size, char* out) {
  constexpr std::uint32_t kTag = 2000 << 3 | 2;
  const std::uint32_t length = size - Padding::kLeast;
  for (const std::uint32_t byte : {kTag | 0x80, kTag >> 7, length | 0x80, length >> 7 | 0x80, length >> 14})
    *out++ = static_cast<char>(byte);
  return std::fill_n(out, length, 0);
}

}  // namespace
}  // namespace encoding

struct SpanRef::Layout {
  using Spans = std::span<const SpanRef>;
  struct Range {
    std::uint32_t begin, size;
  };
  // The fields of a ResourceSpans without its scopes, and of a ScopeSpans without its spans, in `fields`.
  struct Envelope {
    Range resource, scope;
  };
  struct Place {
    Range bytes;  // in the batch
    std::uint32_t padding;
    std::uint32_t envelope;
  };
  enum class Grouping : std::uint8_t { kByScope, kByScopeAndTrace };
  enum class Filler : std::uint8_t { kOmitted, kWritten };

  explicit Layout(Batch whole) : batch(std::move(whole)), first(batch.spans().data()) {
    places.reserve(batch.spans().size());
    encoding::ForEachField(batch.unpadded_bytes(), [&](const encoding::Field& field) {
      if (field.tag == encoding::kResourceSpans) AddResource(field.Message());
    });
    const std::span<const std::uint32_t> padding = batch.padding();
    CHECK(padding.size() <= places.size());
    for (std::size_t i = 0; i < padding.size(); ++i) places[i].padding = padding[i];
  }

  void AddResource(std::string_view message) {
    const Range resource = KeepOthers(message, encoding::kScopeSpans, [](std::string_view) {});
    encoding::ForEachField(message, [&](const encoding::Field& field) {
      if (field.tag != encoding::kScopeSpans) return;
      const Range scope = KeepOthers(field.Message(), encoding::kSpans, [&](std::string_view span) {
        const auto begin = static_cast<std::uint32_t>(span.data() - batch.unpadded_bytes().data());
        places.push_back(
            {{begin, static_cast<std::uint32_t>(span.size())}, 0, static_cast<std::uint32_t>(envelopes.size())});
      });
      envelopes.push_back({resource, scope});
    });
  }
  // Gives `take` the content of each field with this tag, and copies the other fields.
  template <class Take>
  Range KeepOthers(std::string_view message, std::uint32_t tag, Take take) {
    const auto begin = static_cast<std::uint32_t>(fields.size());
    encoding::ForEachField(message, [&](const encoding::Field& field) {
      if (field.tag == tag) return take(field.Message());
      fields += field.whole;
    });
    return {begin, static_cast<std::uint32_t>(fields.size() - begin)};
  }

  static std::string_view In(std::string_view all, Range range) { return {all.data() + range.begin, range.size}; }
  static const Place& PlaceOf(const SpanRef& span) {
    return span.layout_->places[static_cast<std::size_t>(span.summary_ - span.layout_->first)];
  }
  static std::string_view BytesOf(const SpanRef& span) {
    return In(span.layout_->batch.unpadded_bytes(), PlaceOf(span).bytes);
  }
  static const Envelope& EnvelopeOf(const SpanRef& span) { return span.layout_->envelopes[PlaceOf(span).envelope]; }
  static std::string_view ResourceOf(const SpanRef& span) {
    return In(span.layout_->fields, EnvelopeOf(span).resource);
  }
  static std::string_view ScopeOf(const SpanRef& span) { return In(span.layout_->fields, EnvelopeOf(span).scope); }

  // Calls `f` with the spans of each ResourceSpans of a new export.
  template <class F>
  static void ForEachGroup(Spans spans, Grouping grouping, F f) {
    for (std::size_t count = 0; !spans.empty(); spans = spans.subspan(count)) {
      const Envelope* const envelope = &EnvelopeOf(spans.front());
      for (count = 1; count < spans.size() && &EnvelopeOf(spans[count]) == envelope; ++count) {
        if (grouping == Grouping::kByScopeAndTrace && spans[count].summary().trace != spans.front().summary().trace)
          break;
      }
      f(spans.first(count));
    }
  }
  static std::uint32_t FillerOf(const SpanRef& span, Filler filler) {
    return filler == Filler::kWritten ? PlaceOf(span).padding : 0;
  }
  static std::size_t ScopeLength(Spans group, Filler filler) {
    std::size_t length = ScopeOf(group.front()).size();
    for (const SpanRef& span : group) length += encoding::FieldSize(PlaceOf(span).bytes.size + FillerOf(span, filler));
    return length;
  }
  static std::size_t SizeOf(Spans group, Filler filler) {
    return encoding::FieldSize(ResourceOf(group.front()).size() + encoding::FieldSize(ScopeLength(group, filler)));
  }
  static char* Write(Spans group, Filler filler, char* out) {
    const std::string_view resource = ResourceOf(group.front());
    const std::size_t length = ScopeLength(group, filler);
    out = encoding::BeginField(encoding::kResourceSpans, resource.size() + encoding::FieldSize(length), out);
    out = encoding::BeginField(encoding::kScopeSpans, length, encoding::Put(resource, out));
    out = encoding::Put(ScopeOf(group.front()), out);
    for (const SpanRef& span : group) {
      const std::string_view bytes = BytesOf(span);
      const std::uint32_t more = FillerOf(span, filler);
      out = encoding::Put(bytes, encoding::BeginField(encoding::kSpans, bytes.size() + more, out));
      if (more > 0) out = encoding::PutFiller(more, out);
    }
    return out;
  }

  static Batch Joined(Spans spans, Grouping grouping) {
    std::vector<SpanSummary> summaries;
    summaries.reserve(spans.size());
    Padding padding;
    for (const SpanRef& span : spans) {
      core::PrefetchLine(BytesOf(span).data());
      if (const std::uint32_t filler = PlaceOf(span).padding; filler > 0) {
        if (padding.by_span.empty()) padding.by_span.resize(spans.size());
        padding.by_span[summaries.size()] = filler;
      }
      summaries.push_back(span.summary());
    }
    std::size_t size = 0;
    ForEachGroup(spans, grouping, [&](Spans group) {
      size += SizeOf(group, Filler::kOmitted);
      padding.export_size += SizeOf(group, Filler::kWritten);
    });
    std::string bytes(size, 0);
    char* next = bytes.data();
    ForEachGroup(spans, grouping, [&](Spans group) { next = Write(group, Filler::kOmitted, next); });
    return Batch::FromUnpadded(std::move(bytes), std::move(summaries), "", std::move(padding));
  }

  Batch batch;
  const SpanSummary* first;
  core::List<Place> places;  // by span
  core::List<Envelope> envelopes;
  std::string fields;
};

std::size_t SpanRef::encoded_size() const { return Layout::PlaceOf(*this).bytes.size + Layout::PlaceOf(*this).padding; }
std::size_t SpanRef::envelope_size() const { return Layout::ResourceOf(*this).size() + Layout::ScopeOf(*this).size(); }

void SpanRef::Prefetch() const {
  const std::string_view bytes = Layout::BytesOf(*this);
  core::PrefetchLine(bytes.data());
  core::PrefetchLine(bytes.data() + bytes.size());
  core::PrefetchLine(summary_);
  core::PrefetchLine(&summary_->valid);
}

SpanOutline SpanRef::outline() const {
  SpanOutline outline{*summary_};
  encoding::ForEachField(Layout::BytesOf(*this), [&](const encoding::Field& field) {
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
  encoding::ForEachField(Layout::BytesOf(*this), [&](const encoding::Field& field) {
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
  return encoding::FindAttribute(Layout::BytesOf(*this), encoding::kSpanAttributes, key);
}

std::optional<AttributeValue> SpanRef::resource_attribute(std::string_view key) const {
  return encoding::FindAttribute(encoding::ContentOf(Layout::ResourceOf(*this), encoding::kResource),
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
  return unchanged ? first : SpanRef::Layout::Joined(spans, SpanRef::Layout::Grouping::kByScope);
}

Batch JoinByTrace(std::span<const SpanRef> spans) {
  return SpanRef::Layout::Joined(spans, SpanRef::Layout::Grouping::kByScopeAndTrace);
}

void AppendPadded(const Batch& batch, std::string& out) {
  using Layout = SpanRef::Layout;
  Layout::ForEachGroup(Split(batch), Layout::Grouping::kByScope, [&](Layout::Spans group) {
    const std::size_t begin = out.size();
    out.resize(begin + Layout::SizeOf(group, Layout::Filler::kWritten));
    Layout::Write(group, Layout::Filler::kWritten, &out[begin]);
  });
}

}  // namespace tracing::inline shipped
