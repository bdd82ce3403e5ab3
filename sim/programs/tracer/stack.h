// Stack: names the functions in which a thread is, and their lines if the program has them. It uses elfutils' libdw.
#pragma once

#include <sys/user.h>

#include <string>
#include <vector>

#include "sim/programs/kernel/cpu.h"

namespace sim::programs {

// "pthread_mutex_lock < Transfer (bank.cc:12) < main (bank.cc:30)": the first functions that are the program's own, and
// the one that they have called. Empty: no name is known.
std::string DescribeStack(Cpu& thread, const user_regs_struct& registers);

// The program's own functions from the innermost, also inlined ones, and those of the system that they have called.
// Each is like "Transfer (bank.cc:12)", or "bank+0x11c9" without symbols.
std::vector<std::string> ListStack(Cpu& thread, const user_regs_struct& registers);

}  // namespace sim::programs
