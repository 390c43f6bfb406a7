#include "groups/group_environment.h"

#include "groups/shard_groups.h"
#include "share_state/shard_share_states.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/random.h"
#include "tributary/base/text.h"
#include "tributary/control/group_settings.h"
#include "tributary/group/view.h"

namespace tributary::broker {

GroupEnvironment::GroupEnvironment(CoordinatorLog& log)
    : LogEnvironment(
          log, static_cast<wire::Codec>(log.shard().values().get_int("offsets.topic.compression.codec"))) {}

void GroupEnvironment::append_in(const group::Transaction& transaction, std::vector<group::Record> records,
                                 AppendDone done) {
  log_.append(std::move(records),
              {.codec = codec_,
               .producer_id = transaction.producer_id,
               .producer_epoch = transaction.producer_epoch,
               .base_sequence = 0,
               .transactional = true},
              std::move(done));
}

void GroupEnvironment::append_marker(const wire::EndTxnMarker& marker, AppendDone done) {
  log_.append_marker(marker, std::move(done));
}

void GroupEnvironment::load(const std::string& group, LoadDone done) {
  log_.read<group::View>(
      [group](group::View& view, int32_t partition) { return view.load(partition, group); }, std::move(done));
}

int32_t GroupEnvironment::partition_count(std::string_view topic) const {
  const auto found = shard_.image()->find_topic(topic);
  return found ? static_cast<int32_t>(found->partitions.size()) : 0;
}

Uuid GroupEnvironment::topic_id(std::string_view topic) const {
  const auto found = shard_.image()->find_topic(topic);
  return found ? found->id : Uuid{};
}

std::string_view GroupEnvironment::topic_name(const Uuid& id) const {
  const auto found = shard_.image()->find_topic(id);
  return found ? std::string_view(found->name) : std::string_view();
}

std::optional<int64_t> GroupEnvironment::topic_hash(std::string_view topic) const {
  const auto found = shard_.image()->find_topic(topic);
  if (!found) return std::nullopt;
  return shard_.groups().cluster().hash_of(*shard_.image(), *found);
}

void GroupEnvironment::for_each_topic(const std::function<void(std::string_view)>& visit) const {
  shard_.image()->for_each_topic([&](const control::TopicPtr& topic) { visit(topic->name); });
}

group::GroupSettings GroupEnvironment::settings(group::GroupType type, std::string_view group) const {
  const auto get = [&](std::string_view name) {
    return control::group_setting(*shard_.image(), shard_.values(), shard_.node().node_id, group,
                                  fmt::format("{}.{}", type_name(type), name));
  };
  group::GroupSettings found{get("session.timeout.ms"), get("heartbeat.interval.ms"),
                             get("assignment.interval.ms")};
  if (type == group::GroupType::kStreams) {
    found.initial_delay_ms = get("initial.rebalance.delay.ms");
    found.standby_replicas = get("num.standby.replicas");
    found.task_offset_interval_ms = get("task.offset.interval.ms");
    const auto text = [&](std::string_view name) {
      return control::group_text_setting(*shard_.image(), shard_.values(), group, name);
    };
    found.acceptable_recovery_lag =
        parse_number<int64_t>(text("streams.acceptable.recovery.lag")).value_or(0);
    found.client_tags = split(text("streams.rack.aware.assignment.tags"), ',');
  }
  return found;
}

group::Revisions GroupEnvironment::revisions() const { return shard_.groups().cluster().revisions(); }

LeaderEpoch GroupEnvironment::first_leader_epoch(std::string_view topic) const {
  return shard_.image()->first_leader_epoch(topic);
}

std::optional<group::PartitionCut> GroupEnvironment::cut_of(std::string_view topic, int32_t partition) const {
  return shard_.groups().cuts().cut_of(*shard_.image(), topic, partition);
}

TimestampMs GroupEnvironment::failed_back_ms(std::string_view topic) const {
  const link::Cut* cut = shard_.groups().cuts().failbacks().cut_of(topic, topic_id(topic));
  return cut == nullptr ? 0 : cut->time_ms;
}

void GroupEnvironment::ask_share_coordinator(share::Command command, share::Done done) {
  shard_.share_states().send(std::move(command), std::move(done));
}

void GroupEnvironment::report(std::string_view event) { shard_.groups().report(event); }

Uuid GroupEnvironment::random_id() {
  static thread_local Random random = Random::from_system();
  return Uuid::generate(random);
}

}  // namespace tributary::broker
