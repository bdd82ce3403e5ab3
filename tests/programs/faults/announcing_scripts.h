// Clusters whose nodes are scripts that announce fixed facts.
#pragma once

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "tests/harness/workspace.h"

namespace facts_test {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

inline constexpr const char* kOfRaft = R"(announces: ["term", "vote", "leader", "append", "apply"])";
inline constexpr const char* kWithCommits = R"(announces: ["term", "vote", "leader", "append", "commit", "match"])";
inline constexpr const char* kOfSwim =
    R"(announces: ["incarnation", "member", "accuse", "declare"] min_suspicion: "1s")";
inline constexpr const char* kKillN1 = R"(faults { kind: "crash" at: "4s" lasts: "1s" targets: "n1"
                                            params { key: "keeps" value: "all" } })";

// "term term=1; $ sleep 1" announces {"fact":"term","term":"1"}, and runs that command.
inline std::string Script(const std::string& steps) {
  std::string script;
  for (const absl::string_view step : absl::StrSplit(steps, ';', absl::SkipWhitespace())) {
    const std::vector<std::string> words = absl::StrSplit(step, ' ', absl::SkipEmpty());
    if (words.front() == "$") {
      absl::StrAppend(&script, step.substr(step.find('$') + 1), "\n");
      continue;
    }
    absl::StrAppend(&script, R"(echo '{"fact":")", words.front(), "\"");
    for (std::size_t i = 1; i < words.size(); ++i) {
      const std::vector<std::string> field = absl::StrSplit(words[i], '=');
      absl::StrAppend(&script, ",\"", field[0], "\":\"", field[1], "\"");
    }
    script += "}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT\n";
  }
  return script;
}

// Each start says the next of these.
inline std::string Lives(const std::vector<std::string>& lives) {
  std::string steps;
  for (std::size_t life = 0; life < lives.size(); ++life) {
    absl::StrAppend(&steps, "$ if ! test -e life", life, "\nthen : >life", life, ";", lives[life],
                    "; $ exec sleep 9999\nfi;");
  }
  return steps;
}

// At 1 s n0 is elected, and at 2 s it applies the first entry. `more` follows at 3 s.
inline std::string Leader(const std::string& more = "") {
  return "recovered; term term=1; vote term=1; $ sleep 1; leader term=1; append index=1 term=1 digest=a; $ sleep 1;"
         "apply index=1; $ sleep 1;" +
         more;
}
inline std::string Follower(const std::string& more = "") {
  return "recovered; term term=1; vote term=1 for=n0; $ sleep 1.5; append index=1 term=1 digest=a; $ sleep 1;"
         "apply index=1; $ sleep 0.5;" +
         more;
}
inline constexpr const char* kDiskOfFollower = "term term=1; vote term=1 for=n0; append index=1 term=1 digest=a;";

class Facts : public testing::Test, public harness::Workspace {
 protected:
  std::string Run(int code, const std::vector<std::string>& nodes, const std::string& facts = kOfRaft,
                  const std::string& rest = "") {
    for (std::size_t node = 0; node < nodes.size(); ++node)
      Write(absl::StrCat("n", node, ".sh"), Script(nodes[node]) + "echo done; exec sleep 9999\n");
    Write("s.txtpb", absl::StrCat(R"(cluster { programs { command: "sh {{scenario}}/{{name}}.sh" nodes: )",
                                  nodes.size(), " facts { ", facts, R"( } } } run { duration: "8s" } )", rest));
    return Exits(code, "run s.txtpb --allow-programs --verbose --save s.seed");
  }
  std::string Refusal(const std::string& facts) { return Run(3, {""}, facts); }
};

}  // namespace facts_test
