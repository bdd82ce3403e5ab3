// Layers: builds the index of a root from archives, each of which lies over the earlier ones (OCI Image Format
// Specification, "Image Layer Filesystem Changeset"). Errors throw BadInput.
//
// The member a/.wh.b removes a/b of the earlier layers, and a/.wh..wh..opq removes all that they have in a.
#pragma once

#include <set>
#include <string>

#include "scenarios/format/programs/roots/tar.h"

namespace scenarios::roots {

class Layers {
 public:
  Layers(Store& store, bool has_whiteouts) : store_(store), has_whiteouts_(has_whiteouts) {}

  // Returns the SHA-256 of the uncompressed archive.
  std::string Add(const std::string& archive);
  // Makes the folder and those above it. Returns its path without links.
  std::string MakeFolder(const std::string& path);

  Root& root() { return root_; }

 private:
  void Take(const TarMember& member);
  void Put(const std::string& path, const RootFile& file);
  void RemoveBelow(const std::string& folder, bool spares_this_layer);

  Store& store_;
  bool has_whiteouts_;
  Root root_{.index = {{"/", {RootFile::Kind::kFolder}}}};
  std::set<std::string> of_this_layer_;
  std::size_t names_ = 0, bytes_of_names_ = 0;
};

// The members of one archive.
Root Unpack(const std::string& archive, Store& store);

// The real file with the bytes of a regular file.
std::string ContentsOf(const Root& root, const std::string& path);
std::string TextOf(const Root& root, const std::string& path, std::size_t most_bytes);

}  // namespace scenarios::roots
