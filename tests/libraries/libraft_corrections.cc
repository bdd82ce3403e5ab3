// Corrections of libraft 0.15.0, one for each defect in docs/examples/libraft/README.md. A run that exposes a defect
// passes once that defect is corrected. So the library is at fault, and not its wrapper or an invariant.
//
// The linker replaces the library's functions with those below (--wrap), in a program that only tests use. The
// environment selects the active corrections: LIBRAFT_CORRECT=all, =NAME,NAME or =all,-NAME. With none, every run has
// the same digest as with the unmodified library.
#include <algorithm>
#include <array>
#include <bitset>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

// NOLINTBEGIN(readability-identifier-naming,bugprone-reserved-identifier): the library's and the linker's names
extern "C" {
#include <raft.h>

const raft_entry* logGet(raft_log* log, raft_index index);
raft_index logLastIndex(raft_log* log);
raft_term logTermOf(raft_log* log, raft_index index);
int configurationCopy(const raft_configuration* from, raft_configuration* to);
int configurationDecode(const raft_buffer* bytes, raft_configuration* to);
const raft_server* configurationGet(const raft_configuration* configuration, raft_id id);
unsigned configurationVoterCount(const raft_configuration* configuration);
void convertToFollower(raft* r);
void convertToUnavailable(raft* r);
int electionStart(raft* r);
bool electionTimerExpired(raft* r);

int __real_raft_init(raft* r, raft_io* io, raft_fsm* fsm, raft_id id, const char* address);
int __real_raft_start(raft* r);
int __real_snapshotRestore(raft* r, raft_snapshot* snapshot);
int __real_recvAppendEntries(raft* r, raft_id id, const char* address, const raft_append_entries* args);
int __real_recvInstallSnapshot(raft* r, raft_id id, const char* address, raft_install_snapshot* args);
int __real_recvRequestVote(raft* r, raft_id id, const char* address, const raft_request_vote* args);
int __real_convertToCandidate(raft* r, bool disrupt_leader);
int __real_convertToLeader(raft* r);
int __real_membershipRollback(raft* r);
int __real_electionVote(raft* r, const raft_request_vote* args, bool* granted);
void __real_tickCb(raft_io* io);
void __real_logTruncate(raft_log* log, raft_index index);
}
// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier)

namespace {

enum Defect : std::size_t {
  kOldTermCommit,
  kStaleTailAck,
  kLateAck,
  kLateSnapshotAck,
  kSoleVoterTerm,
  kLeaderWriteFails,
  kFollowerWriteFails,
  kTruncateTwice,
  kElectionWriteFails,
  kSnapshotConfiguration,
  kRestartConfiguration,
  kRollbackCompacted,
  kLateConfiguration,
  kTransferVote,
  kCompactedResend,
  kDemotedAbstains,
  kInstallWriteFails,
  kEarlySnapshotAck,
  kPreVoteDeadlock,
  kDefects
};
constexpr std::array<std::string_view, kDefects> kNames{
    "old-term-commit",        "stale-tail-ack",        "late-ack",
    "late-snapshot-ack",      "sole-voter-term",       "leader-write-fails",
    "follower-write-fails",   "truncate-twice",        "election-write-fails",
    "snapshot-configuration", "restart-configuration", "rollback-compacted",
    "late-configuration",     "transfer-vote",         "compacted-resend",
    "demoted-abstains",       "install-write-fails",   "early-snapshot-ack",
    "pre-vote-deadlock"};

std::bitset<kDefects> ReadCorrections() {
  std::bitset<kDefects> corrected;
  const char* list = std::getenv("LIBRAFT_CORRECT");
  for (absl::string_view name : absl::StrSplit(list == nullptr ? "" : list, ',', absl::SkipEmpty())) {
    const bool on = !absl::ConsumePrefix(&name, "-");
    const auto* found = std::ranges::find(kNames, std::string_view(name.data(), name.size()));
    if (name == "all") {
      corrected.set();
    } else if (found != kNames.end()) {
      corrected[static_cast<std::size_t>(found - kNames.begin())] = on;
    } else {
      std::fprintf(stderr, "LIBRAFT_CORRECT: no defect \"%.*s\"\n", static_cast<int>(name.size()), name.data());
      std::exit(3);
    }
  }
  return corrected;
}
const std::bitset<kDefects> kCorrected = ReadCorrections();

// The state that the corrections add to `struct raft`. The library is given `io`, a copy of `backend` with some
// functions replaced.
struct Extra {
  raft_io io;
  raft_io* backend;
  raft_configuration snapshot_configuration;  // of the last snapshot
  raft_index snapshot_configuration_index;
  const raft_index* verified;  // while a message is handled: the index up to which it shows that the logs agree
  bool mute;                   // during a write's callback: its result must not be sent
};
Extra& ExtraOf(raft_io* io) { return *reinterpret_cast<Extra*>(io); }
raft* RaftOf(raft_io* io) { return static_cast<raft*>(io->data); }

void RememberConfiguration(raft* r, const raft_snapshot& snapshot) {
  Extra& extra = ExtraOf(r->io);
  raft_configuration_close(&extra.snapshot_configuration);
  configurationCopy(&snapshot.configuration, &extra.snapshot_configuration);
  extra.snapshot_configuration_index = snapshot.configuration_index;
}

// The index of the last configuration entry up to `index`, otherwise that of the snapshot's configuration.
raft_index ConfigurationUpTo(raft* r, raft_index index) {
  for (; index > r->log.snapshot.last_index; --index) {
    if (logGet(&r->log, index)->type == RAFT_CHANGE) return index;
  }
  return ExtraOf(r->io).snapshot_configuration_index;
}

void Adopt(raft* r, raft_index index) {
  raft_configuration_close(&r->configuration);
  raft_configuration_init(&r->configuration);
  if (index > r->log.snapshot.last_index) {
    configurationDecode(&logGet(&r->log, index)->buf, &r->configuration);
  } else {
    configurationCopy(&ExtraOf(r->io).snapshot_configuration, &r->configuration);
  }
}

// "A server always uses the latest configuration in its log" (Ongaro's thesis, §4.1).
void AdoptLatest(raft* r) {
  const raft_index latest = ConfigurationUpTo(r, logLastIndex(&r->log));
  Adopt(r, latest);
  r->configuration_uncommitted_index = latest > r->last_applied ? latest : 0;
  r->configuration_index = latest > r->last_applied ? ConfigurationUpTo(r, latest - 1) : latest;
}

bool InstallsSnapshot(raft* r) { return r->last_stored == 0 && r->snapshot.put.data != nullptr; }

bool Votes(raft* r) {
  const raft_server* self = configurationGet(&r->configuration, r->id);
  return self != nullptr && self->role == RAFT_VOTER;
}

// A pending write, with the server's state when it began.
template <class Request>
struct Write {
  Request request;
  raft* r;
  Request* original;
  void (*done)(Request*, int);
  raft_term term;
  bool as_leader;
  raft_index first;  // the first entry of an append

