// Starts a child process under perturbations that must not affect a run.
//
// In practice, determinism is broken by ordering by address, uninitialised memory, the locale, the environment or a
// processor feature. Each Perturbation perturbs one of these.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace tools {

struct Perturbation {
  std::string name;
  std::vector<std::string> set{};  // NAME=VALUE, added to the caller's environment
  bool empty_environment = false;  // nothing but `set`
  bool fixed_addresses = false;    // no address randomisation
  std::string folder{};            // to start in; empty: the caller's
};

// The first Perturbation changes nothing.
std::vector<Perturbation> Perturbations();

struct ChildResult {
  std::string out;  // standard output; standard error is the caller's
  int code = 0;     // 128 + the signal that ended it, if one did
};

// Runs `program` with `arguments` and waits. kFailedPrecondition: this machine does not allow that way.
absl::StatusOr<ChildResult> RunChild(const std::string& program, const std::vector<std::string>& arguments,
                                     const Perturbation& way);

// The path of the running program, however it was called.
std::string OwnProgram();

// A fingerprint of the program's file, which changes with the code; empty if the file cannot be read.
std::string OwnFingerprint();

}  // namespace tools
