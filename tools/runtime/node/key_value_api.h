// The API of the key-value store: GET and PUT /v1/kv/KEY. Keys and values are numbers, as in the simulator.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "absl/strings/numbers.h"
#include "protocols/core/support/saved_text.h"
#include "protocols/machines/key_value.h"
#include "tools/runtime/client_slots.h"
#include "tools/runtime/http.h"

namespace tools::runtime {

struct KeyValueApi {
  template <class N>
  static std::variant<HttpResponse, Call<N>> Translate(const HttpRequest& request, const N& /*node*/) {
    constexpr std::string_view kPrefix = "/v1/kv/";
    if (!request.path.starts_with(kPrefix))
      return HttpResponse{404, "with --store kv, the paths are /v1/kv/KEY and /status"};
    const bool writes = request.method == "PUT";
    if (!writes && request.method != "GET") return WrongMethod("GET, PUT");

    Call<N> call{{}, [writes](const typename N::Reply& reply) {
                   const std::string value = reply.result->value ? std::to_string(*reply.result->value) : "null";
                   return HttpResponse{200, (writes ? R"({"previous":)" : R"({"value":)") + value + "}\n"};
                 }};
    machines::KeyValue::Command& command = call.request.command;
    if (!absl::SimpleAtoi(request.path.substr(kPrefix.size()), &command.key))
      return HttpResponse{400, "want a key from 0 to 4294967295"};
    if (writes && !absl::SimpleAtoi(core::ReadSavedText(request.body), &command.value))
      return HttpResponse{400, "want a body from 0 to 18446744073709551615"};
    if (writes) command.operation = machines::KeyValue::Operation::kPut;
    return call;
  }

  template <class Config>
  static std::string_view WhyInvalid([[maybe_unused]] const Config& config) {
    if constexpr (requires { config.conflicts; }) {
      if (config.conflicts == decltype(config.conflicts)::kSiblings) return "conflicts: this store keeps no siblings";
    }
    return "";
  }
};

}  // namespace tools::runtime
