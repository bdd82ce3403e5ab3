// The signature (core::Details) of a seed file's violation.
#pragma once

#include <string>

#include "scenarios/scenario.pb.h"

namespace tools {

// Files of commit 92c520c9 and earlier have only the violation's sentence, so it is read in the wording of that commit.
std::string StoredSignatureOf(const faultline::scenarios::Expected& expected);

}  // namespace tools
