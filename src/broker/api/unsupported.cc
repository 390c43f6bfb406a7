// Requests for features that this broker does not support. It answers as Apache Kafka does if the feature is
// turned off. Without a response, clients would wait or retry forever.
#include "api/handlers.h"

namespace tributary::broker {

using wire::ErrorCode;

// Consumers with group.protocol=consumer stop with this error. The message names the setting to change.
wire::ConsumerGroupHeartbeatResponse consumer_group_heartbeat(Request&,
                                                              const wire::ConsumerGroupHeartbeatRequest&) {
  wire::ConsumerGroupHeartbeatResponse response;
  response.error_code = ErrorCode::kUnsupportedVersion;
  response.error_message =
      "This broker does not support the consumer group protocol; set group.protocol=classic.";
  return response;
}

}  // namespace tributary::broker
