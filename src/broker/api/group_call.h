// Passes a request to the coordinator of its group, and the response back. If both are on the same thread,
// nothing is posted or copied.
#pragma once
#include <memory>
#include <utility>

#include "groups/group_service.h"
#include "groups/shard_groups.h"
#include "shard/request.h"
#include "shard/shard.h"
#include "tributary/net/connection.h"

namespace tributary::broker {

// The views in the result are valid as long as the request.
inline group::RequestInfo info_of(const Request& request) {
  return {.version = request.version(),
          .client_id = request.client_id(),
          .client_host = request.connection().host(),
          .connected_ms = request.connection().opened_ns() / 1'000'000};
}

// Returns an empty text if there is no topic with this id. The name is valid as long as the request.
inline std::string_view topic_name_of(Request& request, const Uuid& topic_id) {
  const auto topic = request.shard().image()->find_topic(topic_id);
  return topic ? request.arena().keep(topic->name) : std::string_view{};
}

// Calls `ask(here, coordinator, error)` on the coordinator's shard. The coordinator is null if there is an
// error.
template <typename Ask>
void at_coordinator(Shard& home, std::string_view group, Ask ask) {
  home.groups().at(group, std::move(ask));
}

// Sends the response from the coordinator's shard. Its views are only valid now, so it is encoded here.
template <typename Response>
void answer_from(Shard& here, const RequestPtr& request, const Response& response) {
  Shard& home = request->shard();
  if (&home == &here || home.loop().can_enter()) return request->respond(response);
  auto encoded = std::make_shared<wire::Writer>();
  response.encode(*encoded, request->version());
  home.post([request, encoded] { request->respond_encoded(encoded->buffer(), encoded); });
}

}  // namespace tributary::broker
