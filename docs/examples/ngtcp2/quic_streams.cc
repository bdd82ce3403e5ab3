// A stream delivers the bytes that were written, in order and once, and acknowledges none before it has them.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"
#include "quic_facts.h"

namespace {

using invariants::Ruling;
using invariants::Story;

struct QuicStreams {
  struct Ends {
    std::uint64_t written{};
    std::uint64_t delivered{};
    bool finished{};
  };
  core::Map<quic::Flow, Ends> flows;

  Ruling On(core::NodeId, const quic::StreamWritten& f) {
    Ends& ends = flows[f.flow];
    ends.written = std::max(ends.written, f.end);
    ends.finished |= f.fin;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const quic::StreamDelivered& f) {
    Ends& ends = flows[f.flow];
    const auto broken = [&](const char* how) {
      return Ruling::Broken(core::Texts(node, " is given ", f.size, " bytes at ", f.offset, " of ", f.flow, ": ", how));
    };
    if (f.offset != ends.delivered) return broken("they do not follow the last ones");
    ends.delivered += f.size;
    if (!f.intact || ends.delivered > ends.written) return broken("they are not what was written");
    if (f.fin && !(ends.finished && ends.delivered == ends.written)) return broken("the stream ends too early");
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const quic::StreamAcknowledged& f) {
    const std::uint64_t delivered = flows[f.flow].delivered;
    if (f.end <= delivered) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts(node, " is told that ", f.end, " bytes of ", f.flow, " arrived; ", delivered, " did"));
  }
};

void Tell(Story& story, std::uint64_t second_offset) {
  story(0, quic::StreamWritten{{}, 20, true});
  story(1, quic::StreamDelivered{{}, 0, 10, true, false});
  story(1, quic::StreamDelivered{{}, second_offset, 10, true, true});
  story(0, quic::StreamAcknowledged{{}, 20});
}
void Accepted(Story& story) { Tell(story, 10); }
void Rejected(Story& story) { Tell(story, 0); }
REGISTER_INVARIANT("quic-streams", QuicStreams,
                   "a stream delivers what was written, in order and once, and acknowledges only what arrived",
                   "RFC 9000, §2.2, §4.5 and §13.1", quic::StreamWritten, quic::StreamDelivered,
                   quic::StreamAcknowledged);

}  // namespace
