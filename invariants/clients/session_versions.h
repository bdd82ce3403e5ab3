// White-box checks of the session guarantees (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data",
// 1994). Every reply names the version of the replicated state that it read or created. Each guarantee is therefore one
// comparison per reply, and it finds violations that clients did not happen to observe. The checks apply if the
// protocol reports versions and promises the guarantees.
//
// Versions that count per key say nothing about the order of two keys, so each key is then checked by itself.
#pragma once

#include <algorithm>
#include <utility>

#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants {

// The latest versions that a client has read and written.
struct SessionVersions {
  bool writes{};  // the pending request is a write
  core::Index read;
  core::Index written;
};

// The common part of the four guarantees. `Compare` receives the session and the reply, before the reply updates the
// session.
template <class Compare>
struct SessionRule {
  static constexpr std::string_view kNoOccasion = Compare::kNoOccasion;
  static constexpr Traits kTraits = internal::TraitsOf<Compare>();

  core::List<SessionVersions> sessions;  // by client
  core::List<std::uint64_t> keys{};      // by client: of the pending request
  core::Map<std::pair<core::ClientId, std::uint64_t>, SessionVersions> by_key{};

  Ruling On(core::NodeId, const facts::SessionGuaranteesPromised&) { return Ruling::Noted(); }
  Ruling On(core::NodeId, const facts::Invoked& f) {
    const std::size_t client = core::Number(f.request.client);
    if (client >= sessions.size()) sessions.resize(client + 1);
    if (client >= keys.size()) keys.resize(client + 1);
    keys[client] = f.key;
    sessions[client].writes = f.function == facts::Operation::kWrite;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Returned& f) {
    if (f.version.value == 0 && !f.per_key) return Ruling::Noted();  // no version was reported
    SessionVersions& session = SessionOf(f);
    if (f.version.value == 0 && session.writes) return Ruling::Noted();  // but a read of version 0 found no write
    Ruling ruling = Compare()(session, f);
    core::Index& latest = session.writes ? session.written : session.read;
    latest = std::max(latest, f.version);
    return ruling;
  }

 private:
  SessionVersions& SessionOf(const facts::Returned& f) {
    const std::size_t client = core::Number(f.request.client);
    if (!f.per_key) return sessions[client];
    SessionVersions& session = by_key[{f.request.client, keys[client]}];
    session.writes = sessions[client].writes;
    return session;
  }
};

// "c1#4 was answered by n2 from i7, although its session had …"
inline Ruling SessionBroken(const facts::Returned& f, const std::string& what, core::Index version) {
  return Ruling::Broken(core::Text(f.request) + " was answered by " + core::Text(f.replica) + " from " +
                        core::Text(f.version) + ", although its session had " + what + " " + core::Text(version));
}

// For examples: client 0 writes, reads twice, and writes again, at these versions. Version 0 skips the operation.
inline void TellSession(Story& story, std::uint64_t written, std::uint64_t read, std::uint64_t read_again,
                        std::uint64_t written_again) {
  std::uint64_t sequence = 0;
  const auto tell = [&](facts::Operation function, std::uint64_t version) {
    if (version == 0) return;
    const core::RequestId request{core::ClientId{0}, ++sequence};
    story(9, facts::Invoked{request, function, 1, sequence, {}});
    story(9, facts::Returned{request, std::nullopt, {}, {version}, {}});
  };
  tell(facts::Operation::kWrite, written);
  tell(facts::Operation::kRead, read);
  tell(facts::Operation::kRead, read_again);
  tell(facts::Operation::kWrite, written_again);
}

}  // namespace invariants
