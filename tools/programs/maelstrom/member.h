// Member: a program that speaks Maelstrom's protocol on its standard input and output.
//
// Maelstrom greets all nodes before the load begins, and never restarts one. Here every new process is greeted, and
// requests wait until it has answered. Lines of its peers wait too, but briefly: it may need them to answer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/plan.h"
#include "tools/programs/maelstrom/router.h"
#include "tools/programs/program.h"

namespace tools::programs::maelstrom {

class Member final : public LineProgram {
 public:
  Member(Host& host, const sim::Plan& plan, Router& router);

  void Start() override;
  void OnMessage(std::uint32_t from, const Message& message) override;
  void OnRequest(core::RequestId id, const Request& request) override;
  void OnTimer(Timer timer) override;
  void OnClosing() override;

 private:
  void OnLine(std::string_view line) override;
  void Greet();
  void OnGreeted(const Body& reply);
  void ReleaseLines();
  void Ask(const Call& call);
  void Deliver(std::string_view line);
  void Write(core::ClientId client, const Body& body);
  [[nodiscard]] bool ready() const { return greeted_ == greetings_.size(); }
  [[nodiscard]] bool FailsWithoutFault() const;

  const sim::Plan& plan_;
  Router& router_;
  core::ClientId client_;       // sends the greetings and the final read
  std::uint64_t sequence_ = 0;  // of that client
  std::vector<Body> greetings_;
  bool was_ready_ = false;
  bool adds_ = false;  // its final read is over
  core::TrueTime ask_again_{};

  // Of the current process.
  std::size_t greeted_ = 0;
  bool holds_lines_ = true;
  std::vector<std::string> held_lines_;
  std::map<core::ClientId, std::pair<core::RequestId, Request>> held_requests_;
};

}  // namespace tools::programs::maelstrom
