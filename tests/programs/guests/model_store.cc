// A server for every workload, which logs each change before it answers, and its client program.
//
//   model_store client
//   model_store MODEL [HABIT...]      MODEL is that of the scenario, or `register`
//
//   forgets       it ignores its log at a start       sessions     a lock belongs to the client's address
//   loses_last    it ignores the log's last line      grants_all   it grants a lock that is held
//   starts_late   it first listens after 1 s          denies       it denies each release, and each transfer above 1
//   warms_up      it ignores changes in that time     dawdles      its first request takes 1 s
//   loses_middle  it ignores the log's lines 11 to 30
#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace {

using std::string;
using std::to_string;

std::vector<string> arguments;
bool Has(const char* word) { return std::count(arguments.begin(), arguments.end(), word) > 0; }

bool IsFirstSecond() {
  constexpr time_t kFirstDate = 1'767'225'600;  // of every run
  return time(nullptr) <= kFirstDate;
}

// The rest of a JSON line after this name.
const char* After(const string& line, const string& name) {
  const std::size_t place = line.find('"' + name + "\":");
  return place == string::npos ? "0" : line.c_str() + place + name.size() + 3;
}
long Number(const string& line, const string& name) { return atol(After(line, name)); }
string Word(const string& line, const string& name) {
  const char* const word = After(line, name) + 1;
  return {word, strcspn(word, "\"")};
}
// Each of the elements begins with a comma.
string List(const string& elements) { return "[" + elements.substr(elements.empty() ? 0 : 1) + "]"; }

class Store {
 public:
  string Apply(const string& line) {
    const string f = Word(line, "f");
    const long key = Number(line, "key"), value = Number(line, "value");
    if (f == "txn") return Transact(After(line, "value") + 1);
    if (Has("bank")) return f == "read" ? Balances(Number(line, "accounts")) : Transfer(key, Number(line, "to"), value);
    if (f == "acquire" || f == "release") return Lock(f, key, Has("sessions") ? Number(line, "peer") : value);
    if (f == "poll") return Poll(key, Number(line, "offset"));
    if (f != "cas") return Access(f, key, value);
    if (data_[key] != std::vector{Number(line, "expected")}) return "false";
    data_[key] = {value};
    return "true";
  }

 private:
  string Access(const string& f, long key, long value) {
    std::vector<long>& values = data_[key];
    if (f == "read" || f == "r" || f == "dequeue") {
      string found = Read(values);
      if (f == "dequeue" && !values.empty()) values.erase(values.begin());
      return found;
    }
    if (f == "write" || f == "w") values.clear();
    values.push_back(value);
    return f == "send" ? to_string(values.size() - 1) : to_string(value);
  }
  static string Read(const std::vector<long>& values) {
    if (Has("counter")) return to_string(values.size());
    if (!Has("set") && !Has("txn-list-append")) return values.empty() ? "null" : to_string(values.front());
    string all;
    for (const long value : values) all += "," + to_string(value);
    return List(all);
  }
  string Transact(const char* steps) {
    string results;
    for (const char* step = strchr(steps, '['); step != nullptr; step = strchr(step + 1, '[')) {
      char f[8] = {};
      long key = 0, value = 0;
      sscanf(step, "[\"%7[a-z]\",%ld,%ld", f, &key, &value);
      results += ",[\"" + string(f) + "\"," + to_string(key) + "," + Access(f, key, value) + "]";
    }
    return List(results);
  }
  string Poll(long key, long offset) {
    string entries;
    for (; offset < std::ssize(data_[key]); ++offset)
      entries += ",[" + to_string(offset) + "," + to_string(data_[key][offset]) + "]";
    return List(entries);
  }
  string Lock(const string& f, long key, long holder) {
    std::vector<long>& holders = data_[key];
    if (f == "release") return !Has("denies") && std::erase(holders, holder) > 0 ? "true" : "false";
    if (!holders.empty() && holders.front() != holder && !Has("grants_all")) return "false";
    holders = {holder};
    return Has("mutex") ? "true" : to_string(++tokens_);
  }
  long& Balance(long account) { return data_.try_emplace(account, 1, 100).first->second.front(); }
  string Balances(long accounts) {
    string all;
    for (long account = 0; account < accounts; ++account) all += "," + to_string(Balance(account));
    return List(all);
  }
  string Transfer(long from, long to, long amount) {
    if (Balance(from) < amount || (Has("denies") && amount > 1)) return "false";
    Balance(from) -= amount;
    Balance(to) += amount;
    return "true";
  }

