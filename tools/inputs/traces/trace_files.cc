#include "tools/inputs/traces/trace_files.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <system_error>
#include <utility>

#include "google/protobuf/io/zero_copy_stream_impl.h"
#include "protocols/core/support/json.h"
#include "tools/inputs/traces/recording_date.h"
#include "tools/inputs/traces/trace_content.h"
#include "tools/inputs/traces/trace_text.h"

namespace tracing::inline shipped {
namespace {

namespace fs = std::filesystem;

using google::protobuf::io::ZeroCopyInputStream;

constexpr std::string_view kIndexName = "index.json";
constexpr std::string_view kDecodedName = "decoded.jsonl";
constexpr int kPieceBytes = 1 << 20;

// A longer recording must contain a broken timestamp.
constexpr core::Duration kLongestRecording = std::chrono::hours(24 * 366 * 10);

// An export. At this stage it has a time only if an index gave one.
struct Export {
  std::optional<core::Duration> at;
  Batch batch;
  std::string origin;  // for messages: file, or file:line
};
using Index = std::map<std::uint64_t, core::Duration>;  // request number -> arrival

absl::Status Problem(std::string_view name, const std::string& problem) {
  return absl::InvalidArgumentError(std::string(name) + ": " + problem);
}

struct Recording {
  std::vector<Export> exports;
  std::size_t spans = 0;
  std::vector<std::string> left_out;

  absl::Status Add(absl::StatusOr<Batch> batch, std::string origin) {
    if (!batch.ok()) return Problem(origin, std::string(batch.status().message()));
    spans += batch->spans().size();
    if (exports.size() == kMaxExports || spans > kMaxSpans) {
      return Problem(origin, "more than " + std::to_string(kMaxExports) + " exports or " + std::to_string(kMaxSpans) +
                                 " spans; read fewer files");
    }
    exports.push_back({std::nullopt, *std::move(batch), std::move(origin)});
    return absl::OkStatus();
  }
};

// ---- One file ----

absl::Status AddText(Recording& recording, const std::string& name, std::string_view text,
                     std::size_t* incomplete_line = nullptr) {
  absl::Status added;
  const absl::Status read = ReadTraceText(
      text, name,
      [&](const auto& request, std::size_t line) {
        added = recording.Add(Batch::FromRequest(request), name + ":" + std::to_string(line));
        return added.ok();
      },
      incomplete_line);
  return added.ok() ? read : added;
}

// A message is binary, unless the Collector was configured with a JSON encoding.
absl::Status AddMessage(Recording& recording, const std::string& origin, std::string_view message) {
  if (message.starts_with('{')) return AddText(recording, origin, message);
  return recording.Add(Batch::FromBytes(std::string(message)), origin);
}

// A file that is still being written may end inside an export. Returns NotFound if the file has no other export.
absl::Status AddGrowing(Recording& recording, const std::string& name, const TraceContent& content) {
  const std::size_t before = recording.exports.size();
  const auto add = [&](std::string_view message, std::size_t number) {
    return AddMessage(recording, name + ": message " + std::to_string(number), message);
  };
  std::size_t line = 0;
  absl::Status read = content.kind == TraceContent::Kind::kText
                          ? AddText(recording, name, content.bytes, &line)
                          : ForEachMessage(content.bytes, name, add, content.kind);
  if (line == 0 && !absl::IsOutOfRange(read)) return read;
  const std::string number = std::to_string(line);
  std::string note = line == 0 ? std::string(read.message())
                               : name + ":" + number + ": the file ends inside the record of line " + number +
                                     "; its writer may still be running";
  if (recording.exports.size() == before) return absl::NotFoundError(note);
  recording.left_out.push_back(std::move(note));
  return absl::OkStatus();
}

// Returns NotFound if the file holds no traces.
absl::Status AddFile(Recording& recording, const std::string& name, ZeroCopyInputStream& file) {
  absl::StatusOr<TraceContent> content = ReadTraceContent(file, name);
  if (!content.ok()) return content.status();
  switch (content->kind) {
    case TraceContent::Kind::kText:
    case TraceContent::Kind::kMessages:
    case TraceContent::Kind::kDelimited:
      break;
    case TraceContent::Kind::kRequest:
      return recording.Add(Batch::FromBytes(std::move(content->bytes)), name);
    case TraceContent::Kind::kOther:
      return absl::NotFoundError(std::string(NotTraces(name).message()) +
                                 "; it is not read as text, since it has NUL or other control characters");
  }
  if (!content->bytes.empty()) return AddGrowing(recording, name, *content);
  // A request without spans is an empty file, so only the name identifies it. It is kept because an index counts it.
  if (name.ends_with(".bin") || name.ends_with(".pb")) return recording.Add(Batch(), name);
  return absl::NotFoundError(name + ": the file is empty; record it again or remove it");
}

// Opens a path, on disk or in memory, and passes the stream to `read`.
using ReadStream = std::function<absl::Status(ZeroCopyInputStream& file)>;
using Open = std::function<absl::Status(const fs::path& path, const ReadStream& read)>;

absl::Status OpenOnDisk(const fs::path& path, const ReadStream& read) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) {
    return Problem(path.string(), "not a file that can be read; want a file or a folder");
  }
  std::ifstream file(path, std::ios::binary);
  if (!file) return Problem(path.string(), "cannot be read; check its permissions");
  google::protobuf::io::IstreamInputStream stream(&file, kPieceBytes);
  absl::Status status = read(stream);
  return file.bad() ? Problem(path.string(), "cannot be read to its end; check the disk") : status;
}

