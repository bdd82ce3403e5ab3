// FifoSession: the guarantees of one TCP connection, over a network that loses, duplicates and reorders packets
// (Postel, RFC 793, §1.5, §3.4). Messages are numbered in each direction, delivered in order, and resent until they are
// acknowledged. Messages of older connections are ignored.
//
// The opener names a connection by its incarnation and a counter, so its connections are ordered. The incarnation is
// durable before any of its messages is sent. The acceptor adds a name of its own, since it may forget the connection
// without the opener noticing.
//
// A session is a value and sends nothing: its owner sends and resends. Messages carry a `stamp`. A message without one
// may still carry `received` as an acknowledgement.
#pragma once

#include <algorithm>
#include <bit>
#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "protocols/core/pool.h"
#include "protocols/core/variants.h"

namespace replication::inline shipped {

// An incarnation (`life`) and a counter. A node never uses a name twice, and never uses the default.
struct EndName {
  std::uint32_t life{};
  std::uint32_t count{};
  auto operator<=>(const EndName&) const = default;
  void AppendTo(std::string& out) const { out += std::to_string(life) + '.' + std::to_string(count); }
};
struct Connection {
  EndName opener;
  EndName acceptor;  // the default: not known to the opener yet
  bool operator==(const Connection&) const = default;
  bool accepted() const { return acceptor != EndName{}; }
  // "2.1~1.3": connection 1 of the opener's incarnation 2, to leadership 3 of the acceptor's incarnation 1.
  void AppendTo(std::string& out) const {
    opener.AppendTo(out);
    out += '~';
    acceptor.AppendTo(out);
  }
};
struct Stamp {
  Connection connection;
  std::uint64_t number{};  // from 1, in each direction
  std::uint64_t ack{};     // cumulative acknowledgement for the other direction
  // "2.1~1.3 #7 ack 5"
  void AppendTo(std::string& out) const {
    connection.AppendTo(out);
    out += " #" + std::to_string(number) + " ack " + std::to_string(ack);
  }
};

// Slows resending down while a message stays unacknowledged (RFC 6298, §5.5). On a slow link the copies would otherwise
// delay the acknowledgements, and so cause more copies.
struct Backoff {
  static constexpr std::uint32_t kPrompt = 4;    // periods in which every resend is due
  static constexpr std::uint32_t kLongest = 16;  // periods between two resends

  std::uint64_t awaited{};  // the number of the message that is being timed
  std::uint32_t age{};      // the periods for which it has been overdue
  std::uint32_t quiet{};    // its first periods have no resend, because the message before it took long

  // Call once in each period.
  bool IsDue(std::uint64_t acknowledged, std::uint64_t overdue) {
    if (acknowledged >= overdue) {
      *this = {};
      return false;
    }
    if (acknowledged >= awaited) *this = {overdue, 0, age > kPrompt ? std::min(age, kLongest) / 2 : 0};
    ++age;
    return age > quiet && (age <= kPrompt || std::has_single_bit(age) || age % kLongest == 0);
  }
};

// One end. `Content` is the variant of the messages that travel in it.
template <class Content>
struct FifoSession {
  Connection connection;
  std::uint64_t sent{};                 // the last number assigned
  std::uint64_t received{};             // all messages up to this number were delivered
  std::uint64_t overdue{};              // messages up to this number should be acknowledged by now
  core::Queue<Content> unacknowledged;  // in order, ending with number `sent`
  // Messages that arrived out of order, indexed by number: the first slot is for received + 1.
  core::Queue<std::optional<Content>> early;
  Backoff backoff{};

  bool open() const { return connection != Connection{}; }
  std::uint64_t acknowledged() const { return sent - unacknowledged.size(); }

  // At the opener: whether a message with this connection belongs to the session. The first such message supplies the
  // acceptor's name.
  bool MatchAsOpener(const Connection& theirs) {
    if (theirs.opener != connection.opener) return false;
    if (!connection.accepted()) connection.acceptor = theirs.acceptor;
    return theirs == connection;
  }
  // The same at the acceptor. The opener sends its first messages before it knows the acceptor's name.
  bool MatchesAsAcceptor(const Connection& theirs) const {
    return theirs.opener == connection.opener && (theirs.acceptor == connection.acceptor || !theirs.accepted());
  }
  // At the acceptor: whether the opener asks for a newer connection than this one.
  bool IsSupersededBy(const Connection& theirs) const {
    return !theirs.accepted() && theirs.opener > connection.opener;
  }

  // Stamps the message, and keeps it until it is acknowledged.
  template <class M>
  const M& Stamped(M message) {
    message.stamp = {connection, ++sent, received};
    return std::get<M>(unacknowledged.emplace_back(std::move(message)));
  }

  // The other end has all messages up to `ack`. An acknowledgement of unsent messages is ignored.
  void Acknowledge(std::uint64_t ack) {
    if (ack > sent) return;
    if (const std::uint64_t known = acknowledged(); known < ack) Forget(ack - known);
  }

  // Whether the message is the next in order. An early message is buffered, and a duplicate is dropped.
  template <class M>
  bool Takes(const M& message) {
    if (message.stamp.number <= received) return false;
    const std::uint64_t place = message.stamp.number - received - 1;
    if (place == 0) {
      Advance();
      return true;
    }
    if (place < kFarthest) Buffer(message, place);
    return false;
  }
  // The buffered message that is now next in order, if any.
  std::optional<Content> Next() {
    if (early.empty() || !early.front()) return std::nullopt;
    std::optional<Content> next(std::move(early.front()));
    Advance();
    return next;
  }
  // Like Next, but calls `take(message)`, which may destroy the session. False: there is none.
  template <class Take>
  bool TakeNext(Take&& take) {
    if (early.empty() || !early.front()) return false;
    Content& next = *early.front();
    core::VisitInline(
        [&]<class M>(const M&) {
          const M message = std::get<M>(std::move(next));
          early.pop_front();
          ++received;
          take(message);
        },
        next);
    return true;
  }

  // Call it periodically, at intervals longer than a round trip. Calls `send(message)`, with an updated stamp, for each
  // message that has been unacknowledged since before the previous call.
  template <class F>
  void ForEachOverdue(F&& send) {
    for (Content& content : unacknowledged) {
      std::visit(
          [&](auto& message) {
            if (message.stamp.number > overdue) return;
            message.stamp.connection = connection;
            message.stamp.ack = received;
            send(std::as_const(message));
          },
          content);
    }
    overdue = sent;
  }
  // Like ForEachOverdue, but with a backoff, which a link of limited bandwidth needs.
  template <class F>
  void ForEachDue(F send) {
    if (backoff.IsDue(acknowledged(), overdue)) ForEachOverdue(send);
    overdue = sent;
  }

 private:
  // Messages further ahead are dropped; they will be resent.
  static constexpr std::uint64_t kFarthest = 1 << 14;

  [[gnu::noinline]] void Forget(std::uint64_t count) {
    for (; count > 0; --count) unacknowledged.pop_front();
  }
  // Not inline: in a handler, the compiler would take this for a rare path and optimise it for size.
  template <class M>
  [[gnu::noinline]] void Buffer(const M& message, std::uint64_t place) {
    if (place >= early.size()) {
      for (std::uint64_t slots = early.size(); slots < place; ++slots) early.emplace_back(std::nullopt);
      early.emplace_back(std::in_place, message);
    } else if (std::optional<Content>& slot = early[place]; !slot) {
      slot.emplace(message);
    }
  }
  void Advance() {
    ++received;
    if (!early.empty()) early.pop_front();
  }
};

}  // namespace replication::inline shipped
