#include "tools/programs/wire/http2.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <array>
#include <map>

#include "absl/strings/numbers.h"
#include "protocols/core/check.h"
#include "sim/programs/hardware.h"

namespace tools::programs::http2 {

bool IsServerPreface(std::string_view bytes) {
  constexpr std::string_view kSettingsOfStreamZero("\4\0\0\0\0\0", 6);
  constexpr std::size_t kLengthBytes = 3;
  return bytes.size() > kLengthBytes && bytes.front() == '\0' &&
         bytes.substr(kLengthBytes).starts_with(kSettingsOfStreamZero);
}

namespace {

constexpr std::uint32_t kMostStreams = 128;
constexpr std::int32_t kWindow = 1 << 24;       // so that flow control holds no export back
constexpr std::size_t kLargestTable = 1 << 20;  // that the peers may have agreed on
constexpr std::size_t kBytesOfField = 32;       // besides its name and value (RFC 9113 §6.5.2)

std::string_view TextOf(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// False: the fields so far have more than the limit.
bool AddField(std::string_view name, std::string_view value, std::size_t& bytes, http::Message& to) {
  bytes += name.size() + value.size() + kBytesOfField;
  if (bytes > http::Reader::kMaxHead) return false;
  if (name == ":status") return absl::SimpleAtoi(std::string(value), &to.status);
  std::string& field = name == ":method" ? to.method : name == ":path" ? to.target : to.fields[std::string(name)];
  field.append(field.empty() ? "" : ",").append(value);
  return true;
}

// They point into `fields`, which nghttp2 copies.
std::vector<nghttp2_nv> PairsOf(Fields& fields) {
  std::vector<nghttp2_nv> pairs;
  pairs.reserve(fields.size());
  for (auto& [name, value] : fields) {
    pairs.push_back({reinterpret_cast<std::uint8_t*>(name.data()), reinterpret_cast<std::uint8_t*>(value.data()),
                     name.size(), value.size(), NGHTTP2_NV_FLAG_NONE});
  }
  return pairs;
}

}  // namespace

struct Session::State {
  struct Stream {
    http::Message incoming{};
    std::size_t field_bytes = 0;
    bool is_whole = false;
    Outgoing outgoing{};
    std::size_t sent = 0;  // of its body
  };

  static State& Of(void* state) { return *static_cast<State*>(state); }

  static int OnField(nghttp2_session* /*session*/, const nghttp2_frame* frame, const std::uint8_t* name,
                     std::size_t name_size, const std::uint8_t* value, std::size_t value_size, std::uint8_t /*flags*/,
                     void* state) {
    Stream& stream = Of(state).streams[frame->hd.stream_id];
    const bool fits = AddField(TextOf(name, name_size), TextOf(value, value_size), stream.field_bytes, stream.incoming);
    return fits ? 0 : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
  }
  static int OnData(nghttp2_session* /*session*/, std::uint8_t /*flags*/, std::int32_t id, const std::uint8_t* data,
                    std::size_t size, void* state) {
    http::Message& message = Of(state).streams[id].incoming;
    const std::size_t room = Of(state).max_body - message.body.size();
    message.body += TextOf(data, std::min(size, room));
    message.is_cut = message.is_cut || size > room;
    return 0;
  }
  static int OnFrame(nghttp2_session* /*session*/, const nghttp2_frame* frame, void* state) {
    const bool is_of_message = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    if (!is_of_message || (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return 0;
    Stream& stream = Of(state).streams[frame->hd.stream_id];
    stream.is_whole = true;
    Of(state).arrived.push_back({frame->hd.stream_id, std::move(stream.incoming)});
    return 0;
  }
  static int OnClose(nghttp2_session* /*session*/, std::int32_t id, std::uint32_t /*error*/, void* state) {
    if (!Of(state).streams[id].is_whole) Of(state).arrived.push_back({id, {}, true});
    Of(state).streams.erase(id);
    return 0;
  }
  static ssize_t ProvideBody(nghttp2_session* session, std::int32_t id, std::uint8_t* buffer, std::size_t room,
                             std::uint32_t* flags, nghttp2_data_source* /*source*/, void* state) {
    Stream& stream = Of(state).streams[id];
    const std::size_t size = stream.outgoing.body.copy(reinterpret_cast<char*>(buffer), room, stream.sent);
    stream.sent += size;
    if (stream.sent == stream.outgoing.body.size()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (stream.sent == stream.outgoing.body.size() && !stream.outgoing.trailers.empty()) {
      *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
      const std::vector<nghttp2_nv> trailers = PairsOf(stream.outgoing.trailers);
      nghttp2_submit_trailer(session, id, trailers.data(), trailers.size());
    }
    return static_cast<ssize_t>(size);
  }

  static constexpr nghttp2_data_provider kBody{{}, ProvideBody};

  std::size_t max_body = 0;
  nghttp2_session* session = nullptr;
  std::map<std::int32_t, Stream> streams{};
  std::vector<Incoming> arrived{};
  bool has_failed = false;
};

Session::Session(Role role, std::size_t max_body) : state_(std::make_unique<State>()) {
  state_->max_body = max_body;
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* options = nullptr;
  CHECK(nghttp2_session_callbacks_new(&callbacks) == 0);
  CHECK(nghttp2_option_new(&options) == 0);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, State::OnField);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, State::OnData);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, State::OnFrame);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, State::OnClose);
  // This limit refills by the real clock, so it must never be reached.
  nghttp2_option_set_stream_reset_rate_limit(options, UINT32_MAX, 0);
  const auto make = role == Role::kServer ? nghttp2_session_server_new2 : nghttp2_session_client_new2;
  CHECK(make(&state_->session, callbacks, state_.get(), options) == 0);
  nghttp2_option_del(options);
  nghttp2_session_callbacks_del(callbacks);
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kMostStreams}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindow}}};
  nghttp2_submit_settings(state_->session, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(state_->session, NGHTTP2_FLAG_NONE, 0, kWindow);
}

