#include "tributary/archive/expiry.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "tributary/archive/gaps.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/archive/segment_object.h"
#include "tributary/archive/timeline.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/parse_number.h"

namespace tributary::archive {
namespace {

constexpr size_t kMostDue = 10'000;  // objects that are removed under one mark
constexpr std::string_view kHourly = "hourly-";
constexpr std::string_view kHours = "hours";
constexpr std::string_view kLastCharacter = "\xF4\x8F\xBF\xBF";  // no key has one that sorts behind it

// CLUSTER/TOPIC/TOPIC-ID/FOLDER/NAME; some objects are not in a folder.
struct Place {
  std::string topic_path;  // up to the slash behind the id
  std::string_view topic, id, folder, name;
};

std::optional<Place> place_of(std::string_view key) {
  std::vector<std::string_view> parts;
  for (const auto part : std::views::split(key, '/')) parts.emplace_back(part.begin(), part.end());
  if (parts.size() < 4 || parts.size() > 5) return std::nullopt;
  const auto end = static_cast<size_t>(parts[3].data() - key.data());
  const bool has_folder = parts.size() == 5;
  return Place{std::string(key.substr(0, end)), parts[1], parts[2], has_folder ? parts[3] : "", parts.back()};
}

class Pass {
 public:
  Pass(ObjectStore& store, const std::string& cluster_id, const ExpiryRules& rule_for)
      : store_(store), cluster_id_(cluster_id), rule_for_(rule_for) {}

  // Keys come in order: those of a topic come together, and so do those of a folder.
  Status visit(const Listing::Object& object) {
    const auto place = place_of(object.key);
    if (!place) return {};
    if (!due_.empty() && !object.key.starts_with(address_.prefix())) TRIBUTARY_TRY(remove_due());
    if (place->topic_path != topic_path_) {
      TRIBUTARY_TRY(end_topic());
      TRIBUTARY_TRY(begin_topic(*place));
    }
    if (!rule_.is_deleted && is_deletion_mark(place->name)) return remove(object);  // the mark is wrong
    if (rule_.before == 0 || place->folder.empty()) return {};
    if (const auto partition = parse_number<int32_t>(place->folder))
      return visit_segment(object, *partition, place->name);
    return visit_mark(object, place->folder, place->name);
  }

  Status end_topic() {
    TRIBUTARY_TRY(remove_due());
    if (!rule_.is_deleted || rule_.before == 0 || !kept_from_.empty()) return {};
    Status removed;
    TRIBUTARY_TRY(list_all(store_, {topic_path_, "", ""}, [&](const Listing& part) {
      for (const Listing::Object& object : part.objects)
        if (removed) removed = remove(object);
    }));
    return removed;
  }

  // Returns the key behind which the listing continues. It skips the rest of a partition that stays.
  std::string next_key(std::string last) const {
    const auto place = place_of(last);
    const auto partition = place ? parse_number<int32_t>(place->folder) : std::nullopt;
    const bool is_over = partition && (rule_.before == 0 || kept_from_.contains(*partition));
    if (!is_over || place->topic_path != topic_path_) return last;
    return fmt::format("{}{}/{}", topic_path_, place->folder, kLastCharacter);
  }

  Expired& expired() { return expired_; }

 private:
  Status begin_topic(const Place& place) {
    topic_path_ = place.topic_path;
    rule_ = {};
    kept_from_.clear();
    exported_end_.reset();
    unwanted_ends_.clear();
    const auto id = Uuid::parse(place.id);
    if (!id) return {};
    address_ = {cluster_id_, std::string(place.topic), *id, 0};
    TRIBUTARY_ASSIGN(rule_, rule_for_(address_.topic, *id));
    return {};
  }

  Status visit_segment(const Listing::Object& object, int32_t partition, std::string_view name) {
    const auto segment = SegmentObject::of(name);
    if (!segment || kept_from_.contains(partition)) return {};
    TRIBUTARY_ASSIGN(const Offset unwanted_end, unwanted_end_of(partition));
    if (segment->latest < rule_.before || segment->next <= unwanted_end) {
      TRIBUTARY_ASSIGN(const Offset exported_end, exported_end_of(partition));
      if (segment->next <= exported_end) return add_due(object, *segment);
    }
    kept_from_.emplace(partition, segment->first);
    return remove_due();
  }

