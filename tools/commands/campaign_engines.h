// Engines: the text that makes Slurm, Kubernetes or GitHub Actions run the shards of a fuzz campaign and merge them.
//
// All engines run the same two command lines. A shard succeeds whatever its runs show, so no engine repeats it or
// calls the campaign failed. The merge runs however the shards ended, and its exit code is the verdict of the campaign.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace tools::engines {

// The time that a job gets beyond `--for`, to start and to shrink its last violations.
inline constexpr std::chrono::minutes kReserve{15};

// No text has a control character or a line separator. `name`, `folder` and `claim` need no quotes in a shell.
struct Fleet {
  std::string name = "faultline";
  std::string folder = "campaign";
  std::uint64_t shards = 4;
  std::uint32_t jobs = 1;          // threads of each shard
  std::string program;             // quoted for a shell
  std::vector<std::string> fuzz;   // the arguments that all shards share
  bool seeded = false;             // `fuzz` names the first seed
  std::vector<std::string> merge;  // further options of the merge
  std::string sightings;           // the file that one of them names; empty: none
  std::string image;
  std::string claim;                                   // Kubernetes: the volume of the corpora
  std::string setup;                                   // GitHub: a shell command
  std::optional<std::chrono::nanoseconds> duration{};  // `--for`
  // Some scenario runs whole programs. The default seccomp profile of containers refuses their `personality` call.
  bool runs_programs = false;
  std::string test{};  // "-- COMMAND", quoted for a shell; empty: the shards run scenarios
};

// A shell script that submits two jobs.
std::string SlurmScript(const Fleet& fleet);
// Two Jobs. Kubernetes has no dependencies between Jobs, so the merge is suspended, and a comment says how to start it.
std::string KubernetesManifest(const Fleet& fleet);
std::string GithubWorkflow(const Fleet& fleet);

}  // namespace tools::engines
