// Images: writes archives and container images by hand, so that a test can also write wrong ones.
#pragma once

#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "scenarios/format/programs/roots/tar.h"
#include "tests/harness/workspace.h"

namespace harness {

struct Member {
  static constexpr char kFile = '0', kHardLink = '1', kLink = '2', kDevice = '3', kFolder = '5';

  std::string name;
  std::string text{};  // or the target of a link
  char type = kFile;
  std::uint64_t claimed_size = 0;
};

// POSIX, pax, "ustar Interchange Format".
inline std::string Tar(const std::vector<Member>& members) {
  constexpr std::size_t kBlock = 512;
  std::string archive;
  for (const Member& member : members) {
    const std::string data = member.type == Member::kFile ? member.text : "";
    std::string header(kBlock, '\0');
    const auto put = [&](std::size_t at, const std::string& text) { header.replace(at, text.size(), text); };
    put(0, member.name);
    put(100, absl::StrFormat("0000755 0000000 0000000 %012o%011o         %c", data.size() + member.claimed_size, 1234,
                             member.type));
    put(157, member.type == Member::kFile ? "" : member.text);
    put(257, "ustar");
    put(263, "00");
    put(148, absl::StrFormat("%06o", std::accumulate(header.begin(), header.end(), 0,
                                                     [](int sum, unsigned char byte) { return sum + byte; })));
    archive += header + data + std::string((kBlock - data.size() % kBlock) % kBlock, '\0');
  }
  return archive + std::string(2 * kBlock, '\0');
}

inline std::string ConfigurationOf(const std::vector<std::string>& layers, const std::string& config) {
  std::string sums;
  for (const std::string& layer : layers)
    sums += (sums.empty() ? "\"sha256:" : ",\"sha256:") + scenarios::roots::Sha256Of(layer) + "\"";
  return R"({"architecture":"amd64","os":"linux","config":)" + config + R"(,"rootfs":{"diff_ids":[)" + sums + "]}}";
}

// The members of an archive of `docker save`. The layers come first.
inline std::vector<Member> SavedImage(const std::vector<std::string>& layers, const std::string& config = "null") {
  std::vector<Member> members;
  std::string names;
  for (const std::string& layer : layers) {
    members.push_back({std::to_string(members.size()) + "/layer.tar", layer});
    names += (names.empty() ? "\"" : ",\"") + members.back().name + "\"";
  }
  members.push_back({"config.json", ConfigurationOf(layers, config)});
  members.push_back({"manifest.json", R"([{"Config":"config.json","RepoTags":["db:1"],"Layers":[)" + names + "]}]"});
  return members;
}

// Its folder `cache` takes the place of the user's.
class WorkspaceWithCache : public Workspace {
 public:
  WorkspaceWithCache() { ::setenv("XDG_CACHE_HOME", Path("cache").c_str(), 1); }
};

}  // namespace harness