  Status add_due(const Listing::Object& object, const SegmentObject& segment) {
    due_.push_back(object);
    due_until_[segment.epoch] = std::max(due_until_[segment.epoch], segment.next);
    return due_.size() < kMostDue ? Status{} : remove_due();
  }

  // The marks come first, so that readers never take expired records for a gap. Each epoch gets its own,
  // because after an unclean election the same offsets may still be needed in another leader's log.
  Status remove_due() {
    const std::vector<Listing::Object> due = std::exchange(due_, {});
    const std::map<LeaderEpoch, Offset> ends = std::exchange(due_until_, {});
    for (const auto& [epoch, until] : ends)
      TRIBUTARY_TRY(unless_refused(mark_absent(store_, address_, {0, until}, epoch)));
    for (const Listing::Object& object : due)
      if (rule_.before > 0) TRIBUTARY_TRY(remove(object));
    if (due.empty() || rule_.before == 0) return {};
    return unless_refused(
        remove_marks_below(store_, address_, {{0, ends.rbegin()->second}, ends.rbegin()->first}));
  }

  // Returns the offset below which no consumer of a tiered topic gets records, whatever their age.
  Result<Offset> unwanted_end_of(int32_t partition) {
    if (!rule_.is_only_tiered) return 0;
    if (const auto known = unwanted_ends_.find(partition); known != unwanted_ends_.end())
      return known->second;
    const PartitionAddress address{cluster_id_, address_.topic, address_.topic_id, partition};
    TRIBUTARY_ASSIGN(const SegmentListing stored,
                     rule_.most_bytes < 0 ? list_marks(store_, address) : list_segments(store_, address, 0));
    const Timeline timeline = Timeline::of(stored);
    Offset end = std::max(timeline.deleted_until(), stored.tiering ? stored.tiering->start.value_or(0) : 0);
    uint64_t newer = 0;
    for (const Piece& piece : timeline.pieces() | std::views::reverse) {
      newer += piece.object.size;
      if (std::cmp_less(newer, rule_.most_bytes)) continue;
      end = std::max(end, piece.from);
      break;
    }
    return unwanted_ends_[partition] = end;
  }

  // Returns the offset below which hourly files and the table have all records.
  Result<Offset> exported_end_of(int32_t partition) {
    if (exported_end_ && address_.partition == partition) return *exported_end_;
    address_.partition = partition;
    std::vector<LogEnd> ends;
    if (rule_.is_hourly) {
      TRIBUTARY_ASSIGN(ends.emplace_back(), hourly_end());
    }
    const auto index = static_cast<size_t>(partition);
    if (rule_.table_ends)
      ends.push_back(index < rule_.table_ends->size() ? (*rule_.table_ends)[index] : LogEnd{});
    // After an unclean election, other records with the same offsets may still wait for their export.
    TRIBUTARY_ASSIGN(const SegmentListing marks,
                     ends.empty() ? SegmentListing() : list_marks(store_, address_));
    exported_end_ = INT64_MAX;
    for (const LogEnd& end : ends) exported_end_ = std::min(*exported_end_, archived_end(marks, end));
    return *exported_end_;
  }

  Result<LogEnd> hourly_end() {
    const auto last = last_decision(store_, address_);
    // Whoever writes the files reports what is damaged.
    if (!last && last.error().code != Errc::kCorruption) return tl::unexpected<Error>(last.error());
    if (!last || !*last) return LogEnd{};
    return LogEnd{(*last)->is_done ? (*last)->until : (*last)->from, (*last)->epoch};
  }

  // What is noted of hourly files has falling numbers as names (archive/hourly_group.h). The first one is the
  // last that was stored, and is needed.
  Status visit_mark(const Listing::Object& object, std::string_view folder, std::string_view name) {
    const auto number = parse_number<int64_t>(name.substr(0, name.find('.')));
    if (!number) return {};
    const std::string path = topic_path_ + std::string(folder);
    const int64_t at = INT64_MAX - *number;
    if (std::exchange(marks_, path) != path) {
      later_mark_.reset();
    } else if (at != mark_) {
      later_mark_ = mark_;
    }
    mark_ = at;
    return later_mark_ && is_outdated(folder, at, *later_mark_) ? remove(object) : Status{};
  }