absl::Status OpenInMemory(std::string_view content, const ReadStream& read) {
  google::protobuf::io::ArrayInputStream stream(content.data(), static_cast<int>(content.size()), kPieceBytes);
  return read(stream);
}

absl::Status AddPath(Recording& recording, const fs::path& path, const Open& open) {
  return open(path, [&](ZeroCopyInputStream& file) { return AddFile(recording, path.string(), file); });
}

// ---- A folder ----

absl::StatusOr<Index> ParseIndex(std::string_view name, std::string_view content) {
  JsonReader in(content, name);
  Index index;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key != "requests") {
      in.Skip();
      continue;
    }
    in.BeginArray();
    while (in.NextElement()) {
      std::optional<std::uint64_t> number;
      std::optional<core::Duration> at;
      in.BeginObject();
      while (const auto field = in.NextKey()) {
        if (*field == "no") {
          number = in.ReadUint64();
        } else if (*field == "t_ms") {
          at = std::chrono::milliseconds(in.ReadUint32());
        } else {
          in.Skip();
        }
      }
      if (!number || !at) {
        in.Fail("a request needs its number \"no\" and its arrival \"t_ms\"");
      } else if (!index.emplace(*number, *at).second) {
        in.Fail("request " + std::to_string(*number) + " is here for the second time");
      }
    }
  }
  in.Finish();
  if (!in.ok()) return in.status();
  return index;
}

// Sets the times of one folder's exports, which start at index `first`.
absl::Status ApplyIndex(const fs::path& path, Recording& recording, std::size_t first, const Open& open) {
  absl::StatusOr<Index> index;
  absl::Status opened = open(path, [&](ZeroCopyInputStream& file) {
    const absl::StatusOr<TraceContent> content = ReadTraceContent(file, path.string());
    index = content.ok() ? ParseIndex(path.string(), content->bytes) : content.status();
    return index.status();
  });
  if (!opened.ok()) return opened;
  for (std::size_t i = first; i < recording.exports.size(); ++i) {
    const auto entry = index->find(i - first);
    if (entry == index->end()) {
      return Problem(path.string(), "no request " + std::to_string(i - first) + ", which is " +
                                        recording.exports[i].origin + "; complete the index or remove it");
    }
    recording.exports[i].at = entry->second;
  }
  return absl::OkStatus();
}

// By folder: the files directly in it, sorted. Symbolic links to folders are not followed.
using Folders = std::map<std::string, std::vector<fs::path>>;

absl::StatusOr<Folders> ListFiles(const fs::path& root) {
  Folders folders;
  std::error_code error;
  fs::recursive_directory_iterator entry(root, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    if (entry->is_regular_file(error)) folders[entry->path().parent_path().string()].push_back(entry->path());
  }
  if (error) return Problem(root.string(), error.message());
  for (auto& [folder, files] : folders) std::sort(files.begin(), files.end());
  return folders;
}

// Files without traces are skipped and listed in `left_out`.
absl::Status AddFolder(Recording& recording, const std::vector<fs::path>& files, const Open& open) {
  const std::size_t first = recording.exports.size();
  const bool has_binary =
      std::any_of(files.begin(), files.end(), [](const fs::path& file) { return file.extension() == ".bin"; });
  const fs::path* index = nullptr;
  for (const fs::path& file : files) {
    const std::string name = file.filename().string();
    if (name == kIndexName) {
      index = &file;
    } else if (!has_binary || name != kDecodedName) {
      absl::Status added = AddPath(recording, file, open);
      if (absl::IsNotFound(added)) {
        recording.left_out.emplace_back(added.message());
      } else if (!added.ok()) {
        return added;
      }
    }
  }
  if (index == nullptr || recording.exports.size() == first) return absl::OkStatus();
  return ApplyIndex(*index, recording, first, open);
}

absl::Status AddTree(Recording& recording, const fs::path& root) {
  const absl::StatusOr<Folders> folders = ListFiles(root);
  if (!folders.ok()) return folders.status();
  for (const auto& [folder, files] : *folders) {
    if (absl::Status added = AddFolder(recording, files, OpenOnDisk); !added.ok()) return added;
  }
  return absl::OkStatus();
}

