// Program trust: decides whether a scenario's commands may run, and copies in the files that they name.
//
// Scenarios and seed files come from strangers. Every one of them becomes a plan through Resolve, which asks here
// before it opens any file. Only the programs of the built-in scenarios need no permission. They are recognised by
// their contents, never by a name, so their seed files need none either.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"

namespace scenarios {

using faultline::scenarios::Program;

// The permission of --allow-programs, for this process. It is off at first.
void AllowPrograms(bool allowed);
bool ProgramsAreAllowed();

// The built-in scenarios of programs, sorted.
std::vector<std::string> ProgramScenarios();
// A file of scenarios/programs/, such as "etcd.txtpb".
std::optional<std::string_view> BuiltInProgramFile(const std::string& name);
// Whether a user's scenario may name that file without a copy in its folder.
inline bool NeedsNoCopy(const std::string& name) { return name == "client.py" || name == "model_client.py"; }

inline constexpr const char* kClientField = "workload.client";
inline constexpr const char* kTestField = "workload.test";
inline std::string ProgramField(int index) { return FieldReader::Element("cluster.programs", index); }

enum class Trust : std::uint8_t { kRefused, kBuiltIn, kAllowed };

// Unless it refuses, it replaces each `from` and `template` by a `text`. So a seed file carries the contents. The paths
// that were read are added to `copied`.
Trust AdmitPrograms(Scenario& scenario, const Origin& origin, FieldReader& reader, std::vector<std::string>& copied);

// The sources of the scenario's copied files, as it names them, if they exist in `folder`.
std::set<std::string> SourcesOfCopies(Scenario scenario, const std::string& folder);
// Makes a seed file's scenario read those sources again, so that a fix of one takes effect.
void PreferSources(Scenario& scenario, const std::string& folder);
// Gives the contents of a real file to the copies whose source or path ends with this name. False: there is none.
absl::StatusOr<bool> ReplaceCopies(Scenario& scenario, const std::string& name, const std::string& path);

bool HasRoots(const Scenario& scenario);

}  // namespace scenarios