  static Write* Begin(raft* r, Request* original, void (*done)(Request*, int), raft_index first) {
    return new (raft_malloc(sizeof(Write)))
        Write{{}, r, original, done, r->current_term, r->state == RAFT_LEADER, first};
  }
  // A result may be sent only to the leader that requested the write.
  void End(int status, bool mutes) {
    const bool follows =
        r->current_term == term && r->state == RAFT_FOLLOWER && r->follower_state.current_leader.id != 0;
    ExtraOf(r->io).mute = mutes && !as_leader && !follows;
    done(original, status);
    ExtraOf(r->io).mute = false;
  }
};

// appendLeaderCb and appendFollowerCb.
void AppendDone(raft_io_append* request, int status) {
  auto* write = reinterpret_cast<Write<raft_io_append>*>(request);
  raft* r = write->r;
  write->End(status, kCorrected[kLateAck]);
  if (status != 0 && kCorrected[write->as_leader ? kLeaderWriteFails : kFollowerWriteFails]) {
    // Memory must not be ahead of a disk that will never catch up, and a leader must not use an index twice.
    if (r->state == RAFT_LEADER || r->state == RAFT_CANDIDATE) convertToFollower(r);
    if (write->first <= logLastIndex(&r->log) && write->first > r->log.offset)
      __real_logTruncate(&r->log, write->first);
    if (r->state == RAFT_FOLLOWER && !InstallsSnapshot(r)) AdoptLatest(r);
  }
  raft_free(write);
}

int Append(raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count, raft_io_append_cb done) {
  raft* r = RaftOf(io);
  auto* write = Write<raft_io_append>::Begin(r, request, done, logLastIndex(&r->log) - count + 1);
  return ExtraOf(io).backend->append(io, &write->request, entries, count, AppendDone);
}

// installSnapshotCb.
void InstallDone(raft_io_snapshot_put* request, int status) {
  auto* write = reinterpret_cast<Write<raft_io_snapshot_put>*>(request);
  // The log in memory was discarded for this snapshot. Only a restart reloads the log from the disk.
  if (status != 0 && kCorrected[kInstallWriteFails]) convertToUnavailable(write->r);
  write->End(status, kCorrected[kLateSnapshotAck]);
  raft_free(write);
}

int PutSnapshot(raft_io* io, unsigned trailing, raft_io_snapshot_put* request, const raft_snapshot* snapshot,
                raft_io_snapshot_put_cb done) {
  raft* r = RaftOf(io);
  Extra& extra = ExtraOf(io);
  if (trailing == 0) {
    auto* write = Write<raft_io_snapshot_put>::Begin(r, request, done, 0);
    return extra.backend->snapshot_put(io, 0, &write->request, snapshot, InstallDone);
  }
  // takeSnapshot: a snapshot holds the configuration as of its last entry, not the latest one.
  if (kCorrected[kSnapshotConfiguration]) {
    raft_snapshot& taken = r->snapshot.pending;
    std::swap(taken.configuration, r->configuration);
    taken.configuration_index = ConfigurationUpTo(r, taken.index);
    Adopt(r, taken.configuration_index);
    std::swap(taken.configuration, r->configuration);
  }
  RememberConfiguration(r, *snapshot);
  return extra.backend->snapshot_put(io, trailing, request, snapshot, done);
}

int Send(raft_io* io, raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
  const Extra& extra = ExtraOf(io);
  raft_message sent = *message;
  if (sent.type == RAFT_IO_APPEND_ENTRIES_RESULT) {
    if (extra.mute) return RAFT_CANCELED;
    // recvAppendEntries: a success vouches for the entries that the message covers, not for the whole log.
    raft_append_entries_result& result = sent.append_entries_result;
    if (kCorrected[kStaleTailAck] && extra.verified != nullptr && result.rejected == 0)
      result.last_log_index = std::min(result.last_log_index, *extra.verified);
    // recvInstallSnapshot: entries that are only in memory must not be acknowledged.
    if (kCorrected[kEarlySnapshotAck] && result.rejected == 0)
      result.last_log_index = std::min(result.last_log_index, RaftOf(io)->last_stored);
  }
  // recvRequestVote: a candidate whose term is behind must learn the current one from the refusal.
  if (kCorrected[kPreVoteDeadlock] && sent.type == RAFT_IO_REQUEST_VOTE_RESULT)
    sent.request_vote_result.term = std::max(sent.request_vote_result.term, RaftOf(io)->current_term);
  return extra.backend->send(io, request, &sent, done);
}

}  // namespace

