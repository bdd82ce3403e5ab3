#include "scenarios/format/programs/roots/tar.h"

#include <archive.h>
#include <archive_entry.h>
#include <nettle/sha2.h>
#include <nettle/version.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <memory>
#include <system_error>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"

namespace scenarios::roots {
namespace {

constexpr std::size_t kBlockBytes = 1 << 16, kTarBlockBytes = 512;
constexpr const char* kTooLarge = "unpacks to more than 16 GiB";

using Archive = std::unique_ptr<archive, int (*)(archive*)>;

class Sha256 {
 public:
  Sha256() { sha256_init(&state_); }

  void Add(std::string_view bytes) {
    sha256_update(&state_, bytes.size(), reinterpret_cast<const std::uint8_t*>(bytes.data()));
  }
  std::string Finish() {
    std::array<std::uint8_t, SHA256_DIGEST_SIZE> sum{};
#if NETTLE_VERSION_MAJOR >= 4
    sha256_digest(&state_, sum.data());
#else
    sha256_digest(&state_, sum.size(), sum.data());
#endif
    return absl::BytesToHexString(std::string(sum.begin(), sum.end()));
  }

 private:
  sha256_ctx state_{};
};

std::string TextOrNothing(const char* text) { return text == nullptr ? "" : text; }

void ForEachBlock(const std::string& path, absl::FunctionRef<void(std::string_view)> take) {
  std::ifstream file(path, std::ios::binary);
  for (std::string block(kBlockBytes, '\0'); file;) {
    file.read(block.data(), kBlockBytes);
    take({block.data(), static_cast<std::size_t>(file.gcount())});
  }
  if (!file.eof()) throw BadInput("cannot read " + path + ": " + std::generic_category().message(errno));
}

std::string PaddingAfter(std::uint64_t size) {
  std::string zeros((kTarBlockBytes - size % kTarBlockBytes) % kTarBlockBytes, '\0');
  return zeros;
}

// One reader decompresses, and feeds the other. So the bytes between them can be counted and hashed.
class TarReader {
 public:
  TarReader(const std::string& path, Store& store) : store_(store) {
    archive_entry* whole = nullptr;
    archive_read_support_filter_gzip(raw_.get());
    archive_read_support_filter_zstd(raw_.get());
    archive_read_support_format_raw(raw_.get());
    archive_read_support_format_tar(tar_.get());
    archive_read_support_format_empty(raw_.get());
    if (archive_read_open_filename(raw_.get(), path.c_str(), kBlockBytes) != ARCHIVE_OK) Fail();
    const int status = archive_read_next_header(raw_.get(), &whole);
    is_empty_ = status == ARCHIVE_EOF;
    if (is_empty_) return;
    if (status != ARCHIVE_OK || archive_read_open(tar_.get(), this, nullptr, Feed, nullptr) != ARCHIVE_OK) Fail();
  }

  // A warning concerns the encoding of a name, which is used as it is.
  std::optional<TarMember> Next() {
    if (is_empty_) return std::nullopt;
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(tar_.get(), &entry);
    if (status == ARCHIVE_EOF) return std::nullopt;
    if (status != ARCHIVE_OK && status != ARCHIVE_WARN) Fail();
    TarMember member{TextOrNothing(archive_entry_pathname(entry)), {}, TextOrNothing(archive_entry_hardlink(entry))};
    const mode_t type = archive_entry_filetype(entry);
    if (type == AE_IFDIR) member.file = {RootFile::Kind::kFolder};
    if (type == AE_IFLNK)
      member.file = {.kind = RootFile::Kind::kLink, .target = TextOrNothing(archive_entry_symlink(entry))};
    if (type == AE_IFREG && member.hard_link.empty()) member.file = StoreFile(entry);
    return member;
  }

  std::string Finish() {
    if (is_empty_) return sum_.Finish();
    const void* unused = nullptr;
    while (const la_ssize_t size = Feed(nullptr, this, &unused)) {
      if (size < 0) Fail();
    }
    return sum_.Finish();
  }

 private:
  static la_ssize_t Feed(archive* /*tar*/, void* self, const void** bytes) {
    TarReader& reader = *static_cast<TarReader*>(self);
    *bytes = reader.block_.data();
    const la_ssize_t size = archive_read_data(reader.raw_.get(), reader.block_.data(), kBlockBytes);
    if (size <= 0) return size < 0 ? size : reader.Pad();
    reader.sum_.Add({reader.block_.data(), static_cast<std::size_t>(size)});
    reader.fed_ += static_cast<std::uint64_t>(size);
    return reader.fed_ > Store::kMostBytes ? ARCHIVE_FATAL : size;
  }

  // `umoci insert` ends a layer with its last file's last byte. Checksums tell that from a truncation.
  la_ssize_t Pad() {
    const std::size_t size = PaddingAfter(fed_).copy(block_.data(), kTarBlockBytes);
    fed_ += size;
    return static_cast<la_ssize_t>(size);
  }

