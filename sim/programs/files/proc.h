// The folders of processes in /proc, in the formats of proc(5). Their inodes are made anew for each walk.
#pragma once

#include <string>
#include <string_view>

#include "sim/programs/files/inode.h"

namespace sim::programs::files {

// The Inode::list of /proc itself.
void ListProcesses(ProcListing& listing);
// The entries that a folder has now. With a name, it may leave the others out.
Entries ListProc(Call& call, Inode& folder, std::string_view only = {});
// The present text of a generated file. Throws Errno{ESRCH} if its process has ended.
std::string GenerateText(Call& call, const Inode& file);

// The unit of times in /proc.
inline constexpr Duration kTick = std::chrono::milliseconds(10);

// printf, for at most a page of text.
[[gnu::format(printf, 1, 2)]] std::string Printed(const char* format, ...);

}  // namespace sim::programs::files
