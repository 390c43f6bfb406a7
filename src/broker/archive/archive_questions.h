// The steps of `tributary archive check`, `status` and `verify` that only a broker can take, because it has
// the logs or the keys of the store. Each step is short, so the tool can show progress and be interrupted.
//
// A question is an object whose field "ask" is one of these. The answer has its rows in "items".
//
//   check        checks the store: [ability, fault]
//   chosen       the topics that must be archived: [topic, topic id, partitions]
//   partitions   those led here: [topic id, partition, expected from, until, log end, waiting, late, log
//   start] list         one page of "prefix" behind "after": [key, size], and "next" read         checks
//   "objects", each with "key", or with an address and "name": [key, fault, is store down] ends         the
//   recorded ends of "cluster": [topic id, partition, offset, epoch, has start mark] accept accepts the gap
//   "from", "until" of the partition at an address of this cluster repair       compares "topic_ids" and the
//   partitions with known gaps, and uploads what is missing
//
// An address is "cluster", "topic", "topic_id" and "partition". No answer has the content of an object.
#pragma once
#include "archive/report_parts.h"
#include "shard/shard.h"

namespace tributary::broker {

bool writes_to_store(const nlohmann::json& question);
// Runs on `shard`, and calls `done` once, on any thread.
void answer_question(Shard& shard, const nlohmann::json& question, const TakeReport& done);

}  // namespace tributary::broker
