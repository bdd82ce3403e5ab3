// SpanRef: one span of an export, for collectors that regroup spans by trace, by receiver or into larger batches.
//
// Split locates each span in the bytes of its export, and Join copies those bytes. Nothing is re-encoded, so unknown
// fields are preserved.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "protocols/core/list.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

// Numbered as in OTLP. An unknown number is read as kUnspecified.
enum class SpanKind : std::uint8_t { kUnspecified, kInternal, kServer, kClient, kProducer, kConsumer };

// The fields needed to check a trace's structure and to sample it.
struct SpanOutline {
  SpanSummary summary;
  SpanKind kind{};
  bool failed{};  // its status is ERROR
};

class SpanRef {
 public:
  const SpanSummary& summary() const { return *summary_; }
  SpanOutline outline() const;
  std::size_t encoded_size() const;
  std::size_t envelope_size() const;  // of its resource and scope, which every export with this span repeats

  core::Fingerprint fingerprint() const { return summary_->content; }
  void AppendTo(std::string& text) const { AppendHex(summary_->id, text); }

 private:
  struct Layout;
  friend core::List<SpanRef> Split(const Batch& batch);
  friend Batch Join(std::span<const SpanRef> spans);

  SpanRef(std::shared_ptr<const Layout> layout, const SpanSummary* summary)
      : layout_(std::move(layout)), summary_(summary) {}

  std::shared_ptr<const Layout> layout_;
  const SpanSummary* summary_;  // in the layout's batch
};

core::List<SpanRef> Split(const Batch& batch);
// One export with these spans in this order, each under its own resource and scope. A new export's service() is empty.
Batch Join(std::span<const SpanRef> spans);

}  // namespace tracing::inline shipped
