// Prints the definitions of generated.h: generate VDSO. It runs during the build, so faultline itself does not link
// libseccomp.
#include <asm/prctl.h>
#include <fcntl.h>
#include <seccomp.h>
#include <sys/mman.h>

#include <cstdio>
#include <cstdlib>
#include <initializer_list>

#include "sim/programs/generated.h"

namespace {

void Require(bool holds, const char* step) {
  if (holds) return;
  std::fprintf(stderr, "generate: %s failed\n", step);
  std::exit(1);
}

void Allow(scmp_filter_ctx filter, int call, std::initializer_list<scmp_arg_cmp> conditions) {
  Require(seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call, conditions.size(), conditions.begin()) == 0, "a rule");
}

std::FILE* Export(scmp_filter_ctx filter) {
  std::FILE* file = std::tmpfile();
  Require(file != nullptr && seccomp_export_bpf(filter, fileno(file)) == 0, "seccomp_export_bpf");
  seccomp_release(filter);
  Require(std::fseek(file, 0, SEEK_SET) == 0, "fseek");
  return file;
}

// Every call stops its thread, except those that change only the process's private memory. With a fixed layout,
// the tracer also sees large mappings (placement.cc) and those for generated code (processor.cc).
std::FILE* CompileFilter(bool has_fixed_layout) {
  // The build machine's kernel must not decide which actions exist.
  Require(seccomp_api_set(1) == 0, "seccomp_api_set");
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_TRACE(0));
  Require(filter != nullptr && seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_TRAP) == 0, "seccomp_init");
  const auto allow = [&](int call, std::initializer_list<scmp_arg_cmp> conditions) { Allow(filter, call, conditions); };
  for (const int call : {SCMP_SYS(brk), SCMP_SYS(mprotect), SCMP_SYS(munmap)}) allow(call, {});
  constexpr scmp_datum_t kKindOfMapping = MAP_TYPE | MAP_ANONYMOUS | MAP_HUGETLB | MAP_LOCKED;
  constexpr scmp_arg_cmp kIsPrivate{3, SCMP_CMP_MASKED_EQ, kKindOfMapping, MAP_PRIVATE | MAP_ANONYMOUS};
  if (has_fixed_layout) {
    constexpr scmp_datum_t kLargeSizes = ~(sim::programs::kHugePageBytes - 1);
    constexpr scmp_arg_cmp kIsData{2, SCMP_CMP_MASKED_EQ, PROT_EXEC, 0};
    allow(SCMP_SYS(mmap), {{1, SCMP_CMP_MASKED_EQ, kLargeSizes, 0}, kIsData, kIsPrivate});
    allow(SCMP_SYS(mmap),
          {kIsData, {3, SCMP_CMP_MASKED_EQ, kKindOfMapping | MAP_FIXED, kIsPrivate.datum_b | MAP_FIXED}});
    allow(SCMP_SYS(mremap), {{2, SCMP_CMP_MASKED_EQ, kLargeSizes, 0}});
  } else {
    allow(SCMP_SYS(mmap), {kIsPrivate});
    allow(SCMP_SYS(mremap), {});
  }
  allow(SCMP_SYS(madvise), {{2, SCMP_CMP_EQ, MADV_DONTNEED, 0}});
  for (const scmp_datum_t request : {ARCH_SET_FS, ARCH_GET_FS, ARCH_SET_GS, ARCH_GET_GS})
    allow(SCMP_SYS(arch_prctl), {{0, SCMP_CMP_EQ, request, 0}});
  return Export(filter);
}

// Syscall user dispatch catches all calls but those of inside/switches.cc. A program could jump there, so this filter
// kills the process unless the call is one that the tracer needs. None of them sends a packet or writes to a file.
std::FILE* CompileFilterInside() {
  Require(seccomp_api_set(1) == 0, "seccomp_api_set");
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_KILL);
  Require(filter != nullptr, "seccomp_init");
  for (const int call :
       {SCMP_SYS(futex), SCMP_SYS(rt_sigreturn), SCMP_SYS(rt_sigprocmask), SCMP_SYS(brk), SCMP_SYS(mmap),
        SCMP_SYS(munmap), SCMP_SYS(mremap), SCMP_SYS(mprotect), SCMP_SYS(madvise), SCMP_SYS(mincore), SCMP_SYS(close),
        SCMP_SYS(clone), SCMP_SYS(prctl), SCMP_SYS(getpid), SCMP_SYS(getppid), SCMP_SYS(exit_group)})
    Allow(filter, call, {});
  Allow(filter, SCMP_SYS(open), {{1, SCMP_CMP_MASKED_EQ, ~scmp_datum_t{O_RDWR}, 0}});
  for (const int call : {SCMP_SYS(pread64), SCMP_SYS(pwrite64)})
    Allow(filter, call, {{0, SCMP_CMP_EQ, sim::programs::kDescriptorOfMemory, 0}});
  return Export(filter);
}

void PrintBytes(const char* name, std::FILE* file) {
  Require(file != nullptr, name);
  std::printf("const std::string_view %s = \"", name);
  for (int byte = std::fgetc(file); byte != EOF; byte = std::fgetc(file)) std::printf("\\%o", byte);
  std::puts("\"sv;");
  std::fclose(file);
}

void PrintCallNames() {
  std::puts("const std::array<const char*, 512> kCallNames = {");
  for (int number = 0; number < 512; ++number) {
    char* name = seccomp_syscall_resolve_num_arch(SCMP_ARCH_X86_64, number);
    std::printf("\"%s\",\n", name == nullptr ? "" : name);
    std::free(name);
  }
  std::puts("};");
}

}  // namespace

int main(int count, char** arguments) {
  Require(count == 2, "reading the arguments");
  std::puts("#include \"sim/programs/generated.h\"\nnamespace sim::programs {\nusing namespace std::literals;");
  PrintBytes("kVdsoImage", std::fopen(arguments[1], "rb"));
  PrintBytes("kSeccompFilter", CompileFilter(false));
  PrintBytes("kSeccompFilterOfFixedLayout", CompileFilter(true));
  PrintBytes("kSeccompFilterInside", CompileFilterInside());
  PrintCallNames();
  std::puts("}");
}
