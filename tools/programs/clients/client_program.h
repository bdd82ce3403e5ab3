// ClientProgram: a program that performs the operations which the engine's clients generate and time.
//
// It has one operation at a time. If it is late, only the newest operation waits for it, and only until that one times
// out too. A program that stays stuck is restarted, as Jepsen replaces a crashed client.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/tracing/json.h"
#include "tools/programs/program.h"
#include "tools/programs/workload.h"

namespace tools::programs {

// Makes one client for each machine after the members.
void AddClientPrograms(Setup& setup);

class ClientProgram : public LineProgram {
 public:
  ClientProgram(Host& host, Setup& setup);

  void Start() override;
  void Receive(std::uint32_t from, const sim::programs::Packet& packet) override;
  void OnRequest(core::RequestId id, const Request& request) override;
  std::optional<std::string> TryFirstWrite() override;

 protected:
  struct Task {
    core::RequestId id;
    Request request;
    core::TrueTime asked;
    std::optional<std::uint32_t> heard_from{};  // last; the server that was asked may redirect the client
  };

  // Shows that the servers are ready. It gets the id 0, and is no part of the history.
  [[nodiscard]] virtual Request FirstRequest() const = 0;
  // The program gets the task now. Returns its own fields of the line, such as `"f":"read","key":3`.
  virtual std::string Begin(const Task& task) = 0;
  virtual void OnHeard(const Task& /*task*/) {}
  // Reads or skips a field of a result other than its id, type and error. Without a task, it is not called.
  virtual void ReadField(const Task& task, std::string_view name, tracing::JsonReader& in) = 0;
  // The fields that were read belong to the task. Returns why they do not fit it, or completes the reply.
  virtual std::string_view TakeFields(const Task& task, Reply& reply) = 0;
  // Not called for the first requests.
  virtual void End(const Task& task, const Reply& reply) = 0;

  [[nodiscard]] const sim::Plan& plan() const { return plan_; }

 private:
  struct FirstWrites {
    std::uint32_t count = 0;
    core::TrueTime ended{};
    std::optional<std::string> error = "the client printed no result";
  };

  void RestartIfStuck();
  void Count(const Task& task, const Reply& reply);
  void BeginWaiting();
  Reply ReadReply(std::string_view line);
  void OnLine(std::string_view line) override;

  EvidenceLog& evidence_;
  const sim::Plan& plan_;
  core::Duration timeout_;
  std::optional<Task> current_;  // the program has it
  std::optional<Task> waiting_;
  FirstWrites first_writes_;
};

}  // namespace tools::programs
