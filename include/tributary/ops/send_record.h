// Writes one record, and waits for all in-sync replicas.
#pragma once
#include "tributary/ops/session.h"

namespace tributary::ops {

struct SendOptions {
  std::string topic;
  std::optional<std::string> key, value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  int32_t partition = -1;  // -1: the key decides, as in Kafka's own clients
  bool dry_run = false;
};

struct SentRecord {
  std::string topic;
  int32_t partition = 0;
  std::optional<Offset> offset;  // missing in a dry run
  TimestampMs timestamp = 0;
  size_t size = 0;  // of its batch
};

Result<SentRecord> send_record(Session& session, const SendOptions& options);
Json to_json(const SentRecord& sent);

}  // namespace tributary::ops
