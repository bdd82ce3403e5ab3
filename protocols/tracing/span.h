// The simulator's representation of OpenTelemetry spans.
//
// Nodes handle a Batch: one export, as an application sent it. A batch has opaque bytes and a summary of each span. It
// is decoded once and shared by all copies, so copying a node copies only a pointer.
//
// Two spans are the same if and only if their `content` is equal. Ids are not enough, because the client and server
// halves of a call may share a span id (Zipkin's "shared" spans). A retried export, in contrast, repeats every field of
// a span.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"

namespace core {
struct WireReader;
}
namespace faultline::otlp {
class ExportTraceServiceRequest;
}

namespace tracing::inline shipped {

// 16 bytes, big-endian: `high` is the first half of the hexadecimal form.
struct TraceId {
  std::uint64_t high{};
  std::uint64_t low{};
  auto operator<=>(const TraceId&) const = default;
};

struct SpanId {
  std::uint64_t value{};
  auto operator<=>(const SpanId&) const = default;
};

// An all-zero id is invalid (OTLP specification; W3C Trace Context Level 2 §3.2.2).
constexpr bool IsValid(TraceId id) { return id != TraceId{}; }
constexpr bool IsValid(SpanId id) { return id != SpanId{}; }

// The id in bytes, as on the wire, and in lower-case hexadecimal digits.
std::string ToBytes(TraceId id);
std::string ToBytes(SpanId id);
std::string ToHex(TraceId id);
std::string ToHex(SpanId id);
void AppendHex(TraceId id, std::string& text);
void AppendHex(SpanId id, std::string& text);

struct SpanSummary {
  TraceId trace{};
  SpanId id{};
  SpanId parent{};  // zero for a root
  std::uint64_t start_nanos{};
  std::uint64_t end_nanos{};  // may be less than the start if the host's clock stepped back
  // A fingerprint of every field of the resource, the scope and the span that otlp.proto defines, in schema order. It
  // does not depend on the encoding (JSON or binary), on unknown fields, or on whether an empty message is written or
  // omitted.
  core::Fingerprint content{};
  // trace and span id are nonzero and have the right length; the parent id has the right length or is empty
  bool valid{};
  bool operator==(const SpanSummary&) const = default;
};

// For core::Text: ids are hexadecimal, and a long list of spans is only counted. The trails of seed files keep every
// field.
void AppendText(std::string& text, TraceId id);
void AppendText(std::string& text, SpanId id);
void AppendText(std::string& text, const SpanSummary& span);
void AppendText(std::string& text, const core::List<SpanSummary>& spans);

// While it exists, this thread prints a list with a span of this id as "[3 spans, among them this one]".
class SpanInFocus {
 public:
  explicit SpanInFocus(SpanId id);
  ~SpanInFocus();
  SpanInFocus(const SpanInFocus&) = delete;
  SpanInFocus& operator=(const SpanInFocus&) = delete;

 private:
  SpanId before_;
};

// Filler at the end of generated spans. It counts in every size, but takes memory only if the bytes are read.
struct Padding {
  static constexpr std::uint32_t kLeast = 5;
  std::vector<std::uint32_t> by_span;  // bytes: 0, or from kLeast to below 2 MiB; empty: no span has any
  std::size_t export_size{};           // with the filler
};

// One export: an immutable value.
class Batch {
 public:
  static constexpr std::size_t kMaxBytes = std::size_t{64} << 20;  // the limit that OTLP recommends for servers
  static constexpr int kMaxMessages = 4'000'000;                   // Protobuf messages; about 1 GB in memory
  static constexpr int kMaxValueDepth = 64;                        // nesting of attribute values

  Batch() : rep_() {}  // no spans, no bytes
  // Reference counting is out of line. Otherwise every message, record and list with a batch would repeat that code.
  Batch(const Batch& other) noexcept;
  Batch(Batch&& other) noexcept : rep_(std::move(other.rep_)) {}
  Batch& operator=(Batch other) noexcept {
    rep_.swap(other.rep_);
    return *this;
  }
  ~Batch() {
    if (rep_) Release();
  }

  // Safe for untrusted input. Returns an error unless it is a binary OTLP ExportTraceServiceRequest with UTF-8 text,
  // within the limits above.
  static absl::StatusOr<Batch> FromBytes(std::string bytes);
  static absl::StatusOr<Batch> FromRequest(const faultline::otlp::ExportTraceServiceRequest& request);
  // For an export that this program built, with its summaries. Nothing is checked: it must be within the limits.
  static Batch FromOwn(std::string bytes, std::vector<SpanSummary> spans, std::string service);
  // The same for bytes that lack their padding. Each of their resources must have one scope.
  static Batch FromUnpadded(std::string bytes, std::vector<SpanSummary> spans, std::string service, Padding padding);

  std::string_view bytes() const { return padding().empty() ? unpadded_bytes() : PaddedBytes(); }
  std::size_t encoded_size() const { return padding().empty() ? unpadded_bytes().size() : rep_->padding.export_size; }
  std::string_view unpadded_bytes() const { return rep_ ? std::string_view(rep_->bytes) : std::string_view(); }
  std::span<const std::uint32_t> padding() const {
    return rep_ ? rep_->padding.by_span : std::span<const std::uint32_t>();
  }
  std::span<const SpanSummary> spans() const {
    return rep_ ? std::span<const SpanSummary>(rep_->spans) : std::span<const SpanSummary>();
  }
  // The attribute service.name of the first resource; "" if there is none.
  std::string_view service() const { return rep_ ? std::string_view(rep_->service) : std::string_view(); }

  // The same export with only its first `count` spans.
  Batch First(std::size_t count) const;

  core::Fingerprint fingerprint() const;      // of the unpadded bytes and the padding
  bool operator==(const Batch& other) const;  // compares the bytes

  // Hooks for core/text.h and core/wire.h. A batch prints as "checkout(35 spans)", and is encoded as its
  // length-prefixed bytes.
  void AppendTo(std::string& text) const;
  void AppendWire(std::string& out) const;
  static bool ReadWire(core::WireReader& in, Batch& into);

 private:
  struct Rep {
    std::string bytes;
    std::vector<SpanSummary> spans;
    std::string service;
    core::Fingerprint fingerprint;
    Padding padding;
    mutable std::string padded;  // written when it is first read
  };

  std::string_view PaddedBytes() const;

  // `request` must have passed the checks.
  static Batch Make(const faultline::otlp::ExportTraceServiceRequest& request, std::string bytes);

  void Release() noexcept;

  union {                             // so that only Release destroys it
    std::shared_ptr<const Rep> rep_;  // null for the empty batch
  };
};

// A batch with its arrival time, measured from the start of the recording.
struct RecordedExport {
  core::Duration at{};
  Batch batch;
  bool operator==(const RecordedExport&) const = default;
};

}  // namespace tracing::inline shipped