  RootFile StoreFile(archive_entry* entry) {
    RootFile file{.kind = RootFile::Kind::kRegular,
                  .is_executable = (archive_entry_perm(entry) & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0,
                  .size = static_cast<std::uint64_t>(archive_entry_size(entry)),
                  .modified = archive_entry_mtime(entry),
                  .contents = store_.folder + "/" + std::to_string(++store_.files)};
    if (file.size > store_.bytes_left) throw BadInput(kTooLarge);
    store_.bytes_left -= file.size;
    std::ofstream out(file.contents, std::ios::binary);
    std::string block(std::min<std::uint64_t>(file.size, kBlockBytes), '\0');
    for (std::uint64_t left = file.size; left > 0 && out;) {
      const std::size_t wanted = std::min<std::uint64_t>(left, block.size());
      const la_ssize_t size = archive_read_data(tar_.get(), block.data(), wanted);
      if (size < 0) Fail();
      block.replace(size, wanted - size, wanted - size, '\0');  // a sparse file may end in a hole
      out.write(block.data(), static_cast<std::streamsize>(wanted));
      left -= wanted;
    }
    out.close();
    if (!out) throw BadInput("cannot write " + file.contents + ": " + std::generic_category().message(errno));
    return file;
  }

  [[noreturn]] void Fail() const {
    if (fed_ > Store::kMostBytes) throw BadInput(kTooLarge);
    std::string reason = TextOrNothing(archive_error_string(raw_.get()));
    if (reason.empty()) reason = TextOrNothing(archive_error_string(tar_.get()));
    throw BadInput("is damaged, or is no tar archive" + (reason.empty() ? "" : " (" + reason + ")"));
  }

  Store& store_;
  std::string block_ = std::string(kBlockBytes, '\0');
  Sha256 sum_;
  std::uint64_t fed_ = 0;
  bool is_empty_ = false;  // a layer without changes may have no byte at all
  Archive raw_{archive_read_new(), archive_read_free}, tar_{archive_read_new(), archive_read_free};
};

// GNU tar's manual, "Basic Tar Format". Each of libarchive's writers for tar would bring all of its other formats into
// a static program, with libxml2 and ICU.
std::string TarHeader(const std::string& name, char type, const RootFile& file) {
  constexpr std::size_t kNameBytes = 100, kSumAt = 148, kMagicAt = 257;
  constexpr char kLongName = 'L';
  std::string header = name;
  header.resize(kNameBytes);
  absl::StrAppendFormat(&header, "%07o %07o %07o %011o %011o %8s%c", file.is_executable ? 0755 : 0644, 0, 0, file.size,
                        std::clamp<std::int64_t>(file.modified, 0, UINT32_MAX), "", type);
  header.resize(kMagicAt);
  header.append("ustar  ").resize(kTarBlockBytes);
  int sum = 0;
  for (const char byte : header) sum += static_cast<unsigned char>(byte);
  const std::string digits = absl::StrFormat("%06o", sum) + '\0';
  header.replace(kSumAt, digits.size(), digits);
  if (name.size() < kNameBytes) return header;
  return TarHeader("././@LongLink", kLongName, {.size = name.size() + 1}) + name + '\0' +
         PaddingAfter(name.size() + 1) + header;
}

la_ssize_t AppendTo(archive* /*writer*/, void* output, const void* bytes, std::size_t size) {
  static_cast<std::string*>(output)->append(static_cast<const char*>(bytes), size);
  return static_cast<la_ssize_t>(size);
}

}  // namespace

std::string ReadTar(const std::string& path, Store& store, absl::FunctionRef<void(const TarMember&)> take) {
  TarReader reader(path, store);
  while (const std::optional<TarMember> member = reader.Next()) take(*member);
  return reader.Finish();
}

std::string WriteTar(const std::vector<TarMember>& members) {
  std::string output;
  const Archive writer(archive_write_new(), archive_write_free);
  const auto require = [&](bool holds) {
    if (!holds) throw BadInput("cannot write: " + TextOrNothing(archive_error_string(writer.get())));
  };
  archive_write_set_format_raw(writer.get());
  archive_write_add_filter_gzip(writer.get());
  archive_write_set_options(writer.get(), "gzip:compression-level=2,gzip:!timestamp");
  archive_write_set_bytes_in_last_block(writer.get(), 1);
  require(archive_write_open(writer.get(), &output, nullptr, AppendTo, nullptr) == ARCHIVE_OK);
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> whole(archive_entry_new(), archive_entry_free);
  archive_entry_set_filetype(whole.get(), AE_IFREG);
  require(archive_write_header(writer.get(), whole.get()) == ARCHIVE_OK);
  std::uint64_t written = 0;
  const auto write = [&](std::string_view bytes) {
    require(archive_write_data(writer.get(), bytes.data(), bytes.size()) >= 0);
    written += bytes.size();
  };
  for (const TarMember& member : members) {
    constexpr char kRegularType = '0';
    const RootFile file = member.file.contents.empty() ? RootFile{.size = member.text.size()} : member.file;
    write(TarHeader(member.name, kRegularType, file));
    written = 0;
    file.contents.empty() ? write(member.text) : ForEachBlock(file.contents, write);
    if (written != file.size) throw BadInput(file.contents + " has changed since the run read it");
    write(PaddingAfter(file.size));
  }
  write(std::string(2 * kTarBlockBytes, '\0'));
  require(archive_write_close(writer.get()) == ARCHIVE_OK);
  return output;
}

std::string Sha256Of(std::string_view bytes) {
  Sha256 sum;
  sum.Add(bytes);
  return sum.Finish();
}

std::string Sha256OfFile(const std::string& path) {
  Sha256 sum;
  ForEachBlock(path, [&](std::string_view bytes) { sum.Add(bytes); });
  return sum.Finish();
}

}  // namespace scenarios::roots
