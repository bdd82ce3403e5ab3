// The API of any node: POST /request takes its Request as JSON, and returns its Reply.
//
// An API has `Translate`, which returns either the response or a call of the node. It may also have `Start(starts)`
// and `Observe(fact)`, and the static `SetDefaults(config)`, `WhyInvalid(config)`, `PutOffCheckpoints(config)` and
// `JoinsEqual(node, id, request, env)`. tools/runtime/node/trace_api.h shows most of them.
#pragma once

#include <string>
#include <variant>

#include "protocols/core/support/saved_text.h"
#include "tools/runtime/client_slots.h"
#include "tools/runtime/http.h"
#include "tools/runtime/value_json.h"

namespace tools::runtime {

struct JsonApi {
  template <class N>
  static std::variant<HttpResponse, Call<N>> Translate(const HttpRequest& request, const N& /*node*/) {
    if (request.path != "/request") return HttpResponse{404, "the paths are /request and /status"};
    if (request.method != "POST") return WrongMethod("POST");
    Call<N> call{{}, [](const typename N::Reply& reply) {
                   tracing::JsonWriter out;
                   WriteJson(out, reply);
                   return HttpResponse{200, out.Take() + "\n"};
                 }};
    const std::string text = core::ReadSavedText(request.body);
    tracing::JsonReader in(text, "request");
    ReadJson(in, call.request);
    in.Finish();
    if (!in.ok()) return HttpResponse{400, std::string(in.status().message())};
    return call;
  }
};

}  // namespace tools::runtime
