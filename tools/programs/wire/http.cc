#include "tools/programs/wire/http.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/ascii.h"

namespace tools::programs::http {
namespace {

std::string_view Trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

// Also consumes the separator.
std::string_view TakeUntil(char separator, std::string_view& text) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(first.size() + 1, text.size()));
  return first;
}

std::string Lower(std::string_view text) { return absl::AsciiStrToLower(std::string(text)); }

std::optional<std::size_t> NumberIn(std::string_view digits, int base) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
  return error == std::errc{} && end == digits.data() + digits.size() ? std::optional(number) : std::nullopt;
}

std::string Compose(std::string start, std::string_view fields, std::string_view body) {
  start.append("\r\n").append(fields).append("Content-Length: ").append(std::to_string(body.size()));
  start.append("\r\n\r\n").append(body);
  return start;
}

}  // namespace

std::string_view Message::Field(const std::string& name) const {
  const auto found = fields.find(name);
  return found == fields.end() ? std::string_view() : found->second;
}

bool Message::Lists(const std::string& name, std::string_view token) const {
  for (std::string_view list = Field(name); !list.empty();) {
    if (Lower(Trimmed(TakeUntil(',', list))) == token) return true;
  }
  return false;
}

std::optional<Message> Reader::Read(std::string& input) {
  std::string_view rest = input;
  while (!error_ && part_ != Part::kDone) {
    const bool in_body = part_ == Part::kBody || part_ == Part::kChunk || part_ == Part::kUntilEnd;
    if (!(in_body ? TakeBytes(rest) : TakeLine(rest))) break;
  }
  input.erase(0, input.size() - rest.size());
  if (error_ || part_ != Part::kDone) return std::nullopt;
  return Finish();
}

std::optional<Message> Reader::End() {
  if (error_ || part_ != Part::kUntilEnd) return std::nullopt;
  message_.closes = true;
  return Finish();
}

bool Reader::TakeExpectation() { return std::exchange(expects_, false); }

bool Reader::TakeBytes(std::string_view& input) {
  const std::string_view bytes = input.substr(0, left_);
  const std::size_t room = max_body_ - message_.body.size();
  message_.body += bytes.substr(0, room);
  message_.is_cut = message_.is_cut || bytes.size() > room;
  input.remove_prefix(bytes.size());
  left_ -= bytes.size();
  line_bytes_ = 0;
  if (left_ > 0) return false;
  if (part_ == Part::kUntilEnd) Fail(kContentTooLarge, "the body is too large");
  part_ = part_ == Part::kChunk ? Part::kChunkEnd : Part::kDone;
  return true;
}

bool Reader::TakeLine(std::string_view& input) {
  std::string_view line = input.substr(0, input.find('\n'));
  // HTTP/2 frames and TLS records show this at once, and may never end a line.
  if (line.find('\0') != std::string_view::npos) Fail(kBadRequest, "the message is not HTTP/1");
  if (line_bytes_ + line.size() > kMaxHead) Fail(kHeadTooLarge, "the header is too large");
  if (error_ || line.size() == input.size()) return false;
  input.remove_prefix(line.size() + 1);
  line_bytes_ += line.size() + 1;
  if (line.ends_with('\r')) line.remove_suffix(1);
  OnLine(line);
  return true;
}

void Reader::OnLine(std::string_view line) {
  switch (part_) {
    case Part::kStart:
      if (!line.empty()) OnStartLine(line);  // §2.2
      break;
    case Part::kFields:
      line.empty() ? BeginBody() : OnField(line);
      break;
    case Part::kChunkSize:
      ExpectBytes(Trimmed(TakeUntil(';', line)), 16, Part::kChunk);
      if (left_ == 0) part_ = Part::kTrailer;
      break;
    case Part::kChunkEnd:
      if (!line.empty()) Fail(kBadRequest, "a chunk is longer than its size");
      part_ = Part::kChunkSize;
      break;
    default:
      if (line.empty()) part_ = Part::kDone;
  }
}

void Reader::OnStartLine(std::string_view line) {
  const std::string_view first = TakeUntil(' ', line);
  const std::string_view second = TakeUntil(' ', line);
  const std::string_view version = kind_ == Of::kRequests ? line : first;
  if (version != "HTTP/1.1" && version != "HTTP/1.0") return Fail(kBadRequest, "the message is not HTTP/1");
  message_.closes = version == "HTTP/1.0";
  part_ = Part::kFields;
  is_http_ = true;
  if (kind_ == Of::kRequests) {
    message_.method = first;
    message_.target = second;
    return;
  }
  const std::optional<std::size_t> status = NumberIn(second, 10);
  if (!status || second.size() != 3) return Fail(kBadRequest, "the status code is malformed");
  message_.status = static_cast<int>(*status);
}

void Reader::OnField(std::string_view line) {
  const std::size_t colon = line.find(':');
  if (colon == 0 || colon >= line.find_first_of(" \t"))
    return Fail(kBadRequest, "a header field is malformed");  // §5.1
  std::string& value = message_.fields[Lower(line.substr(0, colon))];
  value.append(value.empty() ? "" : ",").append(Trimmed(line.substr(colon + 1)));
}

// §6.3, in its order.
void Reader::BeginBody() {
  message_.closes |= message_.Lists("connection", "close");
  expects_ = message_.Lists("expect", "100-continue");
  const bool has_length = message_.fields.contains("content-length");
  part_ = Part::kDone;
  if (message_.status == kSwitchingProtocols || message_.status == kNoContent || message_.status == kNotModified)
    return void(is_bodiless_ = false);
  if (kind_ == Of::kResponses && message_.status < kOk) {
    Finish();
  } else if (std::exchange(is_bodiless_, false)) {
    return;
  } else if (const std::string_view coding = message_.Field("transfer-encoding"); !coding.empty()) {
    if (Lower(coding) != "chunked") Fail(kNotImplemented, "the transfer coding is not chunked");
    message_.closes |= has_length;  // §6.1
    part_ = Part::kChunkSize;
  } else if (has_length) {
    ExpectBytes(message_.Field("content-length"), 10, Part::kBody);
  } else if (kind_ == Of::kResponses) {
    part_ = Part::kUntilEnd;
    left_ = excess_ == Excess::kIsCut ? SIZE_MAX : max_body_ + 1;
  }
}

void Reader::ExpectBytes(std::string_view count, int base, Part part) {
  const std::optional<std::size_t> size = NumberIn(count, base);
  if (!size) return Fail(kBadRequest, "a length is malformed");
  if (excess_ == Excess::kFails && *size > max_body_ - message_.body.size())
    return Fail(kContentTooLarge, "the body is too large");
  left_ = *size;
  part_ = part;
}

Message Reader::Finish() {
  part_ = Part::kStart;
  line_bytes_ = 0;
  expects_ = false;
  return std::exchange(message_, {});
}

void Reader::Fail(Status status, std::string_view text) { error_ = Error{status, std::string(text)}; }

std::string Request(std::string_view method, std::string_view target, std::string_view fields, std::string_view body) {
  return Compose(std::string(method) + " " + std::string(target) + " HTTP/1.1", fields, body);
}

std::string Post(std::string_view target, std::string_view fields, std::string_view body) {
  return Request("POST", target, fields, body);
}

std::string Response(Status status, std::string_view fields, std::string_view body) {
  return Compose("HTTP/1.1 " + std::to_string(status) + (status == kOk ? " OK" : " Error"), fields, body);
}

}  // namespace tools::programs::http
