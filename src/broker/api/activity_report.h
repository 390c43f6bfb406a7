// Tells the numbers behind the console's charts. A client asks for this broker's configuration with the name
// kActivityKey, followed by a JSON object whose field "ask" is one of these. Each entry of the answer is an
// object with some of the rows in "items", or with a "fault". Numbers that are not known are -1.
//
//   samples     the traffic of the last "minutes", with "connections" and "size_bytes": [time; per 1000
//               seconds: records in, bytes in, bytes out, requests; p50 and p99 of Produce in microseconds]
//   topics      those named in "topics", or else all, that have a replica here: [topic, partitions, those led
//               here, their bytes, their offsets; counters of all replicas: records in, bytes in, bytes out]
//   partitions  those of "topic" in "partitions" that are led here, with "has_archive": [partition, bytes,
//               local log start, high watermark, largest timestamp, is archived, first offset that is not,
//               the archive must have from, until, time until which hourly files are complete; for each of
//               "times": offset and timestamp of the first record from then on]
//   lag         the history of "groups" in at most "points" points, with "is_off" if lag is not measured:
//               [place in "groups"; for each point: time, records, milliseconds; offsets that were deleted
//               unread]
#pragma once
#include "archive/report_parts.h"
#include "shard/shard.h"

namespace tributary::broker {

inline constexpr std::string_view kActivityKey = "tributary.activity/";

// Runs on `shard`, and calls `done` once, on any thread.
void ask_activity(Shard& shard, std::string_view key, TakeReport done);

}  // namespace tributary::broker
