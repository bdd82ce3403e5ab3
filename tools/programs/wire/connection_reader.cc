#include "tools/programs/wire/connection_reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs::wire {

void ConnectionReader::Read(Side sender, std::string_view bytes, Sightings& seen) {
  if (protocol_ == Protocol::kTls || protocol_ == Protocol::kUnreadable) return;
  InputOf(sender) += bytes;
  if (protocol_ == Protocol::kUnknown) Recognise();
  if (http1_ && !(ReadRequests(seen) && ReadAnswers(seen))) GiveUp();
  if (http2_ && !ReadHttp2(seen)) GiveUp();
}

// A server of HTTP/2 may speak first, but only a little.
void ConnectionReader::Recognise() {
  std::string& first = InputOf(Side::kClient);
  if (first.starts_with(http2::kPreface)) {
    began_as_http_ = awaits_preface_ = true;
    protocol_ = Protocol::kHttp2;
    http2_ = std::make_unique<Http2Reader>();
  } else if (http2::kPreface.starts_with(first)) {
    if (InputOf(Side::kServer).size() > http::Reader::kMaxHead) GiveUp();
  } else if (absl::ascii_isupper(first.front())) {
    protocol_ = Protocol::kHttp1;
    http1_ = std::make_unique<Http1>();
  } else {
    GiveUp(otlp::IsTls(first) ? Protocol::kTls : Protocol::kUnreadable);
  }
}

bool ConnectionReader::ReadHttp2(Sightings& seen) {
  std::string& of_client = InputOf(Side::kClient);
  if (awaits_preface_ && of_client.starts_with(http2::kPreface)) {
    of_client.erase(0, http2::kPreface.size());
    awaits_preface_ = false;
  }
  const bool is_readable =
      awaits_preface_ ? http2::kPreface.starts_with(of_client) : http2_->Read(Side::kClient, of_client, seen);
  return is_readable && http2_->Read(Side::kServer, InputOf(Side::kServer), seen);
}

bool ConnectionReader::ReadRequests(Sightings& seen) {
  while (std::optional<http::Message> request = http1_->requests.Read(InputOf(Side::kClient))) {
    http1_->is_header_reported = false;
    if (!std::exchange(http1_->is_reported, false)) ReportRequest(*std::move(request), seen);
  }
  if (const http::Message* const request = http1_->requests.unfinished();
      request != nullptr && !std::exchange(http1_->is_header_reported, true))
    seen.push_back(HeaderOf(http1_->asked, *request));
  began_as_http_ = http1_->requests.is_http();
  return !http1_->requests.error() && http1_->unanswered.size() <= kMostOpenExchanges;
}

// Answers come in the order of their requests (RFC 9112 §9.2).
bool ConnectionReader::ReadAnswers(Sightings& seen) {
  while (!InputOf(Side::kServer).empty()) {
    if (!http1_->unanswered.empty() && http1_->unanswered.front()) http1_->answers.ExpectNoBody();
    std::optional<http::Message> answer = http1_->answers.Read(InputOf(Side::kServer));
    if (!answer) break;
    if (answer->status == http::kSwitchingProtocols) return SwitchProtocol(*answer);
    ReportAnswer(*std::move(answer), seen);
  }
  return !http1_->answers.error();
}

// RFC 9110 §7.8. The request that asked for HTTP/2 gets its answer there. Any other protocol is unreadable.
bool ConnectionReader::SwitchProtocol(const http::Message& answer) {
  if (!answer.Lists("upgrade", "h2c") || http1_->unanswered.size() != 1 || http1_->requests.unfinished() != nullptr)
    return false;
  http2_ = Http2Reader::AfterUpgrade(http1_->asked - 1);
  http1_.reset();
  protocol_ = Protocol::kHttp2;
  awaits_preface_ = true;
  return true;
}

void ConnectionReader::ReportRequest(http::Message request, Sightings& seen) {
  http1_->unanswered.push_back(request.method == "HEAD");
  seen.push_back({Sighting::Kind::kRequest, http1_->asked++, std::move(request)});
}

void ConnectionReader::ReportUnfinishedRequest(Sightings& seen) {
  const http::Message* const request = http1_->requests.unfinished();
  if (request == nullptr || std::exchange(http1_->is_reported, true)) return;
  http::Message cut = *request;
  cut.is_cut = true;
  ReportRequest(std::move(cut), seen);
}

// A server may answer before it has read the body, or complain of an idle connection.
void ConnectionReader::ReportAnswer(http::Message answer, Sightings& seen) {
  if (http1_->unanswered.empty()) ReportUnfinishedRequest(seen);
  if (http1_->unanswered.empty()) return;
  seen.push_back({Sighting::Kind::kAnswer, http1_->asked - http1_->unanswered.size(), std::move(answer)});
  http1_->unanswered.pop_front();
}

void ConnectionReader::End(Side sender, Sightings& seen) {
  if (http2_ && sender == Side::kClient) http2_->Flush(seen);
  if (http1_ && sender == Side::kClient) ReportUnfinishedRequest(seen);
  if (http1_ && sender == Side::kServer && http1_->answers.unfinished() != nullptr)
    ReportAnswer(*http1_->answers.unfinished(), seen);
}

void ConnectionReader::GiveUp(Protocol protocol) {
  protocol_ = protocol;
  for (std::string& input : inputs_) std::string().swap(input);
  http1_.reset();
  http2_.reset();
}

std::size_t ConnectionReader::buffered() const {
  std::size_t bytes = inputs_[0].size() + inputs_[1].size() + (http2_ ? http2_->buffered() : 0);
  if (http1_ && http1_->requests.unfinished() != nullptr) bytes += http1_->requests.unfinished()->body.size();
  return bytes;
}

}  // namespace tools::programs::wire