  std::map<long, std::vector<long>> data_;
  long tokens_ = 0;
};

// A power failure may tear the last line, or fill it with zeros.
int Recover(Store& store) {
  const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
  static char text[1 << 20];
  if (read(log, text, sizeof text - 1) < 0) abort();
  const char* line = text;
  int number = 0;
  for (const char* end = strchr(line, '\n'); end != nullptr; line = end + 1, end = strchr(line, '\n')) {
    const bool is_in_middle = ++number > 10 && number <= 30;
    if (!Has("forgets") && !(Has("loses_middle") && is_in_middle) && !(Has("loses_last") && end[1] == 0))
      store.Apply(string(line, end));
  }
  if (ftruncate(log, line - text) != 0 || fsync(log) != 0 || fsync(open(".", O_RDONLY)) != 0) abort();
  return log;
}

sockaddr_in AddressOf(const string& ip) { return {AF_INET, htons(7000), {inet_addr(ip.c_str())}, {}}; }

void SetTimeouts(int socket) {
  const timeval timeout{0, 140'000};
  setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

// Returns an empty text unless a whole line arrives.
string ReceiveLine(int socket) {
  string line;
  for (char part[4096]; !line.ends_with('\n');) {
    const ssize_t size = read(socket, part, sizeof part);
    if (size <= 0) return "";
    line.append(part, size);
  }
  return line;
}

void Send(int socket, const string& text) { send(socket, text.data(), text.size(), MSG_NOSIGNAL); }

[[noreturn]] void Serve() {
  if (Has("starts_late") && IsFirstSecond()) sleep(1);
  Store store;
  const int log = Recover(store), listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in address = AddressOf("0.0.0.0");
  socklen_t size = sizeof address;
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), size) != 0 || listen(listener, 64) != 0) abort();
  fputs("listening\n", stderr);
  for (string delayed;;) {
    const int peer = accept(listener, reinterpret_cast<sockaddr*>(&address), &size);
    SetTimeouts(peer);
    const string line = "\"peer\":" + to_string(address.sin_addr.s_addr) + ReceiveLine(peer);
    const bool reads = Word(line, "f") == "read" || Word(line, "f") == "poll";
    if (!delayed.empty() && !IsFirstSecond()) store.Apply(std::exchange(delayed, ""));
    if (Has("dawdles") && IsFirstSecond() && delayed.empty()) {
      delayed = line;
    } else if (line.ends_with('\n') && (reads || !Has("warms_up") || !IsFirstSecond())) {
      if (!reads && (write(log, line.data(), line.size()) != std::ssize(line) || fsync(log) != 0)) exit(1);
      Send(peer, store.Apply(line) + "\n");
    }
    close(peer);
  }
}

void Perform(const string& line) {
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  SetTimeouts(server);
  const sockaddr_in address = AddressOf(Word(line, "address"));
  string result = R"("fail")";
  if (connect(server, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) {
    Send(server, line);
    const string value = ReceiveLine(server);
    result = value.empty() ? R"("info")" : R"("ok","value":)" + value.substr(0, value.size() - 1);
  }
  close(server);
  printf("{\"id\":%ld,\"type\":%s}\n", Number(line, "id"), result.c_str());
}

}  // namespace

int main(int argc, char** argv) {
  arguments.assign(argv + 1, argv + argc);
  if (!Has("client")) Serve();
  for (char line[512]; fgets(line, sizeof line, stdin) != nullptr; fflush(stdout)) Perform(line);
}
