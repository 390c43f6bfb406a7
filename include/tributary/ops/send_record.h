// Writes one record, and waits for all in-sync replicas.
#pragma once
#include "tributary/ops/session.h"

namespace tributary::ops {

struct SendOptions {
  std::string topic;
  std::optional<std::string> key, value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  // -1: the partition that the headers of a dead letter name; or the one that the record came from, if its
  // topic has as many partitions; or else that of its key.
  int32_t partition = -1;
  std::string from_topic;  // if the record is sent again: where it is now
  int32_t from_partition = -1;
  bool dry_run = false;
};

struct SentRecord {
  std::string topic;
  int32_t partition = 0;
  std::optional<Offset> offset;  // missing in a dry run
  TimestampMs timestamp = 0;
  size_t size = 0;         // of its batch
  bool is_placed = false;  // a rule for records that are sent again has chosen the partition
};

Result<SentRecord> send_record(Session& session, const SendOptions& options);
Json to_json(const SentRecord& sent);

}  // namespace tributary::ops
