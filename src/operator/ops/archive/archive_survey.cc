#include "archive/archive_survey.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

constexpr size_t kObjectsAtOnce = 4;  // consumers of old records need the broker's other readers
constexpr std::chrono::seconds kSurveyProgressPause{5}, kUsualTakeOver{3};

using PartitionKey = archive::Progress::Key;
using reports::LeaderLog;

archive::OffsetRange expected_in(const LeaderLog& log) { return {log.expected.from, log.expected.until}; }

Result<std::map<PartitionKey, LeaderLog>> read_leader_logs(Session& session) {
  TRIBUTARY_ASSIGN(const auto answers, ask_every_archive(session, reports::kLeaderLogs.key()));
  std::map<PartitionKey, LeaderLog> logs;
  for (const ArchiveAnswer& answer : answers) {
    TRIBUTARY_ASSIGN(const auto told, answer.as<reports::List<LeaderLog>>());
    for (const LeaderLog& log : told.items) logs[{log.topic_id, log.partition}] = log;
  }
  return logs;
}

class ArchiveSurveyor {
 public:
  ArchiveSurveyor(Session& session, const ArchiveVerifyOptions& options)
      : session_(session), options_(options) {}

  Result<ArchiveSurvey> run() {
    TRIBUTARY_ASSIGN(const ArchiveStatus status, read_archive_status(session_));
    const auto differing = std::ranges::find(status.faults, "stores", &ArchiveFault::kind);
    if (differing != status.faults.end()) return fail(Errc::kUnsupported, differing->reason);
    const std::string& own = status.cluster_id;
    survey_.cluster = options_.cluster.empty() ? own : options_.cluster;
    survey_.is_own = survey_.cluster == own;
    // Another cluster may be running, so its ends must be older than the listing.
    TRIBUTARY_TRY(survey_.is_own ? ask_leaders() : read_recorded_ends());
    if (options_.topics.empty()) TRIBUTARY_TRY(walk(survey_.cluster + "/"));
    for (const std::string& topic : std::set(options_.topics.begin(), options_.topics.end()))
      TRIBUTARY_TRY(walk(fmt::format("{}/{}/", survey_.cluster, topic)));
    TRIBUTARY_TRY(add_unlisted());
    for (auto& [key, topic] : survey_.topics) {
      if (!topic.manifest.empty()) TRIBUTARY_TRY(read_later({topic.manifest}, topic.damage));
    }
    if (options_.topics.empty()) TRIBUTARY_TRY(check_cluster_settings());
    TRIBUTARY_TRY(read_now());
    if (!settings_damage_.empty()) survey_.settings_fault = settings_damage_.front();
    if (survey_.is_own) TRIBUTARY_TRY(update_log_ends());
    if (survey_.is_own)
      TRIBUTARY_TRY(find_existing(std::ranges::count(status.faults, "hold", &ArchiveFault::kind) > 0));
    return std::move(survey_);
  }

 private:
  SurveyedTopic& topic_of(const std::string& name, const Uuid& id) {
    SurveyedTopic& topic = survey_.topics[{name, id}];
    topic.name = name;
    topic.id = id;
    return topic;
  }

  // A new leader needs a moment to find out how far its partition is archived.
  Status ask_leaders() {
    TRIBUTARY_ASSIGN(auto chosen, read_chosen_topics(session_));
    std::erase_if(chosen, [&](const ChosenTopic& topic) {
      return !options_.topics.empty() && std::ranges::count(options_.topics, topic.name) == 0;
    });
    const Deadline end = std::chrono::steady_clock::now() + kUsualTakeOver;
    for (bool has_all = false; !has_all;) {
      TRIBUTARY_ASSIGN(const auto logs, read_leader_logs(session_));
      has_all = true;
      for (const ChosenTopic& one : chosen) {
        SurveyedTopic& topic = topic_of(one.name, one.id);
        topic.is_archived_now = true;
        for (int32_t i = 0; i < one.partitions; ++i) {
          const auto log = logs.find({topic.id, i});
          topic.partitions[i].log = log == logs.end() ? std::nullopt : std::optional(log->second);
          has_all = has_all && log != logs.end();
        }
      }
      if (!has_all && !Cluster::pause(end)) break;
    }
    return {};
  }

