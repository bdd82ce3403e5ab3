// The boundary between a node and the machine. Only bytes cross it, so sockets and files are compiled once.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "protocols/core/env.h"
#include "protocols/core/parameter_fields.h"
#include "tools/runtime/http.h"

namespace tools::runtime {

// The machine, as a node sees it (server.cc). Journal 0 is the node's journal, and the others are its extra files.
class Platform : public core::Clocks, public core::Devices {
 public:
  // False: a frame for this peer would be dropped, and must not be sent.
  [[nodiscard]] virtual bool CanSend(std::uint32_t to) const = 0;
  virtual void Send(std::uint32_t to, std::string_view frame) = 0;
  // The caller appends one record to the result at once.
  virtual std::string& AddRecord(std::uint32_t journal) = 0;
  // The next record of journal 0 replaces all earlier ones.
  virtual void BeginCheckpoint() = 0;
  // Whether the disk has room for one. A change is logged.
  virtual bool CheckRoomForCheckpoint() = 0;
  [[nodiscard]] virtual bool LogsFacts() const = 0;
  virtual void LogFact(std::string_view fact) = 0;
  // Why the node must not be given this request now, or an empty string.
  [[nodiscard]] virtual std::string WhyUnavailable(const HttpRequest& request) const = 0;

 protected:
  ~Platform() = default;
};

// A node's types and configuration.
struct Description {
  std::vector<std::string> records, facts;  // the shape of each alternative
  std::vector<std::string> fact_names;
  std::string frames;  // their shape
  std::uint32_t journals{};
  std::vector<core::Parameter> parameters;  // all of them
  // When a core::ProcessNode crashes, the simulator announces the facts of its surviving records. A real process
  // cannot.
  bool kill_loses_facts{};
};

// A node, as the machine sees it (driver.h). Functions that take bytes return false if they cannot read them.
class Service {
 public:
  virtual ~Service() = default;

  virtual absl::Status Configure(std::uint32_t nodes, const std::vector<core::Parameter>& parameters) = 0;
  [[nodiscard]] virtual Description Describe() const = 0;
  virtual bool Replay(std::string_view records) = 0;
  // `starts` counts from 1.
  virtual void Start(Platform& platform, std::uint32_t self, std::uint64_t starts, std::uint64_t seed) = 0;

  virtual bool Receive(std::uint32_t from, std::string_view frame) = 0;
  virtual void Handle(const HttpRequest& request, Respond respond) = 0;
  virtual void Synced(std::uint32_t journal, std::uint64_t more_records) = 0;
  // Runs the timers that are due and the messages that the node sent to itself. Returns when to call it again.
  virtual core::LocalTime Poll() = 0;
  // Called every limits::kTick.
  virtual void Tick() = 0;
  // The number of outputs that wait for the disk.
  [[nodiscard]] virtual std::size_t Held() const = 0;

  virtual void Drain() = 0;
  [[nodiscard]] virtual bool Drained() const = 0;
  virtual void Stop() = 0;
};

// One kind of node that a program can run.
struct Offer {
  std::string protocol, store;  // see Identity
  std::unique_ptr<Service> (*make)();
};

// The `main` of a server. The first offer is the default.
int Main(int argc, char** argv, const std::vector<Offer>& offers);

}  // namespace tools::runtime