// NOLINTBEGIN(readability-identifier-naming,bugprone-reserved-identifier)
extern "C" {

int __wrap_raft_init(raft* r, raft_io* io, raft_fsm* fsm, raft_id id, const char* address) {
  auto* extra = new (raft_malloc(sizeof(Extra))) Extra{*io, io, {}, 0, nullptr, false};
  extra->io.append = Append;
  extra->io.snapshot_put = PutSnapshot;
  extra->io.send = Send;
  io->data = r;
  return __real_raft_init(r, &extra->io, fsm, id, address);
}

int __wrap_snapshotRestore(raft* r, raft_snapshot* snapshot) {
  RememberConfiguration(r, *snapshot);
  return __real_snapshotRestore(r, snapshot);
}

// restoreEntries: the last configuration on the disk need not be committed.
int __wrap_raft_start(raft* r) {
  const int status = __real_raft_start(r);
  if (kCorrected[kRestartConfiguration] && status == 0 && r->state == RAFT_FOLLOWER) AdoptLatest(r);
  return status;
}

int __wrap_recvAppendEntries(raft* r, raft_id id, const char* address, const raft_append_entries* args) {
  // checkLogMatchingProperty and deleteConflictingEntries: an entry that the snapshot covers is not missing.
  if (kCorrected[kCompactedResend] && args->prev_log_index <= r->log.offset && r->log.offset > 0 &&
      logTermOf(&r->log, args->prev_log_index) == 0) {
    const auto [index, term] = r->log.snapshot;
    const raft_append_entries heartbeat{args->term, index, term, 0, nullptr, 0};
    return __wrap_recvAppendEntries(r, id, address, &heartbeat);
  }
  // A message of an old term verifies nothing. Its rejection names prev_log_index, and index 0 reads as a success.
  const raft_index verified = args->term < r->current_term ? 0 : args->prev_log_index + args->n_entries;
  const bool changes = std::any_of(args->entries, args->entries + args->n_entries,
                                   [](const raft_entry& entry) { return entry.type == RAFT_CHANGE; });
  const raft_index uncommitted = r->configuration_uncommitted_index;
  ExtraOf(r->io).verified = &verified;
  const int status = __real_recvAppendEntries(r, id, address, args);
  ExtraOf(r->io).verified = nullptr;
  // appendFollowerCb: a configuration applies once it is in the log, whatever the server's role when its write ends.
  if (kCorrected[kLateConfiguration] && (changes || uncommitted != r->configuration_uncommitted_index) &&
      r->state == RAFT_FOLLOWER && !InstallsSnapshot(r)) {
    AdoptLatest(r);
  }
  return status;
}

int __wrap_recvInstallSnapshot(raft* r, raft_id id, const char* address, raft_install_snapshot* args) {
  const raft_index verified = args->last_index;
  ExtraOf(r->io).verified = &verified;
  const int status = __real_recvInstallSnapshot(r, id, address, args);
  ExtraOf(r->io).verified = nullptr;
  return status;
}

int __wrap_convertToCandidate(raft* r, bool disrupt_leader) {
  // The only voter becomes leader immediately, but still needs a new term.
  if (kCorrected[kSoleVoterTerm] && configurationVoterCount(&r->configuration) == 1) {
    if (const int status = r->io->set_term(r->io, r->current_term + 1); status != 0) return status;
    if (const int status = r->io->set_vote(r->io, r->id); status != 0) return status;
    ++r->current_term;
    r->voted_for = r->id;
  }
  const int status = __real_convertToCandidate(r, disrupt_leader);
  // After a failure the server is a follower again, and the union still holds a candidate's fields.
  if (kCorrected[kElectionWriteFails] && status != 0) r->follower_state.current_leader = {};
  return status;
}

// The entry of the committed configuration may be gone from the log. Then the snapshot has it.
int __wrap_membershipRollback(raft* r) {
  if (!kCorrected[kRollbackCompacted] || logGet(&r->log, r->configuration_index) != nullptr)
    return __real_membershipRollback(r);
  Adopt(r, r->configuration_index);
  r->configuration_uncommitted_index = 0;
  return 0;
}

// A server refuses candidates only for an election timeout after it has heard from its leader (thesis, §4.2.3). The
// library forgets the leader when it stands for election, which a server without a vote never does.
int __wrap_recvRequestVote(raft* r, raft_id id, const char* address, const raft_request_vote* args) {
  if (kCorrected[kDemotedAbstains] && r->state == RAFT_FOLLOWER && !Votes(r) && electionTimerExpired(r))
    r->follower_state.current_leader.id = 0;
  return __real_recvRequestVote(r, id, address, args);
}

// A transfer of the leadership does not give its old leader a second vote.
int __wrap_electionVote(raft* r, const raft_request_vote* args, bool* granted) {
  *granted = false;
  if (kCorrected[kTransferVote] && !args->pre_vote && r->voted_for != 0 && r->voted_for != args->candidate_id) return 0;
  if (!kCorrected[kDemotedAbstains] || Votes(r)) return __real_electionVote(r, args, granted);
  // A server answers candidates whatever its own configuration says (thesis, §4.1). To do so, it borrows a voter's id.
  const raft_server* voter = r->configuration.servers;
  while (voter->role != RAFT_VOTER) ++voter;
  const raft_id own = std::exchange(r->id, voter->id);
  const int status = __real_electionVote(r, args, granted);
  r->id = own;
  return status;
}

// tickFollower: a server stands for election until the entry that removes its vote is committed (thesis, §4.2.2).
void __wrap_tickCb(raft_io* io) {
  raft* r = RaftOf(io);
  if (!kCorrected[kDemotedAbstains] || r->state != RAFT_FOLLOWER || r->configuration_uncommitted_index == 0 ||
      Votes(r) || !electionTimerExpired(r)) {
    return __real_tickCb(io);
  }
  raft_free(r->follower_state.current_leader.address);
  r->state = RAFT_CANDIDATE;
  r->candidate_state = {0, static_cast<bool*>(raft_calloc(r->configuration.n, sizeof(bool))), false, r->pre_vote};
  if (electionStart(r) != 0) r->state = RAFT_UNAVAILABLE;
}

// With a single voter, the library assumes that the leader is that voter, and commits its whole log. A leader without a
// vote must not do so. Only the correction above allows such a leader.
int __wrap_convertToLeader(raft* r) {
  if (Votes(r)) return __real_convertToLeader(r);
  const raft_index stored = std::exchange(r->last_stored, 0);
  const int status = __real_convertToLeader(r);
  r->last_stored = stored;
  return status;
}

// appendLeaderCb: the failure of an earlier write may have removed these entries already.
void __wrap_logTruncate(raft_log* log, raft_index index) {
  if (!kCorrected[kTruncateTwice] || index <= logLastIndex(log)) __real_logTruncate(log, index);
}

// Its callers are in its own object file, so it is replaced and not wrapped (CMakeLists.txt).
void replicationQuorum(raft* r, raft_index index) {
  const raft_term term = index > r->commit_index ? logTermOf(&r->log, index) : 0;
  // Count replicas only for an entry of the leader's own term (Raft, §5.4.2).
  if (term == 0 || (kCorrected[kOldTermCommit] && term != r->current_term)) return;
  unsigned holders = 0;
  for (unsigned i = 0; i < r->configuration.n; ++i) {
    const bool votes = r->configuration.servers[i].role == RAFT_VOTER;
    holders += votes && r->leader_state.progress[i].match_index >= index ? 1 : 0;
  }
  if (2 * holders > configurationVoterCount(&r->configuration)) r->commit_index = index;
}
}
// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier)