  Result<archive::Listing> list(const archive::ListRequest& request) {
    TRIBUTARY_ASSIGN(archive::Listing page, list_archive(session_, request));
    listed_objects_ += page.objects.size();
    tell_progress();
    return page;
  }

  Status walk(const std::string& prefix) {
    archive::ArchiveVisitor visitor;
    visitor.wants_partition = [](const auto&) { return true; };
    visitor.on_partition = [this](const auto& address, const auto& stored) {
      return add_partition(address, stored);
    };
    visitor.on_manifest = [this](const auto& topic, const auto& object) {
      topic_of(topic.topic, topic.topic_id).manifest = object.key;
    };
    visitor.on_settings = [this](const auto& object) { settings_ = object.key; };
    return archive::walk_archive([this](const auto& request) { return list(request); }, prefix, visitor);
  }

  // Without a leader, only the progress of brokers shows that the last objects are missing.
  Status read_recorded_ends() {
    if (recorded_ends_) return {};
    TRIBUTARY_ASSIGN(recorded_ends_, ops::read_recorded_ends(session_, survey_.cluster));
    return {};
  }

  Status add_partition(const archive::PartitionAddress& address, const archive::SegmentListing& stored) {
    SurveyedTopic& topic = topic_of(address.topic, address.topic_id);
    SurveyedPartition& partition = topic.partitions[address.partition];
    const PartitionKey key{address.topic_id, address.partition};
    examined_.insert(key);
    topic.has_marks = topic.has_marks || stored.has_marked_start();
    has_marks_ = has_marks_ || (stored.tiering && stored.has_marked_start());
    archive::OffsetRange expected{INT64_MAX, 0};
    if (partition.log) {
      expected = expected_in(*partition.log);
    } else {
      TRIBUTARY_TRY(read_recorded_ends());
      if (const auto end = recorded_ends_->find(key); end != recorded_ends_->end())
        expected = archive::expected_by(stored, end->second);
    }
    partition.found = archive::examine(stored, expected);
    partition.lacks_end_mark = archive::lacks_end_mark(stored);
    partition.is_end_accepted =
        std::ranges::count(stored.accepted, archive::kAnyEnd, &archive::OffsetRange::until) > 0;
    for (const archive::SegmentObject& object : options_.deep ? stored.objects : partition.found.too_small) {
      read_bytes_ += object.size;
      const reports::Address place{address.cluster_id, address.topic, address.topic_id, address.partition};
      TRIBUTARY_TRY(read_later(
          {address.prefix() + object.name(), place, object.name(), object.size, object.has_txn_index},
          topic.damage));
    }
    return {};
  }

  // The whole folder of a partition may be missing.
  Status add_unlisted() {
    for (auto& [name, topic] : survey_.topics) {
      for (auto& [index, partition] : topic.partitions) {
        if (partition.log && !examined_.contains({topic.id, index}))
          partition.found = archive::examine({}, expected_in(*partition.log));
      }
      if (topic.is_archived_now) continue;
      TRIBUTARY_TRY(read_recorded_ends());
      for (auto end = recorded_ends_->lower_bound({topic.id, 0});
           end != recorded_ends_->end() && end->first.first == topic.id; ++end) {
        if (!examined_.contains(end->first))
          topic.partitions[end->first.second].found = archive::examine({}, {0, end->second.end.offset});
      }
    }
    return {};
  }

  // Brokers store the settings before the first records. Versions without marks stored no empty ones.
  Status check_cluster_settings() {
    if (!settings_.empty()) return read_later({settings_}, settings_damage_);
    if (has_marks_)
      survey_.settings_fault = fmt::format("the archive has no object {}/settings-...", survey_.cluster);
    return {};
  }