Session::~Session() { nghttp2_session_del(state_->session); }

std::vector<Incoming> Session::Read(std::string_view bytes) {
  const auto* const data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (!bytes.empty() && !state_->has_failed)
    state_->has_failed = nghttp2_session_mem_recv(state_->session, data, bytes.size()) < 0;
  return std::exchange(state_->arrived, {});
}

void Session::Ask(Outgoing request) {
  const std::vector<nghttp2_nv> fields = PairsOf(request.fields);
  const std::int32_t stream =
      nghttp2_submit_request(state_->session, nullptr, fields.data(), fields.size(), &State::kBody, nullptr);
  state_->has_failed = state_->has_failed || stream < 0;
  if (stream > 0) state_->streams[stream].outgoing = std::move(request);
}

void Session::Answer(std::int32_t stream, Outgoing response) {
  const auto open = state_->streams.find(stream);
  if (open == state_->streams.end()) return;  // the client has reset it
  const std::vector<nghttp2_nv> fields = PairsOf(response.fields);
  const bool has_more = !response.body.empty() || !response.trailers.empty();
  nghttp2_submit_response(state_->session, stream, fields.data(), fields.size(), has_more ? &State::kBody : nullptr);
  open->second.outgoing = std::move(response);
}

std::string Session::TakeOutput() {
  std::string output;
  while (!state_->has_failed) {
    const std::uint8_t* data = nullptr;
    const ssize_t size = nghttp2_session_mem_send(state_->session, &data);
    state_->has_failed = size < 0;
    if (size <= 0) break;
    output += TextOf(data, static_cast<std::size_t>(size));
  }
  return output;
}

bool Session::has_ended() const {
  return state_->has_failed ||
         (nghttp2_session_want_read(state_->session) == 0 && nghttp2_session_want_write(state_->session) == 0);
}

struct HeaderDecoder::State {
  nghttp2_hd_inflater* inflater = nullptr;
};

HeaderDecoder::HeaderDecoder() : state_(std::make_unique<State>()) {
  CHECK(nghttp2_hd_inflate_new(&state_->inflater) == 0);
  nghttp2_hd_inflate_change_table_size(state_->inflater, kLargestTable);
}

HeaderDecoder::~HeaderDecoder() { nghttp2_hd_inflate_del(state_->inflater); }

bool HeaderDecoder::Decode(std::string_view block, http::Message& into) {
  for (std::size_t bytes = 0;;) {
    nghttp2_nv field{};
    int flags = 0;
    const ssize_t used = nghttp2_hd_inflate_hd2(state_->inflater, &field, &flags,
                                                reinterpret_cast<const std::uint8_t*>(block.data()), block.size(), 1);
    if (used < 0) return false;
    block.remove_prefix(static_cast<std::size_t>(used));
    const bool has_field = (flags & NGHTTP2_HD_INFLATE_EMIT) != 0;
    if (has_field && !AddField(TextOf(field.name, field.namelen), TextOf(field.value, field.valuelen), bytes, into))
      return false;
    if ((flags & NGHTTP2_HD_INFLATE_FINAL) != 0) return nghttp2_hd_inflate_end_headers(state_->inflater) == 0;
    if (!has_field && block.empty()) return false;
  }
}

}  // namespace tools::programs::http2
