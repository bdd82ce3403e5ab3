// A cause in one sentence. It comes from the stored seed file, so the corpora of every release have one.
#pragma once

#include <string>

namespace tools {

// "After crash and partition, n1 voted for n1 in t1 and then for n0 in t1." Empty if the file records no violation.
std::string CauseSentence(const std::string& seed_file);

}  // namespace tools
