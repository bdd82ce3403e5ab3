// The failure that a seed file records. Only here is a sentence parsed, for the files of earlier releases.
#pragma once

#include <string>

#include "scenarios/format/seed_file.h"
#include "tools/findings/failure.h"

namespace tools {

// Files of commit 92c520c9 and earlier have only the violation's sentence, so it is read in the wording of that commit.
std::string StoredSignatureOf(const faultline::scenarios::Expected& expected);

// Files before 0.4.0 name their test or assertion only within the signature.
Failure RecordedFailureOf(const faultline::scenarios::Expected& expected);
Failure RecordedFailureOf(const scenarios::Expected& expected);

}  // namespace tools
