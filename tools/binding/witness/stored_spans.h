// StoredSpans: compares each export that reaches a store or a sampler with the spans that were meant.
//
// A recent generated span is compared field by field with its MeantSpan. Any other must have the fingerprint that it
// was emitted with, which covers every field too.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

#include "protocols/collector/traffic.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/tracing/decision.h"
#include "protocols/tracing/span_details.h"
#include "tools/binding/witness/decoded_export.h"
#include "tools/binding/witness/service_account.h"

namespace tools::witness {

class StoredSpans {
 public:
  StoredSpans(const collector::Traffic& traffic, MeantSpans& meant) : traffic_(&traffic), meant_(&meant) {
    for (const tracing::RecordedExport& recorded : traffic.recorded) recorded_.TryEmplace(KeyOf(recorded.batch));
    for (std::uint32_t service = 0; service < traffic.generated.services; ++service)
      services_.push_back({tracing::EnvelopeOfService(core::Texts("service-", service), traffic.generated.rich),
                           core::Texts("op-", service)});
  }

  void Judge(const tracing::Batch& batch, const Moment& moment) {
    const core::Fingerprint key = KeyOf(batch);
    if (tracing::HasDecisions(batch) || !judged_.TryEmplace(key).second) return;
    if (recorded_.Find(key) == nullptr) return Decode(batch, moment);
    // These are the bytes of the recording, and its reader has decoded the summaries from them.
    for (const tracing::SpanSummary& span : batch.spans()) moment.Tell(facts::SpanDecoded{span.content});
  }

 private:
  struct Service {
    otlp::ResourceSpans envelope;
    std::string operation;
  };

  static core::Fingerprint KeyOf(const tracing::Batch& batch) {
    core::Fingerprint key = batch.fingerprint();
    for (const tracing::SpanSummary& span : batch.spans()) key.Mix(span.content.high);
    return key.Finished();
  }

  // Ids are big-endian. A word beyond the end is zero.
  static std::uint64_t WordOf(const std::string& id, std::size_t word) {
    if (id.size() < (word + 1) * sizeof(word)) return 0;
    std::uint64_t value = 0;
    std::memcpy(&value, &id[word * sizeof(word)], sizeof(value));
    return BigEndian(value);
  }
  static void AppendWord(std::uint64_t word, std::string& id) {
    const auto bytes = std::bit_cast<std::array<char, sizeof(word)>>(BigEndian(word));
    id.append(bytes.data(), bytes.size());
  }
  static std::uint64_t BigEndian(std::uint64_t word) {
    return std::endian::native == std::endian::big ? word : __builtin_bswap64(word);
  }

  void Decode(const tracing::Batch& batch, const Moment& moment) {
    if (const std::size_t count = decoded_.Cut(batch); count != batch.spans().size())
      return TellUnreadable(batch, count, moment);
    for (const tracing::SpanSummary& span : batch.spans()) meant_->Prefetch(core::FingerprintOf(span.id.value));
    for (std::size_t i = 0; i < batch.spans().size(); ++i) {
      const tracing::SpanSummary& counted = batch.spans()[i];
      const std::optional<PlacedSpan> found = decoded_.SpanAt(i);
      if (!found) return TellUnreadable(batch, i, moment);
      DecodedExport::Envelope& envelope = decoded_.EnvelopeAt(i);
      comparison_.field = {};
      if (!CompareWithMeant(counted, *found, envelope)) CompareFingerprints(counted, *found, envelope);
      const otlp::Span& span = *found->span;
      const facts::WireContext context{{WordOf(span.trace_id(), 0), WordOf(span.trace_id(), 1)},
                                       WordOf(span.parent_span_id(), 0),
                                       0,
                                       span.trace_state()};
      moment.Tell(facts::SpanDecoded{counted.content, WordOf(span.span_id(), 0), context, comparison_.field,
                                     comparison_.meant, comparison_.found});
    }
  }

  static void TellUnreadable(const tracing::Batch& batch, std::size_t readable, const Moment& moment) {
    const tracing::SpanSummary last = batch.spans().empty() ? tracing::SpanSummary{} : batch.spans().back();
    moment.Tell(facts::SpanDecoded{last.content,
                                   0,
                                   {},
                                   "export's number of readable spans",
                                   std::to_string(batch.spans().size()),
                                   std::to_string(readable)});
  }

  // False if no service remembers the span.
  bool CompareWithMeant(const tracing::SpanSummary& counted, const PlacedSpan& found,
                        DecodedExport::Envelope& envelope) {
    const MeantSpan* const meant = meant_->Find(core::FingerprintOf(counted.id.value));
    if (meant == nullptr) return false;
    bool is_known = false;
    // The span must equal every report with its fingerprint. Reports differ, so two with one fingerprint fail here: a
    // store would keep only one of them.
    for (std::uint32_t report = 0; report < meant->reports; ++report) {
      if (meant->contents.at(report) != counted.content.high) continue;
      is_known = true;
      comparison_.OfSpans(Build(counted.id.value, *meant, report), *found.span);
    }
    const otlp::ResourceSpans& own = services_[meant->service].envelope;
    if (!is_known || envelope.equals == &own) return is_known;
    comparison_.OfEnvelopes({&own, &own.scope_spans(0), nullptr}, found);
    if (comparison_.field.empty()) envelope.equals = &own;
    return true;
  }

  const otlp::Span& Build(std::uint64_t id, const MeantSpan& meant, std::uint32_t report) {
    const std::uint32_t at_end = traffic_->generated.early_reports ? 1 : 0;
    built_.Clear();
    AppendWord(meant.trace.high, *built_.mutable_trace_id());
    AppendWord(meant.trace.low, *built_.mutable_trace_id());
    AppendWord(id, *built_.mutable_span_id());
    if (meant.parent != 0) AppendWord(meant.parent, *built_.mutable_parent_span_id());
    built_.set_trace_state(meant.state);
    built_.set_name(services_[meant.service].operation);
    built_.set_kind(report > at_end ? otlp::Span::SPAN_KIND_CLIENT : otlp::Span::SPAN_KIND_SERVER);
    built_.set_start_time_unix_nano(meant.start);
    if (report >= at_end) built_.set_end_time_unix_nano(meant.end);
    tracing::AddSpanDetails(meant.details, meant.failed && report >= at_end, built_);
    return built_;
  }

  void CompareFingerprints(const tracing::SpanSummary& counted, const PlacedSpan& found,
                           const DecodedExport::Envelope& envelope) {
    const core::Fingerprint content = tracing::ContentOf(*found.span, envelope.surroundings);
    if (content == counted.content) return;
    for (const auto& [at, batch] : traffic_->recorded) {
      const auto same = std::ranges::find(batch.spans(), counted.content, &tracing::SpanSummary::content);
      if (same == batch.spans().end()) continue;
      DecodedExport original;
      original.Cut(batch);
      const std::optional<PlacedSpan> meant = original.SpanAt(static_cast<std::size_t>(same - batch.spans().begin()));
      if (!meant) continue;
      comparison_.OfSpans(*meant->span, *found.span);
      comparison_.OfEnvelopes(*meant, found);
    }
    comparison_.Compare("fingerprint", core::ToHex(counted.content), core::ToHex(content));
  }

  const collector::Traffic* traffic_;
  MeantSpans* meant_;
  std::vector<Service> services_;
  core::FingerprintMap<core::None> recorded_;
  invariants::RecentMap<core::None> judged_;  // so that a retry is not decoded again

  DecodedExport decoded_;
  otlp::Span built_;
  SpanComparison comparison_;
};

}  // namespace tools::witness
