// The messages, timers, requests, replies and facts of a cluster of programs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "protocols/collector/messages.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/facts/answer_facts.h"
#include "protocols/core/facts/backend_facts.h"
#include "protocols/core/facts/foreign_facts.h"
#include "protocols/core/facts/maelstrom_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/pipeline_facts.h"
#include "protocols/core/facts/program_facts.h"
#include "protocols/core/facts/query_facts.h"
#include "protocols/core/facts/workload_facts.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"
#include "sim/programs/packet.h"
#include "tools/programs/acts.h"

namespace tools::programs {

struct Packet {
  sim::programs::Packet content;
  // False for a bare acknowledgement or a probe.
  [[nodiscard]] bool ConcernsProgram() const;
  void AppendTo(std::string& text) const;
};
// Of Maelstrom's protocol.
struct Line {
  std::string text;
  void AppendTo(std::string& out) const;
};
// A Packet is for the kernel. Other messages are for the process: they wait in a pause, and are lost while it is down.
using Message = std::variant<Packet, collector::Call, Line>;
acts::Sends SendOf(std::uint32_t to, const Message& message);

// All timers but kKernel belong to the process, and end with it.
struct Timer {
  enum class Kind : std::uint8_t { kKernel, kProcess };
  Kind kind{};
  std::uint64_t number = 0;
  bool operator==(const Timer&) const = default;
  void AppendTo(std::string& text) const { text += kind == Kind::kKernel ? "of the kernel" : "of the process"; }
};

struct Request {
  std::optional<facts::Operation> function{};  // unset: it is no part of the history of the registers
  std::uint64_t key = 0;
  std::uint64_t value = 0;  // unique in the run
  core::NodeId node{};      // the server to ask
  // Instead of `function`: for a Maelstrom node, or for a workload with a model.
  std::variant<core::None, facts::OperationCalled, core::ClientCall> call{};
  bool is_final = false;  // see final_reader.h
  bool in_history = true;

  // Not for a facts::OperationCalled.
  [[nodiscard]] facts::Operation ReadOrWrite() const;
  void AppendTo(std::string& text) const;
};

struct Reply {
  // As in Jepsen: the operation has happened, will never happen, or may happen.
  enum class Type : std::uint8_t { kOk, kFail, kInfo };
  Type type{};
  std::optional<std::uint64_t> value{};
  core::NodeId node{};  // of the request
  std::string error{};

  [[nodiscard]] bool ok() const { return type == Type::kOk; }
  [[nodiscard]] bool failed() const { return type == Type::kFail; }
  // The value, or else the beginning of the error.
  [[nodiscard]] std::string Content() const;
  void AppendTo(std::string& text) const;
};

// The node has dropped its entries up to `index`, since a snapshot of its own covers them. Only stories use it.
struct LogCompacted {
  core::Index index;
};

// Facts about the program's own protocol; see facts/announcements.h.
using AnnouncedFact =
    std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LogRecovered, facts::EntryAppended,
                 facts::LogTruncated, facts::MatchAdvanced, facts::Committed, facts::EntryApplied, facts::SnapshotTaken,
                 facts::SnapshotRestored, facts::MembershipAdopted, facts::ViewRecovered, facts::IncarnationTaken,
                 facts::MemberAnswered, facts::MemberAccused, facts::MemberDeclaredDead, facts::MemberSeen,
                 LogCompacted, facts::CommittedUnsaved, facts::LogComplete, facts::PromisesRecovered,
                 facts::FactImpossible>;

using ObservedFact =
    std::variant<facts::LibraryStarted, facts::LibraryFailed, facts::SpanEmitted, facts::SpanDropped,
                 facts::SpanConfirmed, facts::ExporterLevel, facts::ChildStarted, facts::SpanStored,
                 facts::SpanAcknowledged, facts::StoreShared, facts::StoreEmptied, facts::BehindPrograms,
                 facts::ExportAcknowledged, facts::SpanRefused, facts::SpanAltered, facts::ServesSet,
                 facts::ServesCounter, facts::ServesRegisters, facts::OperationCalled, facts::OperationEnded,
                 facts::Echoed, facts::IdGenerated, facts::FinalValue, facts::FinalReadsMissed, facts::DiskBetrayed,
                 facts::RestartSucceeded, facts::RestartFailed, facts::AssertionHeld, facts::AssertionFailed,
                 facts::CallEnded, facts::MessagesCounted, facts::SpreadMeasured, facts::SuccessesCounted>;

using ReaderFact = core::JoinVariants<facts::OfReaders, std::variant<facts::AnswerFlawed>>;

using Fact = core::JoinVariants<ObservedFact, AnnouncedFact, ReaderFact>;

}  // namespace tools::programs
