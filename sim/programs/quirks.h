// The quirks (sim/quirks.h) of whole programs: those of the simulated kernel, and of the nodes and clients around it.
// A program takes another course if it finds a new facility, so a seed file names the edition of its kernel.
#pragma once

#include <cstdint>

namespace sim::programs {

inline constexpr std::uint32_t kKernelEdition = 6;

struct Quirks {
  std::uint32_t edition = kKernelEdition;  // only to be written into seed files

  // --- before 0.2.0 ---
  bool has_plain_defaults = edition < 2;  // see kPlainKernel
  bool lacks_async_io = edition < 2;
  bool lacks_ipv6 = edition < 2;
  bool lacks_socket_diagnostics = edition < 2;
  bool lacks_priority_inheritance = edition < 2;
  bool has_few_system_files = edition < 2;  // in /proc and /sys
  bool hides_signal_dispositions = edition < 2;
  bool has_exact_file_times = edition < 2;      // instead of those of the last tick
  bool allows_unaligned_buffers = edition < 2;  // with O_DIRECT
  bool full_disk_shows_free_space = edition < 2;
  bool every_yield_waits = edition < 2;
  bool never_traps_cpuid = edition < 2;
  bool misses_stores_after_mprotect = edition < 2;
  bool has_fixed_stack_limit = edition < 2;
  bool treats_loss_as_damage = edition < 2;  // of a member's data, even within the disk budget

  // --- before 0.3.0 ---
  bool has_false_auxiliary_vector = edition < 3;  // AT_EXECFN is "/dev/fd/0", and /proc/PID/auxv is missing
  bool programs_lack_host_names = edition < 3;
  bool has_small_semaphore_sets = edition < 3;  // as before Linux 3.19
  bool ignores_scheduling_policies = edition < 3;
  bool forgets_hard_links = edition < 3;           // a file is known only by the name that was used last
  bool copies_all_or_nothing = edition < 3;        // between the memories of processes
  bool destroys_async_io_unnoticed = edition < 3;  // no waiting thread looks again
  bool reconfiguring_syncs = edition < 3;          // the whole disk
  bool hides_new_commands_files = edition < 3;     // after a change of the command
  bool is_ready_after_read = edition < 3;          // the first request is a read, which the history omits
  bool accepts_any_signal = edition < 3;           // none is inexcusable
  bool blames_excused_exits = edition < 3;
  bool any_output_is_write = edition < 3;  // a member counts as having written once it prints or changes a file
  bool accepts_untried_operations = edition < 3;
  bool wiped_members_skip_rejoin = edition < 3;
  bool tests_skip_set_up = edition < 3;            // they do not wait for it
  bool takes_tests_at_their_word = edition < 3;    // a failure is a violation and a pass holds, whatever the faults did
  bool blames_unconnected_backends = edition < 3;  // their lost spans are a violation, and no mistake of the set-up
  bool shows_real_machine = edition < 4;  // its processor and paths; the real kernel loads programs and places mappings
  bool volumes_hide_assertions = edition < 4;
  bool keeps_leak_sanitizer = edition < 4;
  bool ignores_sanitizer_reports = edition < 4;
  bool tries_no_other_start = edition < 4;  // a failed first start is not tried under other seeds

  // --- before 0.4.0 ---
  bool ignores_image_settings = edition < 5;  // its users and its stop signal
  bool ignores_junit_files = edition < 5;
  bool ignores_traces_protocol = edition < 5;  // OTEL_EXPORTER_OTLP_TRACES_PROTOCOL
  bool has_short_grpc_errors = edition < 5;
  bool sends_only_traceparent = edition < 5;  // and no headers of B3 or Jaeger
  bool keeps_few_keys = edition < 5;          // for the final reads
  bool first_write_may_be_large = edition < 5;
  bool settles_although_stuck = edition < 5;
  bool waits_for_all_operations = edition < 5;  // also for those with only `begin`

  // --- before 0.5.0 ---
  bool vdso_lacks_raw_clock = edition < 6;
  bool checkout_lacks_blocks = edition < 6;  // in the unchanged files of a test's checkout
  bool restarts_every_member = edition < 6;  // at the end of the faults, whatever `run.core` says
  bool final_reads_ask_once = edition < 6;
  bool short_test_names = edition < 6;  // from JUnit files
  bool forbids_resends = edition < 6;   // `match-monotone` also judges the next index
  // A node's fact means its own entry if it has one, and a loss violates no rule on commits before the next commit.
  bool trusts_own_entries = edition < 6;
};

}  // namespace sim::programs
