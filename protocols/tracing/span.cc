#include "protocols/tracing/span.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "protocols/core/wire.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/span_ref.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::ExportTraceServiceRequest;

absl::Status TooLarge(std::size_t bytes) {
  return absl::InvalidArgumentError("an export of " + std::to_string(bytes) + " bytes; at most " +
                                    std::to_string(Batch::kMaxBytes) + " are allowed, split it");
}

absl::Status NotARequest() {
  return absl::InvalidArgumentError(
      "not a binary OTLP ExportTraceServiceRequest, or cut short, too many messages, or nested too deep");
}

void AppendBytes(std::uint64_t value, std::string& bytes) {
  char text[8];
  for (int i = 0; i < 8; ++i) text[i] = static_cast<char>(value >> (56 - 8 * i) & 0xFF);
  bytes.append(text, sizeof(text));
}

void AppendDigits(std::uint64_t value, std::string& hex) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  char text[16];
  for (int i = 0; i < 16; ++i) text[i] = kDigits[value >> (60 - 4 * i) & 15];
  hex.append(text, sizeof(text));
}

template <class Id>
std::string HexOf(Id id) {
  std::string hex;
  hex.reserve(2 * sizeof(Id));
  AppendHex(id, hex);
  return hex;
}

}  // namespace

absl::StatusOr<Batch> Batch::FromBytes(std::string bytes) {
  if (bytes.size() > kMaxBytes) return TooLarge(bytes.size());
  if (!HasFewMessages(bytes)) return NotARequest();
  ExportTraceServiceRequest request;
  if (!DecodeRequest(bytes, request)) return NotARequest();
  if (absl::Status checked = CheckRequest(request, kMaxValueDepth); !checked.ok()) return checked;
  return Make(request, std::move(bytes));
}

absl::StatusOr<Batch> Batch::FromRequest(const ExportTraceServiceRequest& request) {
  if (absl::Status checked = CheckRequest(request, kMaxValueDepth); !checked.ok()) return checked;
  if (request.ByteSizeLong() > kMaxBytes) return TooLarge(request.ByteSizeLong());
  std::string bytes = request.SerializeAsString();
  if (!HasFewMessages(bytes)) return absl::InvalidArgumentError("an export of too many messages, split it");
  return Make(request, std::move(bytes));
}

Batch Batch::FromOwn(std::string bytes, std::vector<SpanSummary> spans, std::string service) {
  return FromUnpadded(std::move(bytes), std::move(spans), std::move(service), {});
}

Batch Batch::FromUnpadded(std::string bytes, std::vector<SpanSummary> spans, std::string service, Padding padding) {
  core::Fingerprint fingerprint = core::FingerprintOf(bytes);
  for (const std::uint32_t filler : padding.by_span) fingerprint.Mix(filler);
  Batch batch;
  batch.rep_ = std::make_shared<const Rep>(
      Rep{std::move(bytes), std::move(spans), std::move(service), fingerprint, std::move(padding), {}});
  return batch;
}

std::string_view Batch::PaddedBytes() const {
  static std::mutex mutex;  // threads may share a batch
  const std::lock_guard lock(mutex);
  if (rep_->padded.empty()) AppendPadded(*this, rep_->padded);
  return rep_->padded;
}

bool Batch::operator==(const Batch& other) const {
  if (fingerprint() == other.fingerprint()) return true;
  return encoded_size() == other.encoded_size() && bytes() == other.bytes();
}

Batch Batch::Make(const ExportTraceServiceRequest& request, std::string bytes) {
  std::string service;
  if (request.resource_spans_size() > 0) service = ServiceName(request.resource_spans(0).resource());
  return FromOwn(std::move(bytes), Summarise(request), std::move(service));
}

Batch Batch::First(std::size_t count) const {
  if (count >= spans().size()) return *this;
  if (!padding().empty() && count > 0) {
    const core::List<SpanRef> all = Split(*this);
    const Batch first = Join({all.data(), count});
    return FromUnpadded(first.rep_->bytes, first.rep_->spans, rep_->service, first.rep_->padding);
  }
  ExportTraceServiceRequest request;
  DecodeRequest(bytes(), request);  // cannot fail: making the batch decoded the same bytes
  auto left = static_cast<int>(count);
  for (auto& resource_spans : *request.mutable_resource_spans()) {
    for (auto& scope_spans : *resource_spans.mutable_scope_spans()) {
      const int kept = std::min(left, scope_spans.spans_size());
      scope_spans.mutable_spans()->DeleteSubrange(kept, scope_spans.spans_size() - kept);
      left -= kept;
    }
  }
  return FromOwn(request.SerializeAsString(), {spans().begin(), spans().begin() + static_cast<std::ptrdiff_t>(count)},
                 std::string(service()));
}

Batch::Batch(const Batch& other) noexcept : rep_(other.rep_) {}

void Batch::Release() noexcept { std::destroy_at(&rep_); }

core::Fingerprint Batch::fingerprint() const { return rep_ ? rep_->fingerprint : core::FingerprintOf(std::string()); }

void Batch::AppendTo(std::string& text) const {
  text.append(service()).append("(").append(std::to_string(spans().size())).append(" spans)");
}

void Batch::AppendWire(std::string& out) const {
  core::AppendVarint(out, encoded_size());
  if (!padding().empty()) return AppendPadded(*this, out);
  out += bytes();
}

bool Batch::ReadWire(core::WireReader& in, Batch& into) {
  const std::string_view bytes = in.Bytes(in.Length());
  if (!in.ok) return false;
  // Decoding a large batch can take longer than a heartbeat, after which its sender repeats it. If every copy took as
  // long, a busy node would never catch up.
  constexpr std::size_t kLargeBytes = std::size_t{1} << 20, kMostRemembered = 32;
  thread_local std::vector<std::weak_ptr<const Rep>> decoded;
  const bool is_large = bytes.size() >= kLargeBytes;
  for (std::size_t i = 0; is_large && i < decoded.size(); ++i) {
    std::shared_ptr<const Rep> known = decoded[i].lock();
    if (known == nullptr || known->bytes != bytes) continue;
    into.rep_ = std::move(known);
    return true;
  }
  absl::StatusOr<Batch> batch = FromBytes(std::string(bytes));
  in.ok = batch.ok();
  if (!in.ok) return false;
  into = *std::move(batch);
  if (is_large) decoded.insert(decoded.begin(), into.rep_);
  if (decoded.size() > kMostRemembered) decoded.pop_back();
  return true;
}

std::string ToBytes(TraceId id) {
  std::string bytes;
  bytes.reserve(sizeof(id));
  AppendBytes(id.high, bytes);
  AppendBytes(id.low, bytes);
  return bytes;
}
std::string ToBytes(SpanId id) {
  std::string bytes;
  AppendBytes(id.value, bytes);
  return bytes;
}
std::string ToHex(TraceId id) { return HexOf(id); }
std::string ToHex(SpanId id) { return HexOf(id); }
void AppendHex(TraceId id, std::string& text) {
  AppendDigits(id.high, text);
  AppendDigits(id.low, text);
}
void AppendHex(SpanId id, std::string& text) { AppendDigits(id.value, text); }

}  // namespace tracing::inline shipped
