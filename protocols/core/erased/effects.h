// Effects: the outputs of one step of a node, each kind in order.
#pragma once

#include <cstdint>
#include <optional>
#include <type_traits>

#include "protocols/core/erased/any.h"
#include "protocols/core/list.h"
#include "protocols/core/process.h"
#include "protocols/core/types.h"

namespace core {

// A timer is its own name, so hosts compare timers. Most comparisons end at a number.
class AnyTimer {
 public:
  // Fills an empty one. Equal timers must have the same `number`.
  template <class T>
  void Set(std::uint32_t place, const T& timer, std::uint32_t number = 0) {
    if constexpr ((std::is_enum_v<T> || std::is_integral_v<T>)&&sizeof(T) <= sizeof(number)) {
      number = static_cast<std::uint32_t>(timer);
    } else if constexpr (!std::is_empty_v<T>) {
      are_equal_ = &internal::AreEqualAt<T>;
    }
    value_.Emplace(place, timer);
    key_ = std::uint64_t{place} << 32U | number;
  }

  [[nodiscard]] const Any& value() const { return value_; }
  bool operator==(const AnyTimer& other) const {
    return key_ == other.key_ && (are_equal_ == nullptr || are_equal_(value_.value(), other.value_.value()));
  }

 private:
  std::uint64_t key_ = 0;
  bool (*are_equal_)(const void* a, const void* b) = nullptr;  // null: the key decides
  Any value_;
};

// The driver reuses the object: clearing keeps the capacity.
struct Effects {
  struct Sent {
    explicit Sent(NodeId receiver) : to(receiver) {}
    [[nodiscard]] bool NeedsDestructor() const { return message.NeedsDestructor(); }

    NodeId to;
    std::uint32_t repeats = 0;  // only within a host: this many following nodes get the message too
    Any message;
  };
  struct Replied {
    explicit Replied(RequestId request) : to(request) {}
    [[nodiscard]] bool NeedsDestructor() const { return reply.NeedsDestructor(); }

    RequestId to;
    Any reply;
  };
  // Arms the timer, or cancels it if `after` is empty.
  struct TimerChange {
    explicit TimerChange(const Between* wait) : after(wait != nullptr ? std::optional(*wait) : std::nullopt) {}
    [[nodiscard]] bool NeedsDestructor() const { return timer.value().NeedsDestructor(); }

    AnyTimer timer;
    std::optional<Between> after;
  };
  // Either a record for a file, or a fact that waits for the file's earlier records.
  struct FileOutput {
    std::uint32_t file{};
    OnFailure on_failure{};
    Any record{};
    Any fact{};
  };

  Effects();
  Effects(const Effects&);
  Effects& operator=(const Effects&);
  ~Effects();

  // Each returns an empty value, which the caller must fill.
  Any& AddRecord();
  Any& AddMessage(NodeId to);
  Any& AddUnsynced(NodeId to);
  Any& AddReply(RequestId to);
  Any& AddFact();
  AnyTimer& AddTimer(const Between* after);
  FileOutput& AddFileOutput(std::uint32_t file, OnFailure on_failure);

  [[nodiscard]] bool empty() const {
    return sent.empty() && timers.empty() && announced.empty() && written.empty() && replied.empty() &&
           sent_unsynced.empty() && filed.empty();
  }
  void Clear();

  List<Any> written;
  List<Sent> sent;
  List<Sent> sent_unsynced;
  List<Replied> replied;
  List<Any> announced;
  List<TimerChange> timers;

  // Only a ProcessNode has these.
  List<FileOutput> filed;
  bool exits = false;  // the step's other effects are dropped
  Any last_fact;       // announced even if the process exits
};

}  // namespace core
