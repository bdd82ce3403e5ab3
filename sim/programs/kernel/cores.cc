#include "sim/programs/kernel/cores.h"

#include <elf.h>

#include <algorithm>
#include <cstring>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

// The file with the entry point. It need not be the lowest mapping: a static position-independent program is not.
std::string RealExecutableOf(const Process& process, const Cpu& cpu) {
  Elf64_auxv_t entry{};
  for (std::size_t at = 0; at < process.auxiliary_vector.size() && entry.a_type != AT_ENTRY; at += sizeof entry)
    std::memcpy(&entry, &process.auxiliary_vector[at], sizeof entry);
  for (const Mapping& mapping : cpu.Mappings()) {
    if (mapping.begin <= entry.a_un.a_val && entry.a_un.a_val < mapping.end) return mapping.path;
  }
  return process.executable;
}

std::map<std::string, std::string> LibrariesInRoot(const Kernel& kernel, const Cpu& cpu) {
  std::map<std::string, std::string> libraries;
  if (!kernel.plan.root) return libraries;
  const std::vector<Mapping> mappings = cpu.Mappings();
  for (const auto& [place, input] : kernel.files.inputs()) {
    const std::string& path = place.second;
    const std::string real = (input.file.target.empty() ? input.file : kernel.plan.root->Follow(path)).contents;
    if (!real.empty() && std::ranges::count(mappings, real, &Mapping::path) > 0)
      libraries[path.substr(path.rfind('/') + 1)] = real;
  }
  return libraries;
}

}  // namespace

CoreFile CoreFileOf(const Thread& selected, int signal) {
  const Process& process = selected.process;
  std::map<int, const Cpu*> threads;
  for (const Thread* thread : process.threads) threads[thread->id] = thread->cpu.get();
  Cpu& cpu = *selected.cpu;
  return {process.id, RealExecutableOf(process, cpu),
          [&cpu, threads, signal](const std::string& path) { return cpu.WriteCore(path, threads, signal); },
          LibrariesInRoot(selected.call.kernel, cpu)};
}

}  // namespace sim::programs
