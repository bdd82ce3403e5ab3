// ReadFiles: the real files that a campaign's programs have used. An interrupted campaign resumes only if none has
// changed, because its earlier runs prove nothing about edited code.
//
//   PATH /usr/local/bin:/usr/bin
//   9c2e… /srv/shop/service.py
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report.h"
#include "tools/fuzzing/fuzz_results.h"

namespace tools {

class ReadFiles {
 public:
  // The files of Text(), as they were then.
  static ReadFiles Parse(std::string_view text);

  // Returns whether the run used a file that no earlier one did.
  bool Add(const sim::Report& report);
  [[nodiscard]] std::string Text() const;
  // The path of a file that now has other bytes, or "PATH". Empty: nothing has changed.
  [[nodiscard]] std::string FirstChanged() const;
  // The files below these folders or the working folder. Machines of one campaign may differ in all others.
  [[nodiscard]] SourceHashes SourcesBelow(std::vector<std::string> folders) const;
  static bool HasChanged(const SourceHashes& sources);

 private:
  static std::string SearchPath();

  std::string search_path_ = SearchPath();
  std::map<std::string, std::string> hashes_;  // by path
};

}  // namespace tools
