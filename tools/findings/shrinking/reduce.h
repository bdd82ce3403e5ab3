// Reduce: produces smaller versions of a seed file, as candidates for the shrinker.
//
// A seed file is a list of parts that can be removed one by one. The parts are fault windows and their victims, client
// requests, recorded exports, and the non-default settings of cluster, load and run. Each candidate is an ordinary seed
// file. Only a run can show whether it still violates the invariant.
//
// The expectations and the event budget never change. A healed cluster also keeps enough time to recover. With less, it
// would violate a liveness invariant for a reason unrelated to the bug.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/params.h"
#include "protocols/core/types.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

using faultline::scenarios::SeedFile;

enum class Part : std::uint8_t {
  kWindow,
  kVictim,  // one victim of a window that has several
  kClient,  // with all of its requests
  kRequest,
  kExport,   // a recorded export
  kSetting,  // a field of the scenario that is not at its default
};
inline constexpr Part kParts[] = {Part::kWindow,  Part::kVictim, Part::kClient,
                                  Part::kRequest, Part::kExport, Part::kSetting};

std::size_t CountParts(const SeedFile& file, Part part);
// Removes the parts in [begin, end).
SeedFile WithoutParts(const SeedFile& file, Part part, std::size_t begin, std::size_t end);
// Asks `drops` once for each setting, from the last to the first.
SeedFile WithoutSettingsIf(SeedFile file, absl::FunctionRef<bool()> drops);
// "crash n2 1.2s..1.5s", "c0 asks n1 at 1.2s", "cluster.network.loss: 5%".
std::string DescribePart(const SeedFile& file, Part part, std::size_t place);
// The same for people, with the times of RoundedWindow.
std::string DescribePartRounded(const SeedFile& file, Part part, std::size_t place);
// "3.537s..3.635s", or "3.537s" for a moment. Only a very short window has microseconds.
std::string RoundedWindow(core::Duration begin, core::Duration end);

// How much there is in a seed file.
struct SeedFileSize {
  std::size_t windows = 0;
  std::size_t requests = 0;  // or recorded exports
  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
  std::size_t settings = 0;
  auto operator<=>(const SeedFileSize&) const = default;
};
SeedFileSize SizeOf(const SeedFile& file);

// Gives each window of a recurring fault with a trigger the time at which it began, so that it can be moved. Returns
// nullopt if there is no such window.
std::optional<SeedFile> AtFixedTimes(const SeedFile& file);

// Ends the storm at `end` and removes everything later. Returns nullopt if the storm is already that short.
std::optional<SeedFile> EndingAt(const SeedFile& file, core::Duration end);

// Each candidate omits a half, a quarter or an eighth of the storm, with everything that begins in that slice.
std::vector<SeedFile> WithoutATime(const SeedFile& file);

// Sets the settle time to the least that correct protocols have needed after such a storm. Returns nullopt if the file
// already has that settle time.
std::optional<SeedFile> SettlingLess(const SeedFile& file);

// Candidates with a lighter load, if there are any:
// * one client replaces all applications;
// * a single service generates traces, and rarely;
// * clients or exporters use timeouts of at most 100 ms, which also shortens the settle time.
std::vector<SeedFile> AskingLess(const SeedFile& file);

// Lowers the counts in the protocol's configuration, so that periodic work such as a snapshot happens sooner. One
// candidate lowers all counts. Each of the others lowers one count and resets the rest to their defaults. `least` has
// each count at the lowest value that a swarm draws. It is a whole configuration, because one count may bound another.
std::vector<SeedFile> WithLeastCounts(const SeedFile& file, const std::vector<core::Parameter>& least);

// Candidates with fewer nodes, the fewest first. The nodes with the lowest numbers remain and receive all requests.
// Each size has two candidates: one drops the faults of the removed nodes, and the other moves them to the remaining
// nodes.
std::vector<SeedFile> WithFewerNodes(const SeedFile& file);

// Drops the faults of the nodes in [first, first + count), and renumbers the later nodes in all faults.
void ForgetNodes(SeedFile& file, std::uint32_t first, std::uint32_t count);
// Gives each of the two nodes the faults and requests of the other.
void ExchangeNodes(SeedFile& file, std::uint32_t one, std::uint32_t other);

// Candidates with fewer clients, the fewest first. They keep the clients that still have requests, renumbered from 0.
// Some keep a few more, because all clients send requests after the storm. The last candidate does not renumber.
std::vector<SeedFile> WithFewerClients(const SeedFile& file);

// Each candidate replaces one fault with a crash or a partition, if `before` has a window of that kind. These faults
// are the easiest to understand, and the replacement keeps one bug from being reported under many causes.
std::vector<SeedFile> Plainer(const SeedFile& file, const SeedFile& before);

// Candidates with earlier times, the largest reduction first. Each scales all times down or cuts out a slice of time.
// Everything in that slice then happens at its start.
std::vector<SeedFile> Sooner(const SeedFile& file);
// Makes only one of those versions. `choose` gets their number, and returns a position.
SeedFile OneSooner(SeedFile file, absl::FunctionRef<std::size_t(std::size_t)> choose);

// The fields that hold times: those of the windows, the requests and the exports, and last the storm's duration.
std::vector<std::string*> TimesOf(SeedFile& file);
// Maps those times, and the times from which triggers wait.
void ChangeTimes(SeedFile& file, const std::function<core::Duration(core::Duration)>& change);
// Divides a duration or a range. Other text stays.
void DivideTime(std::string& text, int divisor);

// Candidates with times rounded to `unit`: first all times together, then each time alone.
std::vector<SeedFile> Rounder(const SeedFile& file, core::Duration unit);

// Its name in quotes, after a blank. Empty for a window of another kind.
std::string FaultPointOf(const faultline::scenarios::Window& window);

}  // namespace scenarios
