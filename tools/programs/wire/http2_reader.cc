#include "tools/programs/wire/http2_reader.h"

#include <algorithm>
#include <utility>

#include "protocols/core/check.h"

namespace tools::programs::wire {
namespace {

enum FrameType : std::uint8_t { kData = 0, kHeaders = 1, kResetStream = 3, kPushPromise = 5, kContinuation = 9 };
enum FrameFlag : std::uint8_t { kEndStream = 1, kEndHeaders = 4, kPadded = 8, kPriority = 0x20 };
constexpr std::size_t kFrameHead = 9, kPriorityBytes = 5, kPromiseBytes = 4;
constexpr std::uint32_t kStreamBits = 0x7FFF'FFFF;

std::uint32_t BigEndian(std::string_view bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

// Removes the padding, and the fields that precede a frame's data. False: it is too short for them.
bool Strip(std::uint8_t type, std::uint8_t flags, std::string_view& payload) {
  const bool is_padded = (flags & kPadded) != 0 && type != kContinuation;
  std::size_t front = is_padded ? 1 : 0;
  const std::size_t back = BigEndian(payload.substr(0, front));
  if (type == kHeaders && (flags & kPriority) != 0) front += kPriorityBytes;
  if (type == kPushPromise) front += kPromiseBytes;
  if (front + back > payload.size()) return false;
  payload = payload.substr(front, payload.size() - front - back);
  return true;
}

}  // namespace

std::unique_ptr<Http2Reader> Http2Reader::AfterUpgrade(std::uint64_t last_exchange) {
  auto reader = std::make_unique<Http2Reader>();
  reader->first_exchange_ = last_exchange;
  reader->streams_[reader->last_stream_ = 1].is_reported = true;
  return reader;
}

bool Http2Reader::Read(Side sender, std::string& input, Sightings& seen) {
  std::string_view rest = input;
  while (rest.size() >= kFrameHead && rest.size() >= kFrameHead + BigEndian(rest.substr(0, 3))) {
    const Frame frame{static_cast<std::uint8_t>(rest[3]), static_cast<std::uint8_t>(rest[4]),
                      BigEndian(rest.substr(5, 4)) & kStreamBits,
                      rest.substr(kFrameHead, BigEndian(rest.substr(0, 3)))};
    rest.remove_prefix(kFrameHead + frame.payload.size());
    if (!OnFrame(sender, frame, seen)) return false;
  }
  input.erase(0, input.size() - rest.size());
  return true;
}

bool Http2Reader::OnFrame(Side sender, Frame frame, Sightings& seen) {
  if (const auto stream = streams_.find(frame.stream); frame.type == kResetStream && stream != streams_.end())
    End(stream, Sighting::Kind::kReset, seen);
  const bool has_fields = frame.type == kHeaders || frame.type == kPushPromise || frame.type == kContinuation;
  if (!has_fields && frame.type != kData) return true;
  if (!Strip(frame.type, frame.flags, frame.payload)) return false;
  if (has_fields) return OnFields(sender, frame, seen);
  OnData(sender, frame, seen);
  return true;
}

// The block of a stream that has ended is decoded too, since it changes the table of later ones (§4.3).
bool Http2Reader::OnFields(Side sender, const Frame& frame, Sightings& seen) {
  auto& [decoder, block, opening] = directions_[static_cast<std::size_t>(sender)];
  if (frame.type != kContinuation) opening = {frame.type, frame.flags, frame.stream, {}};
  block += frame.payload;
  if (block.size() > http::Reader::kMaxHead) return false;
  if ((frame.flags & kEndHeaders) == 0) return true;

  if (sender == Side::kClient && opening.stream > last_stream_) streams_.try_emplace(last_stream_ = opening.stream);
  const auto stream = opening.type == kHeaders ? streams_.find(opening.stream) : streams_.end();
  http::Message fields;
  if (!decoder.Decode(std::exchange(block, {}), fields) || streams_.size() > kMostOpenExchanges) return false;
  if (stream == streams_.end()) return true;
  http::Message& message = sender == Side::kClient ? stream->second.request : stream->second.answer;
  const bool ends = (opening.flags & kEndStream) != 0;
  if (message.method.empty() && message.status < http::kOk) {
    fields.body = std::move(message.body);
    message = std::move(fields);
    if (sender == Side::kClient && !ends && !stream->second.is_reported)
      seen.push_back(HeaderOf(ExchangeOf(stream), message));
  } else if (ends) {
    message.fields.merge(fields.fields);
  }
  if (sender == Side::kServer || ends) ReportRequest(stream, seen);
  if (sender == Side::kServer && ends) End(stream, Sighting::Kind::kAnswer, seen);
  return true;
}

void Http2Reader::OnData(Side sender, const Frame& frame, Sightings& seen) {
  const auto stream = streams_.find(frame.stream);
  if (stream == streams_.end() || (sender == Side::kClient && stream->second.is_reported)) return;
  http::Message& message = sender == Side::kClient ? stream->second.request : stream->second.answer;
  const std::size_t room = (sender == Side::kClient ? kLongestRequest : kLongestAnswer) - message.body.size();
  message.body += frame.payload.substr(0, room);
  message.is_cut = message.is_cut || frame.payload.size() > room;
  body_bytes_ += std::min(frame.payload.size(), room);
  if ((frame.flags & kEndStream) == 0) return;
  sender == Side::kClient ? ReportRequest(stream, seen) : End(stream, Sighting::Kind::kAnswer, seen);
}

void Http2Reader::ReportRequest(Streams::iterator stream, Sightings& seen) {
  if (std::exchange(stream->second.is_reported, true)) return;
  CHECK(body_bytes_ >= stream->second.request.body.size());
  body_bytes_ -= stream->second.request.body.size();
  seen.push_back({Sighting::Kind::kRequest, ExchangeOf(stream), std::exchange(stream->second.request, {})});
}

void Http2Reader::End(Streams::iterator stream, Sighting::Kind kind, Sightings& seen) {
  ReportRequest(stream, seen);
  CHECK(body_bytes_ >= stream->second.answer.body.size());
  body_bytes_ -= stream->second.answer.body.size();
  seen.push_back({kind, ExchangeOf(stream), std::move(stream->second.answer)});
  streams_.erase(stream);
}

void Http2Reader::Flush(Sightings& seen) {
  for (auto stream = streams_.begin(); stream != streams_.end(); ++stream) ReportRequest(stream, seen);
}

}  // namespace tools::programs::wire
