#include "api/group_call.h"

namespace tributary::broker {

group::RequestInfo info_of(const Request& request) {
  return {request.version(), request.client_id(), request.connection().host()};
}

std::string_view topic_name_of(Request& request, const Uuid& topic_id) {
  const auto topic = request.shard().image()->find_topic(topic_id);
  return topic ? request.arena().keep(topic->name) : std::string_view{};
}

}  // namespace tributary::broker