  Status read_later(reports::ObjectToRead object, std::vector<std::string>& damage) {
    reading_[object.key] = &damage;
    unread_.push_back(std::move(object));
    return unread_.size() < kObjectsAtOnce ? Status{} : read_now();
  }

  Status read_now() {
    if (unread_.empty()) return {};
    TRIBUTARY_ASSIGN(const auto read,
                     ask_archive(session_, reports::kReadObjects, {std::exchange(unread_, {})}));
    for (const auto& [key, fault, is_store_down] : read.items) {
      if (is_store_down) return fail(Errc::kUnsupported, fault);
      if (!fault.empty() && reading_.contains(key)) reading_[key]->push_back(fault);
    }
    reading_.clear();
    tell_progress();
    return {};
  }

  // The logs have grown during the listing.
  Status update_log_ends() {
    TRIBUTARY_ASSIGN(const auto logs, read_leader_logs(session_));
    for (auto& [name, topic] : survey_.topics) {
      for (auto& [index, partition] : topic.partitions) {
        const auto now = logs.find({topic.id, index});
        if (partition.log) partition.log->end = now == logs.end() ? INT64_MAX : now->second.end;
      }
    }
    return {};
  }

  Status find_existing(bool is_held) {
    TRIBUTARY_ASSIGN(const Metadata all, session_.cluster().whole_metadata());
    std::map<std::string, Uuid> ids;
    for (const TopicInfo& topic : all.topics) ids.emplace(topic.name, topic.id);
    for (auto& [key, topic] : survey_.topics) {
      const auto named = ids.find(topic.name);
      topic.exists = named != ids.end() && named->second == topic.id;
      topic.is_replaced = !topic.exists && (is_held || named != ids.end());
      if (!topic.exists && !topic.is_replaced) TRIBUTARY_TRY(add_empty_partitions(topic));
    }
    return {};
  }

  // A partition of a deleted topic that has no folder has lost all its replicas before its first upload.
  Status add_empty_partitions(SurveyedTopic& topic) {
    if (topic.manifest.empty() || (!topic.has_marks && topic.objects() > 0)) return {};
    TRIBUTARY_ASSIGN(const auto namesakes, read_archive_contents<reports::StoredTopic>(
                                               session_, fmt::format("{}/{}", survey_.cluster, topic.name)));
    const auto stored = std::ranges::find(namesakes, topic.id.to_string(), &reports::StoredTopic::id);
    for (int32_t index = 0; stored != namesakes.end() && index < stored->partitions; ++index) {
      if (!examined_.contains({topic.id, index})) topic.partitions[index].lacks_end_mark = true;
    }
    return {};
  }

  void tell_progress() {
    const auto now = std::chrono::steady_clock::now();
    if (now < last_told_ + kSurveyProgressPause) return;
    last_told_ = now;
    session_.report.note(
        fmt::format("{} objects listed{}", listed_objects_,
                    options_.deep ? fmt::format(", {} MB read", read_bytes_ / 1'000'000) : ""));
  }

  Session& session_;
  const ArchiveVerifyOptions& options_;
  ArchiveSurvey survey_;
  std::set<PartitionKey> examined_;
  std::optional<archive::RecordedEnds> recorded_ends_;
  std::string settings_;  // the key of the newest ones
  std::vector<std::string> settings_damage_;
  bool has_marks_ = false;
  std::vector<reports::ObjectToRead> unread_;
  std::map<std::string, std::vector<std::string>*> reading_;  // where the damage of each unread key goes
  uint64_t listed_objects_ = 0, read_bytes_ = 0;
  std::chrono::steady_clock::time_point last_told_ = std::chrono::steady_clock::now();
};

}  // namespace

uint64_t SurveyedTopic::objects() const {
  uint64_t count = 0;
  for (const auto& [index, partition] : partitions) count += partition.found.objects;
  return count;
}

Result<ArchiveSurvey> survey_archive(Session& session, const ArchiveVerifyOptions& options) {
  return ArchiveSurveyor(session, options).run();
}

}  // namespace tributary::ops
