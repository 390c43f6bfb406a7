// The steps of `tributary archive check`, `status` and `verify` that only a broker can take, because it has
// the logs or the keys of the store. Each step is short, so the tool can show progress and be interrupted.
//
// A question is an object whose field "ask" is one of these. The answer has its rows in "items".
//
// - check: checks the store: [ability, fault]
// - chosen: the topics that must be archived: [topic, topic id, partitions]
// - partitions: those led here: [topic id, partition, expected from, until, log end, waiting, late, log
// start]
// - list: one page of "prefix" behind "after": [key, size], and "next"
// - read: checks "objects", each with "key", or with an address and "name": [key, fault, is store down]
// - ends: the recorded ends of "cluster": [topic id, partition, offset, epoch, has start mark]
// - accept: accepts the gap "from", "until" of the partition at an address of this cluster
// - repair: compares "topic_ids" and the partitions with known gaps, and uploads what is missing
// - hourly: the names of the topics with hourly files, and "folder", "zone" and "is_in_bucket"
// - filed: "until" which offset the partition at an address has hourly files, and the "epoch" of their log
// - rows: reads the hourly file "key" of "size" bytes. It has "damage", or "spans": [partition, [first, last
//   offset]]. The items are the offsets and timestamps of its rows of "partition" between "from" and "until",
//   in turn, each as the difference to the one before.
//
// An address is "cluster", "topic", "topic_id" and "partition". No answer has a key, a value or a header
// of a record.
#pragma once
#include "archive/report_parts.h"
#include "shard/shard.h"

namespace tributary::broker {

bool writes_to_store(const nlohmann::json& question);
// Runs on `shard`, and calls `done` once, on any thread.
void answer_question(Shard& shard, const nlohmann::json& question, const TakeReport& done);

}  // namespace tributary::broker