  // As long as a group has records left, it tells a leader that returns with them that they have files.
  bool is_outdated(std::string_view folder, int64_t from, int64_t until) const {
    if (!folder.starts_with(kHourly)) return folder == kHours && from < rule_.before;
    const auto kept = kept_from_.find(parse_number<int32_t>(folder.substr(kHourly.size())).value_or(-1));
    return kept == kept_from_.end() || until <= kept->second;
  }

  // A refusal ends the expiry of this topic only. Other errors end the pass.
  Status unless_refused(Status done) {
    if (done || done.error().code != Errc::kInvalidArgument) return done;
    if (!expired_.fault) expired_.fault = done.error();
    rule_.before = 0;
    return {};
  }

  Status remove(const Listing::Object& object) {
    if (Status removed = store_.remove(object.key); !removed) return unless_refused(std::move(removed));
    ++expired_.objects;
    expired_.bytes += object.size;
    return {};
  }

  ObjectStore& store_;
  const std::string& cluster_id_;
  const ExpiryRules& rule_for_;
  std::string topic_path_;
  ExpiryRule rule_;
  PartitionAddress address_;
  std::map<int32_t, Offset> kept_from_;      // by partition: all later objects stay
  std::map<int32_t, Offset> unwanted_ends_;  // by partition
  std::optional<Offset> exported_end_;       // of the partition in address_
  std::vector<Listing::Object> due_;         // expired objects of that partition that are not removed yet
  std::map<LeaderEpoch, Offset> due_until_;  // where the last of them ends, for each epoch
  std::string marks_;                        // the folder of the hourly mark that was visited last
  int64_t mark_ = 0;                         // that mark's offset or time
  std::optional<int64_t> later_mark_;        // the same of the mark before it in the listing
  Expired expired_;
};

Status visit_all(Pass& pass, ObjectStore& store, const std::string& prefix) {
  ListRequest request{prefix, "", ""};
  do {
    TRIBUTARY_ASSIGN(Listing part, store.list(request));
    for (const Listing::Object& object : part.objects) TRIBUTARY_TRY(pass.visit(object));
    request.after = part.next.empty() ? "" : pass.next_key(std::move(part.next));
  } while (!request.after.empty());
  return pass.end_topic();
}

Expired expire_below(ObjectStore& store, const std::string& cluster_id, const std::string& prefix,
                     const ExpiryRules& rule_for) {
  Pass pass(store, cluster_id, rule_for);
  const Status done = visit_all(pass, store, prefix);
  if (!done && !pass.expired().fault) pass.expired().fault = done.error();
  return pass.expired();
}

}  // namespace

Status remove_topic(ObjectStore& store, const std::string& topic_path,
                    const std::function<bool()>& is_still_wanted) {
  std::vector<std::string> keys;
  TRIBUTARY_TRY(list_all(store, {topic_path, "", ""}, [&](const Listing& part) {
    for (const Listing::Object& object : part.objects) keys.push_back(object.key);
  }));
  const auto rank = [&](std::string_view key) {
    const size_t slash = key.rfind('/');
    return SegmentObject::of(key.substr(slash + 1)) ? 2 : slash >= topic_path.size() ? 1 : 0;
  };
  std::ranges::sort(keys, {}, [&](std::string_view key) { return std::pair(rank(key), key); });
  for (const std::string& key : keys | std::views::reverse) {
    if (!is_still_wanted()) break;
    TRIBUTARY_TRY(store.remove(key));
  }
  return {};
}

Expired expire(ObjectStore& store, const std::string& cluster_id, const ExpiryRules& rule_for) {
  return expire_below(store, cluster_id, cluster_id + "/", rule_for);
}

Expired expire_topic(ObjectStore& store, const std::string& cluster_id, const std::string& topic,
                     const Uuid& id, const ExpiryRule& rule) {
  return expire_below(store, cluster_id, fmt::format("{}/{}/{}/", cluster_id, topic, id.to_string()),
                      [&rule](const std::string&, const Uuid&) { return rule; });
}

}  // namespace tributary::archive
