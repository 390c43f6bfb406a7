// The empty objects that say which hours of a topic need _SUCCESS.
//
//   CLUSTER/TOPIC/TOPIC-ID/hours/N          _SUCCESS has gone to each hour in turn, up to a time. N falls
//   while
//                                           the time grows, so a listing begins with the newest.
//   CLUSTER/TOPIC/TOPIC-ID/filed/HOUR       This hour has files, and its turn may be over or never come.
//   CLUSTER/TOPIC/TOPIC-ID/filed/HOUR.done  This hour has _SUCCESS.
//   CLUSTER/TOPIC/TOPIC-ID/filed/all        Such notes were also made for the files of older versions.
//
// For example, hourly files are turned on at 14:20 for a topic with records from 09:00 to 11:59. The first
// turn is that of the hour 13. The hours 09, 10 and 11 get notes, and the hour 12 gets nothing.
#pragma once
#include <optional>
#include <set>

#include "tributary/archive/hourly_topic.h"

namespace tributary::archive {

// Returns the time of the newest object in hours/. Null: no hour has had its turn.
Result<std::optional<TimestampMs>> read_marked_until(ObjectStore& store, const HourlyTopic& topic,
                                                     TimestampMs now);
// Returns the time of the oldest one.
Result<std::optional<TimestampMs>> read_first_marked(ObjectStore& store, const HourlyTopic& topic);
Status note_marked_until(ObjectStore& store, const HourlyTopic& topic, TimestampMs until);

struct FiledHours {
  std::set<Hour> unmarked, marked;
  bool has_all = false;
};
Result<FiledHours> read_filed_hours(ObjectStore& store, const HourlyTopic& topic);
Status note_filed(ObjectStore& store, const HourlyTopic& topic, Hour hour);
Status note_filed_marked(ObjectStore& store, const HourlyTopic& topic, Hour hour);
Status note_all_filed(ObjectStore& store, const HourlyTopic& topic);

// Stores the notes for the files of one partition, where they are needed.
class HourNoter {
 public:
  HourNoter(const HourlyTarget& target, HourlyTopic topic) : target_(target), topic_(std::move(topic)) {}

  // Makes sure that these hours get _SUCCESS.
  Status note(const std::set<Hour>& hours, TimestampMs now);
  uint64_t stored_notes() const { return stored_notes_; }

 private:
  const HourlyTarget& target_;
  const HourlyTopic topic_;
  std::optional<TimestampMs> marked_until_;  // all later hours will have their turn
  std::set<Hour> noted_;                     // lately
  uint64_t stored_notes_ = 0;
};

}  // namespace tributary::archive
