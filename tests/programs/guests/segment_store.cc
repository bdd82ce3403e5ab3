// A server for `register_store client ends_lines`. It appends to segments of a log, and replaces them by a snapshot.
//
//   segment_store careful|no_sync_before_rename|syncs_wrong_folder|rejects_zeros|trusts_listing|reads_once
#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <string>
#include <vector>

namespace {

constexpr long kRecordsOfSegment = 4, kSegmentsOfSnapshot = 4;
constexpr long kMark = 0x5E67;

// It lies within one sector. The first record of a snapshot has the number of the first segment after it.
struct Record {
  long mark = kMark, key = 0, value = 0, unused = 0;
};

long Must(long result) {
  if (result >= 0) return result;
  perror("the disk fails");
  exit(1);
}

void SyncFolder(const char* path) {
  const int folder = open(path, O_RDONLY);
  Must(fsync(folder));
  close(folder);
}

class Store {
 public:
  explicit Store(std::string flaw) : flaw_(std::move(flaw)) {
    mkdir("data", 0700);
    SyncFolder(".");
    SyncFolder("data");  // a killed predecessor may have left names and records unsynced
    const std::vector<Record> snapshot = Read("data/snapshot");
    if (!snapshot.empty()) first_ = segment_ = snapshot[0].value;
    for (std::size_t i = 1; i < snapshot.size(); ++i) values_[snapshot[i].key] = snapshot[i].value;
    for (const long segment : Segments()) {
      if (segment < first_) continue;
      for (const Record& record : Read(PathOf(segment))) values_[record.key] = record.value;
      segment_ = std::max(segment_, segment + 1);
    }
  }

  [[nodiscard]] std::string Get(long key) const {
    return values_.contains(key) ? std::to_string(values_.at(key)) : "null";
  }

  void Put(long key, long value) {
    values_[key] = value;
    if (segment_ - first_ >= kSegmentsOfSnapshot) return TakeSnapshot();
    const int file = static_cast<int>(Must(open(PathOf(segment_).c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600)));
    const Record record{kMark, key, value};
    Must(write(file, &record, sizeof record));
    Must(fdatasync(file));
    const long records = lseek(file, 0, SEEK_END) / static_cast<long>(sizeof record);
    close(file);
    if (records == 1) SyncFolder("data");
    if (records == kRecordsOfSegment) ++segment_;
  }

 private:
  static std::string PathOf(long segment) { return "data/" + std::to_string(1'000'000 + segment); }

  [[nodiscard]] std::vector<long> Segments() const {
    std::vector<long> segments;
    DIR* const folder = opendir("data");
    while (const dirent* entry = readdir(folder)) {
      if (entry->d_name[0] == '1') segments.push_back(strtol(entry->d_name + 1, nullptr, 10));
    }
    closedir(folder);
    if (flaw_ != "trusts_listing") std::ranges::sort(segments);
    return segments;
  }

  [[nodiscard]] std::vector<Record> Read(const std::string& path) const {
    std::vector<Record> records;
    const int file = open(path.c_str(), O_RDONLY);
    if (file < 0) return records;
    Must(fsync(file));
    for (Record record; read(file, &record, sizeof record) == sizeof record; records.push_back(record)) {
      if (record.mark == kMark) continue;
      if (flaw_ != "rejects_zeros") break;
      fputs("fatal: the log is corrupt\n", stderr);
      exit(1);
    }
    close(file);
    return records;
  }

  void TakeSnapshot() {
    first_ = segment_;
    std::vector<Record> records{{.value = first_}};
    for (const auto& [key, value] : values_) records.push_back({kMark, key, value});
    const int file = static_cast<int>(Must(open("data/new", O_WRONLY | O_CREAT | O_TRUNC, 0600)));
    Must(write(file, records.data(), records.size() * sizeof(Record)));
    if (flaw_ != "no_sync_before_rename") Must(fsync(file));
    close(file);
    Must(rename("data/new", "data/snapshot"));
    SyncFolder(flaw_ == "syncs_wrong_folder" ? "." : "data");
    for (const long segment : Segments()) unlink(PathOf(segment).c_str());
  }

  std::string flaw_;
  std::map<long, long> values_;
  long first_ = 0, segment_ = 0;
};

// Empty if the line is incomplete.
std::string ReadRequest(int peer, bool reads_once) {
  const timeval patience{0, 500'000};
  setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  std::string line;
  for (std::array<char, 64> part{}; !line.ends_with('\n') && (line.empty() || !reads_once);) {
    const long size = read(peer, part.data(), part.size());
    if (size <= 0) return "";
    line.append(part.data(), size);
  }
  return line;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string flaw = argc > 1 ? argv[1] : "careful";
  Store store(flaw);
  const int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address{AF_INET, htons(7000), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) < 0) abort();
  listen(listener, 64);
  while (true) {
    const int peer = accept(listener, nullptr, nullptr);
    const std::string request = ReadRequest(peer, flaw == "reads_once");
    char *after_key = nullptr, *after_value = nullptr;
    const long key = strtol(request.c_str(), &after_key, 10), value = strtol(after_key, &after_value, 10);
    if (after_value != after_key) store.Put(key, value);
    const std::string answer = request.empty() ? "" : store.Get(key);
    send(peer, answer.data(), answer.size(), MSG_NOSIGNAL);
    close(peer);
  }
}
