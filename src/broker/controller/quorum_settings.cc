#include "controller/quorum_settings.h"

namespace tributary::broker {
namespace {

// Shorter than Kafka's, so that a controller that hangs is replaced within three seconds, like a broker.
constexpr int64_t kUsualFetchTimeoutMs = 1500;

}  // namespace

quorum::RaftOptions raft_options(const config::Values& values) {
  quorum::RaftOptions options;
  options.store.segment_bytes = values.get_long("metadata.log.segment.bytes");
  options.store.segment_ms = values.get_long("metadata.log.segment.ms");
  options.store.max_retention_bytes = values.get_long("metadata.max.retention.bytes");
  options.store.max_retention_ms = values.get_long("metadata.max.retention.ms");
  options.times.election_timeout_ms = values.get_long("controller.quorum.election.timeout.ms");
  options.times.fetch_timeout_ms = values.is_set("controller.quorum.fetch.timeout.ms")
                                       ? values.get_long("controller.quorum.fetch.timeout.ms")
                                       : kUsualFetchTimeoutMs;
  options.times.request_timeout_ms = values.get_long("controller.quorum.request.timeout.ms");
  options.times.retry_backoff_ms = values.get_long("controller.quorum.retry.backoff.ms");
  options.max_fetch_bytes = values.get_int("controller.quorum.fetch.max.bytes");
  return options;
}

}  // namespace tributary::broker
