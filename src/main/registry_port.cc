#include "registry_port.h"

#include <fmt/format.h>

#include "tributary/base/endpoint.h"
#include "tributary/base/parse_number.h"
#include "tributary/config/resolve.h"
#include "tributary/schema/rest.h"

namespace tributary {
namespace {

// All producers of a service may start at once.
constexpr admin::Treatment kRegistryCalls{admin::Lane::kReads, schema::kLongestBody, 1024};

admin::HttpResponse response_of(schema::Reply reply) {
  return {static_cast<unsigned>(reply.status), "application/vnd.schemaregistry.v1+json",
          std::move(reply.body)};
}

schema::Call call_of(const admin::HttpRequest& request) {
  return {request.method, request.path + "?" + request.query, request.body};
}

broker::Broker::RegistryCaller registry_caller_of(const admin::HttpRequest& request) {
  const std::string& user = request.caller.user;
  return {user.empty() ? security::Principal() : security::Principal::of_user(user),
          split_address(request.peer).host, request.caller.may_operate};
}

}  // namespace

std::string registry_address(const config::Values& values) {
  return config::has_role(values, "broker") ? values.get_string("schema.registry.listen") : "";
}

RegistryPort::RegistryPort(const broker::Broker& broker, Judge judge)
    : broker_(broker), judge_(std::move(judge)) {
  http.guard([this](admin::HttpRequest& request) { return guard(request); });
  http.route_below(
      "/",
      [&broker](const admin::HttpRequest& request) {
        return response_of(broker.call_registry(call_of(request), registry_caller_of(request)));
      },
      [](const admin::HttpRequest&) { return kRegistryCalls; });
}

// Most requests ask for a schema by its id. They are answered here, without the way to another thread.
std::optional<admin::HttpResponse> RegistryPort::guard(admin::HttpRequest& request) const {
  const admin::Verdict verdict = judge_(request);
  if (verdict.refusal) {
    const bool asks_for_login = verdict.refusal->to_response().status == 401;
    return response_of(
        schema::error_reply(asks_for_login ? schema::kNoLogin : schema::kDenied, verdict.refusal->why));
  }
  request.caller = verdict.caller;
  if (parse_number<size_t>(request.header("content-length").value_or("")) > schema::kLongestBody)
    return response_of(schema::error_reply(
        schema::kTooLarge,
        fmt::format("A schema has at most {} bytes; split it with references", schema::kLongestSchema)));
  if (request.method != "GET") return std::nullopt;
  auto reply = broker_.call_registry_at_once(call_of(request), registry_caller_of(request));
  return reply ? std::optional(response_of(std::move(*reply))) : std::nullopt;
}

}  // namespace tributary
