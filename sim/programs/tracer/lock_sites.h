// Lock sites: the places at which a program's threads meet. These are its atomic instructions, and both sides of each
// call of a function such as pthread_mutex_lock or Go's runtime.chansend.
//
// Calls tell one use of a lock from another, which the instruction inside the lock cannot. The C library, Go's runtime
// and the sanitizers have no sites, since their own locks would take most of the stalls.
#pragma once

#include "sim/programs/kernel/elf_file.h"
#include "sim/programs/tracer/sites.h"

namespace sim::programs {

Sites FindLocks(const ElfFile& file);

}  // namespace sim::programs
