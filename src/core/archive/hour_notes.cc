#include "tributary/archive/hour_notes.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

constexpr std::string_view kAllFiled = "all";
constexpr size_t kMostRemembered = 100;

std::string turns_folder(const HourlyTopic& topic) { return topic.prefix() + "hours/"; }
std::string filed_folder(const HourlyTopic& topic) { return topic.prefix() + "filed/"; }

std::string filed_key(const HourlyTopic& topic, Hour hour) {
  return fmt::format("{}{:04}-{:02}-{:02}T{:02}", filed_folder(topic), hour.year(), hour.month(), hour.day(),
                     hour.hour());
}

std::optional<TimestampMs> time_of_turn(std::string_view key) {
  const auto left = parse_number<int64_t>(key.substr(key.rfind('/') + 1));
  return left && *left >= 0 ? std::optional(INT64_MAX - *left) : std::nullopt;
}

}  // namespace

Result<std::optional<TimestampMs>> read_marked_until(ObjectStore& store, const HourlyTopic& topic,
                                                     TimestampMs now) {
  ListRequest request{turns_folder(topic), "", ""};
  do {
    TRIBUTARY_ASSIGN(Listing part, store.list(request));
    for (const Listing::Object& object : part.objects) {
      // A later time was stored by a broker whose clock was ahead.
      if (const auto time = time_of_turn(object.key); time && *time <= now) return time;
    }
    request.after = std::move(part.next);
  } while (!request.after.empty());
  return std::nullopt;
}

Result<std::optional<TimestampMs>> read_first_marked(ObjectStore& store, const HourlyTopic& topic) {
  std::optional<TimestampMs> first;
  TRIBUTARY_TRY(list_all(store, {turns_folder(topic), "", ""}, [&](const Listing& part) {
    for (const Listing::Object& object : part.objects)
      if (const auto time = time_of_turn(object.key)) first = time;
  }));
  return first;
}

Status note_marked_until(ObjectStore& store, const HourlyTopic& topic, TimestampMs until) {
  return store.put(fmt::format("{}{:019}", turns_folder(topic), INT64_MAX - until), {});
}

Result<FiledHours> read_filed_hours(ObjectStore& store, const HourlyTopic& topic) {
  static const re2::RE2 kName(R"((\d{4})-(\d\d)-(\d\d)T(\d\d)(\.done)?)");
  const std::string folder = filed_folder(topic);
  FiledHours hours;
  TRIBUTARY_TRY(list_all(store, {folder, "", ""}, [&](const Listing& part) {
    for (const Listing::Object& object : part.objects) {
      const std::string name = object.key.substr(folder.size());
      int year = 0, month = 0, day = 0, hour = 0;
      std::string done;
      if (re2::RE2::FullMatch(name, kName, &year, &month, &day, &hour, &done))
        (done.empty() ? hours.unmarked : hours.marked).emplace(year, month, day, hour);
      if (name == kAllFiled) hours.has_all = true;
    }
  }));
  for (const Hour hour : hours.marked) hours.unmarked.erase(hour);
  return hours;
}

Status note_filed(ObjectStore& store, const HourlyTopic& topic, Hour hour) {
  return store.put(filed_key(topic, hour), {});
}

Status note_filed_marked(ObjectStore& store, const HourlyTopic& topic, Hour hour) {
  return store.put(filed_key(topic, hour) + ".done", {});
}

Status note_all_filed(ObjectStore& store, const HourlyTopic& topic) {
  return store.put(filed_folder(topic).append(kAllFiled), {});
}

Status HourNoter::note(const std::set<Hour>& hours, TimestampMs now) {
  if (!marked_until_ && !hours.empty()) {
    TRIBUTARY_ASSIGN(marked_until_, read_marked_until(target_.store, topic_, now));
  }
  for (const Hour hour : hours) {
    const bool has_turn = marked_until_ && end_of(hour, target_.options.zone) > *marked_until_;
    if (has_turn || noted_.contains(hour)) continue;
    TRIBUTARY_TRY(note_filed(target_.store, topic_, hour));
    ++stored_notes_;
    if (noted_.size() == kMostRemembered) noted_.erase(noted_.begin());
    noted_.insert(hour);
  }
  return {};
}

}  // namespace tributary::archive