absl::Status AddInput(Recording& recording, const std::string& path, std::vector<std::string>* left_out) {
  std::error_code error;
  if (!fs::exists(path, error)) return absl::NotFoundError(path + ": no such file or folder");
  absl::Status added = fs::is_directory(path, error) ? AddTree(recording, path) : AddPath(recording, path, OpenOnDisk);
  if (added.ok() && left_out != nullptr) *left_out = recording.left_out;
  return added;
}

// ---- Times ----

std::optional<std::uint64_t> EarliestStart(const std::vector<Export>& exports) {
  std::optional<std::uint64_t> earliest;
  for (const Export& e : exports) {
    for (const SpanSummary& span : e.batch.spans()) {
      if (span.start_nanos != 0) earliest = std::min(earliest.value_or(span.start_nanos), span.start_nanos);
    }
  }
  return earliest;
}

// An export without a usable timestamp arrives at time 0.
core::Duration LatestEnd(const Export& e, std::uint64_t origin) {
  std::uint64_t latest = origin;
  for (const SpanSummary& span : e.batch.spans()) latest = std::max(latest, span.end_nanos);
  const std::uint64_t longest = static_cast<std::uint64_t>(core::Duration::max().count());
  return core::Duration(static_cast<core::Duration::rep>(std::min(latest - origin, longest)));
}

// `late` ends too long after the earliest start. The broken timestamp may be that start.
absl::Status BrokenTimestamp(std::span<const Export> exports, const Export& late) {
  const std::string why = "; a timestamp is broken or not in nanoseconds";
  const RecordingDate date(exports);
  for (const Export& e : exports) {
    for (const SpanSummary& span : e.batch.spans()) {
      if (span.start_nanos != 0 && date.IsFar(span.start_nanos))
        return Problem(e.origin, "span " + ToHex(span.id) + " starts more than ten years from the others" + why);
    }
  }
  return Problem(late.origin, "ends more than ten years after the earliest start" + why);
}

// Drops the exports that have no spans, because OTLP senders produce none.
absl::StatusOr<std::vector<RecordedExport>> Timed(std::string_view name, Recording recording) {
  std::erase_if(recording.exports, [](const Export& e) { return e.batch.spans().empty(); });
  if (recording.exports.empty()) return Problem(name, "holds no span; nothing to replay");

  const std::uint64_t origin = EarliestStart(recording.exports).value_or(0);
  std::vector<RecordedExport> timed;
  for (const Export& e : recording.exports) {
    const core::Duration at = e.at ? *e.at : LatestEnd(e, origin);
    if (at > kLongestRecording) return BrokenTimestamp(recording.exports, e);
    timed.push_back({at, e.batch});
  }
  std::stable_sort(timed.begin(), timed.end(),
                   [](const RecordedExport& a, const RecordedExport& b) { return a.at < b.at; });
  return timed;
}

}  // namespace

absl::StatusOr<std::vector<RecordedExport>> ReadTraces(const std::string& path, std::vector<std::string>* left_out) {
  Recording recording;
  if (absl::Status added = AddInput(recording, path, left_out); !added.ok()) return added;
  return Timed(path, std::move(recording));
}

absl::StatusOr<std::vector<RecordedExport>> ReadUntimedTraces(const std::string& path,
                                                              std::vector<std::string>* left_out) {
  Recording recording;
  if (absl::Status added = AddInput(recording, path, left_out); !added.ok()) return added;
  for (Export& e : recording.exports) e.at = core::Duration{};
  return Timed(path, std::move(recording));
}

absl::StatusOr<std::vector<RecordedExport>> ParseTraces(std::string_view name, std::string_view content) {
  if (content.size() > kMaxTraceFileBytes) return Problem(name, "is too large; split it");
  Recording recording;
  const absl::Status added =
      OpenInMemory(content, [&](ZeroCopyInputStream& file) { return AddFile(recording, std::string(name), file); });
  return added.ok() ? Timed(name, std::move(recording)) : added;
}

absl::StatusOr<std::vector<RecordedExport>> ParseTraces(std::string_view name, const std::vector<TraceFile>& files) {
  std::map<fs::path, std::string_view> contents;
  for (const TraceFile& file : files) contents.emplace(file.path, file.content);
  Folders folders;
  for (const auto& [path, content] : contents) folders[path.parent_path().string()].push_back(path);
  Recording recording;
  for (const auto& [folder, paths] : folders) {
    const absl::Status added = AddFolder(recording, paths, [&](const fs::path& path, const ReadStream& read) {
      return OpenInMemory(contents.at(path), read);
    });
    if (!added.ok()) return added;
  }
  return Timed(name, std::move(recording));
}

}  // namespace tracing::inline shipped
