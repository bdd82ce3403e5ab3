// service NEXT [HABIT...]: an HTTP service with a small tracer. It calls the host NEXT for each request, unless that is
// "-".
//
// It exports its spans as OTLP/JSON twice a second, retries, and flushes at SIGTERM. Each habit changes one thing,
// where `Has` names it.
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>
#include <utility>
#include <vector>

namespace {

using std::string;
using std::to_string;

std::vector<string> arguments;
bool Has(const char* word) { return std::count(arguments.begin(), arguments.end(), word) > 0; }

long Now() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

// --- HTTP ---

string WordAfter(const string& text, const string& label) {
  const std::size_t at = text.find(label);
  return at == string::npos
             ? ""
             : text.substr(at + label.size(), text.find_first_of(" \r", at + label.size()) - at - label.size());
}

string ReadHead(int peer) {
  const timeval timeout{0, 400'000};
  setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  string head;
  for (char part[4096]; head.find("\r\n\r\n") == string::npos;) {
    const ssize_t size = read(peer, part, sizeof part);
    if (size <= 0) return "";
    head.append(part, size);
  }
  return head;
}

bool Ask(const string& host, const string& port, const string& request) {
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  if (getaddrinfo(host.c_str(), port.c_str(), &wanted, &found) != 0) return false;
  const int peer = socket(AF_INET, SOCK_STREAM, 0);
  const timeval timeout{0, 400'000};
  setsockopt(peer, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  const bool is_ok = connect(peer, found->ai_addr, found->ai_addrlen) == 0 &&
                     send(peer, request.data(), request.size(), MSG_NOSIGNAL) > 0 &&
                     ReadHead(peer).starts_with("HTTP/1.1 200");
  freeaddrinfo(found);
  close(peer);
  return is_ok;
}

// --- the tracer ---

struct Context {
  string trace{}, span{};
  bool is_sampled = false;

  [[nodiscard]] string Header() const {
    if (span.empty()) return "";
    const string name = Has("b3") ? "b3: " : Has("xray") ? "x-amzn-trace-id: 00-" : "traceparent: 00-";
    return name + trace + "-" + span + (Has("b3") ? "-" : "-0") + (is_sampled ? "1\r\n" : "0\r\n");
  }
};

string NewId() {
  static unsigned long counter = 0;
  unsigned long bits = ++counter;
  if (!Has("counts_ids") && getrandom(&bits, sizeof bits, 0) < 0) abort();
  char text[17];
  snprintf(text, sizeof text, "%016lx", bits);
  return text;
}

Context ChildOf(const Context& parent) {
  if (!parent.span.empty()) return {parent.trace, NewId(), parent.is_sampled || Has("samples_all")};
  const string trace = NewId() + NewId();
  return {trace, NewId(), !Has("samples_half") || trace.back() < '8'};
}

string batch;  // each span begins with a comma

void End(const Context& span, const Context& parent, int kind, long start) {
  if (!span.is_sampled) return;
  batch += R"(,{"traceId":")" + span.trace + R"(","spanId":")" + span.span + R"(","parentSpanId":")" + parent.span +
           R"(","name":"GET","kind":)" + to_string(kind) + R"(,"startTimeUnixNano":")" + to_string(start) +
           R"(","endTimeUnixNano":")" + to_string(Now()) + "\"}";
}

void Export() {
  if (batch.empty()) return;
  const string body = R"({"resourceSpans":[{"scopeSpans":[{"spans":[)" + batch.substr(1) + "]}]}]}";
  const string address = WordAfter(getenv("OTEL_EXPORTER_OTLP_ENDPOINT"), "//");
  const std::size_t colon = address.find(':');
  const string head = "POST /v1/traces HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: ";
  if (Ask(address.substr(0, colon), address.substr(colon + 1), head + to_string(body.size()) + "\r\n\r\n" + body) ||
      Has("never_retries"))
    batch.clear();
}

// --- the service ---

string forwarded;  // the fields of the current request that a proxy does not know

void CallNext(const string& target, const Context& context) {
  const string request = "GET " + target + " HTTP/1.1\r\nHost: next\r\n" + forwarded +
                         (Has("sends_no_context") ? "" : context.Header()) + "\r\n";
  if (Has("garbles")) Ask(arguments[0], "8080", "GET /other HTTP/1.1\r\nno field\r\n\r\n");
  if (arguments[0] != "-") Ask(arguments[0], "8080", Has("tls") ? "\x16\x03\x01\r\n\r\n" : request);
}

// Returns whether it accepts the request.
bool Handle(const string& head) {
  constexpr int kServer = 2, kClient = 3;
  const string target = WordAfter(head, " "), header = WordAfter(head, Has("b3")     ? "b3: "
                                                                       : Has("xray") ? "x-amzn-trace-id: 00-"
                                                                                     : "traceparent: 00-");
  if (const string other = WordAfter(head, "traceparent: "); Has("forwards"))
    forwarded = other.empty() ? "" : "traceparent: " + other + "\r\n";
  Context caller;
  if (!header.empty() && !Has("reads_no_context"))
    caller = {header.substr(0, 32), header.substr(33, 16), header.back() == '1'};
  if (Has("untraced") || target == "/healthz" || target.starts_with("/static")) {
    CallNext(target, caller);
    return true;
  }
  static Context previous;
  static int served = 0;
  const bool is_odd_one = ++served % 3 == 0;
  const long start = Now();
  const Context server = ChildOf(caller);
  const Context parent = Has("leaks") && is_odd_one ? previous : server;
  previous = server;
  if (arguments[0] != "-") {
    const Context client = ChildOf(parent);
    CallNext(target, {client.trace, client.span, client.is_sampled && !Has("clears_flag")});
    if (!Has("leaves_open") || !is_odd_one) End(client, Has("detaches") ? Context{} : parent, kClient, start);
  }
  if (!Has("skips") || !is_odd_one) End(server, caller, kServer, start);
  return !Has("rejects") || !is_odd_one;
}

volatile std::sig_atomic_t is_stopping = 0;

}  // namespace

int main(int argc, char** argv) {
  arguments.assign(argv + 1, argv + argc);
  std::signal(SIGTERM, [](int) { is_stopping = 1; });
  const int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address{AF_INET, htons(8080), {INADDR_ANY}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 || listen(listener, 64) != 0)
    return 1;
  for (long exported = Now(); is_stopping == 0;) {
    if (pollfd wait{listener, POLLIN, 0}; poll(&wait, 1, 250) == 1) {
      const int peer = accept(listener, nullptr, nullptr);
      const string head = ReadHead(peer);
      const string status = head.empty() || Handle(head) ? "200 OK" : "400 Bad Request";
      const string answer = "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
      send(peer, answer.data(), answer.size(), MSG_NOSIGNAL);
      close(peer);
    }
    if (std::abs(Now() - exported) < (Has("exports_often") ? 100'000'000 : 500'000'000)) continue;
    exported = Now();
    if (Has("checks_health")) CallNext("/healthz", {});
    Export();
  }
  if (!Has("never_flushes")) Export();
}
