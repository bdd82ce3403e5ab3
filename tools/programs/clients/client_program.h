// ClientProgram: a program that performs the operations which the engine's clients generate and time.
//
// The program performs one operation at a time. While it is late, only the newest operation waits, and only until its
// own timeout. A program that stays stuck is restarted, as Jepsen replaces a crashed client. With a timeout of 1 s:
//
//   0.0 s   operation 1 is sent to the program, which prints no result
//   1.1 s   operation 2 waits
//   2.2 s   operation 3 replaces operation 2, which is never sent
//   3.3 s   operation 4 finds the program stuck, restarts it, and is sent
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/support/json.h"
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
    // This server was the last to send data to the client. After a redirect, it is not the server that was asked.
    std::optional<std::uint32_t> heard_from{};
  };

  // Returns the next request that tests whether the servers are ready. It gets the id 0.
  virtual Request FirstRequest() = 0;
  // Receives the result of such a request. Returns whether another one must succeed before the servers count as ready.
  virtual bool EndFirst(const Task& /*task*/, const Reply& /*reply*/) { return false; }
  // The task is about to be sent. Returns the workload's fields of its line, such as `"f":"read","key":3`.
  virtual std::string Begin(const Task& task) = 0;
  // A server has sent data to the client during the task.
  virtual void OnHeard(const Task& /*task*/) {}
  // Reads or skips a field of a result other than its id, type and error.
  virtual void ReadField(const Task& task, std::string_view name, tracing::JsonReader& in) = 0;
  // Completes the reply with the fields from ReadField. Returns why they do not fit the task, or an empty text.
  virtual std::string_view TakeFields(const Task& task, Reply& reply) = 0;
  // The task has its result. Tasks from FirstRequest end without this call.
  virtual void End(const Task& task, const Reply& reply) = 0;

  [[nodiscard]] const sim::Plan& plan() const { return plan_; }

 private:
  struct FirstWrites {
    std::uint32_t count = 0;  // of the servers that were tried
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
  std::optional<Task> current_;  // this operation was sent to the program and has no result yet
  std::optional<Task> waiting_;  // this operation is sent when the current one ends
  FirstWrites first_writes_;
};

}  // namespace tools::programs
