// Program end: the verdicts that a test program can only get when it exits.
//
// RapidCheck does not tell a generator when a property ends. With GoogleTest, the end of the test takes that place
// (rapidcheck.h). With any other framework, the runs of all properties are judged at exit, and may change its status.
#pragma once

namespace tools::property_tests {

// From now on, the program fails at its exit if a campaign does not hold, or if no property has taken the file of
// FAULTLINE_REPLAY. Further calls do nothing.
void JudgeAtExit();

}  // namespace tools::property_tests
