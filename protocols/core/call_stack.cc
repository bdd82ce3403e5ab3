#include "protocols/core/call_stack.h"

#include <unwind.h>

#include <bit>
#include <cstdio>
#include <map>
#include <span>
#include <string_view>

#include "absl/debugging/symbolize.h"

namespace core::crashes {
namespace {

using FunctionName = std::array<char, 256>;

// Empty for a function without a symbol, and for the guard's own.
std::string_view FindName(std::uintptr_t frame, FunctionName& buffer) {
  if (!absl::Symbolize(std::bit_cast<const void*>(frame), buffer.data(), static_cast<int>(buffer.size()))) return "";
  const std::string_view name = buffer.data();
  return name.starts_with("core::crashes::") ? "" : name;
}

}  // namespace

void CallStack::Capture(const void* end) {
  const auto add = [](_Unwind_Context* context, void* to) {
    CallStack& stack = *static_cast<CallStack*>(to);
    int interrupted = 0;  // 0: the address is a return address
    const std::uintptr_t address = _Unwind_GetIPInfo(context, &interrupted);
    if (address == stack.end_ || address == 0) return _URC_END_OF_STACK;
    stack.frames_[stack.depth_++] = interrupted != 0 ? address : address - 1;
    return stack.depth_ < kMostFrames ? _URC_NO_REASON : _URC_END_OF_STACK;
  };
  depth_ = 0;
  end_ = std::bit_cast<std::uintptr_t>(end);
  _Unwind_Backtrace(add, this);
}

std::vector<std::string> CallStack::Names() const {
  thread_local std::map<std::uintptr_t, std::string> known;  // a search reads the whole symbol table
  std::vector<std::string> names;
  FunctionName buffer{};
  for (const std::uintptr_t frame : std::span(frames_).first(depth_)) {
    const auto [entry, is_new] = known.try_emplace(frame);
    if (is_new) entry->second = FindName(frame, buffer);
    if (!entry->second.empty()) names.push_back(entry->second);
  }
  return names;
}

void CallStack::PrintToStandardError() const {
  FunctionName buffer{};
  for (const std::uintptr_t frame : std::span(frames_).first(depth_)) {
    if (!FindName(frame, buffer).empty()) std::fprintf(stderr, "    %s\n", buffer.data());
  }
}

bool CallStack::IsDelicate() const {
  FunctionName buffer{};
  for (const std::uintptr_t frame : std::span(frames_).first(depth_)) {
    const std::string_view name = FindName(frame, buffer);
    for (const char* part : {"alloc", "free", "operator new", "operator delete", "printf", "_IO_", "_Unwind_", "::_M_",
                             "_rebalance", "btree", "NewBlock", "internal::Give"}) {
      if (!name.starts_with("_Z") && name.find(part) != std::string_view::npos) return true;
    }
  }
  return false;
}

}  // namespace core::crashes
