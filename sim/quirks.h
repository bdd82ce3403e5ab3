// Quirks: the former behaviours of the model that a seed file needs in order to repeat its run.
//
// A seed file names the edition of the model that it was found with. Loading it turns that number into these flags, as
// in `Quirks{2}`, and no other code asks for the number. Add a quirk only if a stored run would otherwise take another
// course: a corrected verdict applies to old files too. Better still, let the loader write the former behaviour into
// the scenario, as an ordinary field. Whole programs have quirks of their own, in programs/quirks.h.
#pragma once

#include <cstdint>

namespace sim {

inline constexpr std::uint32_t kModelEdition = 4;

struct Quirks {
  std::uint32_t edition = kModelEdition;  // only to be written into seed files

  // --- before 0.5.0 ---
  bool keeps_no_connections = edition < 2;  // each export has a connection of its own, also with gRPC
  bool lacks_tail_loss_probe = edition < 2;
  bool repeats_victims = edition < 2;        // two drawn targets of a fault may choose the same node
  bool forgets_queued_delays = edition < 2;  // a delayed packet on a FIFO link does not lengthen the time to settle

  // --- before 0.6.0 ---
  bool lacks_audit = edition < 3;             // only the readers' sample of the traces is queried
  bool cuts_late_faults = edition < 4;        // a typed fault lengthens the default duration only if it begins later
  bool tcp_has_duplicates = edition < 4;      // unless the scenario names its transport
  bool ignores_slowest_answer = edition < 4;  // of the protocol's Needs
  bool settles_briefly_once_violated = edition < 4;
  bool accepts_any_delay_until = edition < 4;  // also a stage that a backend's answers cannot show

  // --- a seed file has a field for each of these ---
  bool overwrites_promises =
      false;  // clients leave no acknowledged write untouched; see tools/binding/workloads/promises.h
  bool ignores_progress = false;      // the run settles only for the time that its settings need
  bool loses_given_up_spans = false;  // although they may yet arrive; see facts::LossesAllowed

  // `replay` tries this if a file's violation now comes sooner: an invariant with an alarm judges only at the end.
  bool lacks_alarms = false;
};

}  // namespace sim
