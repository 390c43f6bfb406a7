#include "share_state/shard_share_states.h"

#include "share_state/state_request.h"
#include "tributary/archive/offsets_copy.h"
#include "tributary/config/archive_store.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

share::CoordinatorConfig share_coordinator_config(const config::Values& values) {
  using std::chrono::milliseconds;
  return {.updates_per_snapshot = values.get_int("share.coordinator.snapshot.update.records.per.snapshot"),
          .write_timeout = milliseconds(values.get_int("share.coordinator.write.timeout.ms")),
          .prune_interval = milliseconds(values.get_int("share.coordinator.state.topic.prune.interval.ms")),
          .refresh_interval = config::archive_store_kind(values).empty()
                                  ? std::nullopt
                                  : std::optional<milliseconds>(archive::kShareStateRefresh)};
}

// True if a topic was deleted, or the image may be the first one that shows a coordinator's election.
bool may_end_share_states(const control::Image& before, const control::Image& now) {
  bool may = false;
  control::Image::for_each_topic_change(before, now, [&](const auto&, const control::TopicPtr& after) {
    may = may || !after || after->name == control::kShareStateTopic;
  });
  return may;
}

}  // namespace

struct ShardShareStates::Errand {
  share::Command command;
  share::Done done;
  int64_t began_ns;
  share::Outcome outcome = {};
};

ShardShareStates::ShardShareStates(Shard& shard, ShareStateService& service)
    : ShardHosts(shard, service.kind.view),
      service_(service),
      config_(share_coordinator_config(*shard.node().values)) {
  using enum share::Verb;
  for (const share::Verb verb : {kInitialize, kRead, kWrite, kDelete, kSummarize})
    senders_.try_emplace(verb, shard, StateRequest::protocol_of(verb, config_.write_timeout));
}

std::shared_ptr<CoordinatorHost> ShardShareStates::make_host(replica::Partition& partition) {
  return std::make_shared<ShareStateHost>(shard_, *this, partition);
}

// ---- this broker's coordinators

void ShardShareStates::ask_here(share::Command command, share::Done done) {
  const std::string key = command.key.text();
  ask_here(key, std::move(command), std::move(done));
}

// `done` is moved all the way, so that it also ends on this shard.
void ShardShareStates::ask_here(std::string_view key, share::Command command, share::Done done) {
  at(key, [home = shard_.index(), command = std::move(command), done = std::move(done)](
              Shard& there, share::Coordinator* coordinator, ErrorCode error) mutable {
    auto reply = [home, &there, done = std::move(done)](share::Outcome outcome) mutable {
      there.submit(home, [done = std::move(done), outcome = std::move(outcome)](Shard&) mutable {
        done(std::move(outcome));
      });
    };
    if (coordinator == nullptr) return reply({error});
    coordinator->handle(std::move(command), std::move(reply));
  });
}

// ---- any coordinator

void ShardShareStates::send(share::Command command, share::Done done) {
  if (!stopped_) attempt(std::make_shared<Errand>(std::move(command), std::move(done), shard_.now_ns()));
}

void ShardShareStates::attempt(const ErrandPtr& errand) {
  const control::TopicPtr& states = topic();
  if (!states) {
    create_topic();
    return answered(errand, {ErrorCode::kCoordinatorNotAvailable, "__share_group_state does not exist yet."});
  }
  const std::string key = errand->command.key.text();
  const int32_t index = partition_of_key(key, static_cast<int32_t>(states->partitions.size()));
  const NodeId leader = states->partitions[static_cast<size_t>(index)].leader;
  if (leader == kNoNode) {
    return answered(errand, {ErrorCode::kCoordinatorNotAvailable,
                             fmt::format("__share_group_state-{} has no leader.", index)});
  }
  share::Done done = [this, errand](share::Outcome outcome) { answered(errand, std::move(outcome)); };
  if (leader == shard_.node().node_id) return ask_here(key, errand->command, std::move(done));
  senders_.at(errand->command.verb).add<StateRequest>(leader, errand->command, done);
}

void ShardShareStates::create_topic() {
  if (std::exchange(is_creating_topic_, true)) return;
  service_.kind.topic.ensure([this] { shard_.post([this] { is_creating_topic_ = false; }); });
}

void ShardShareStates::answered(const ErrandPtr& errand, share::Outcome outcome) {
  constexpr std::chrono::milliseconds kPause{50};
  if (stopped_) return;
  const share::Key& key = errand->command.key;
  const bool is_deleted =
      outcome.error == ErrorCode::kUnknownTopicOrPartition && !shard_.image()->find_topic(key.topic);
  const bool may_pass = share::is_retriable(outcome.error) && !is_deleted;
  if (may_pass && std::chrono::nanoseconds(shard_.now_ns() - errand->began_ns) < config_.write_timeout) {
    paused_.push_back(errand);
    if (!retry_.armed()) retry_ = shard_.timers().after(kPause, [this] { retry_all(); });
    return;
  }
  if (may_pass || outcome.error == ErrorCode::kClusterAuthorizationFailed ||
      outcome.error == ErrorCode::kUnknownServerError)
    note_failure(key, outcome);
  errand->outcome = std::move(outcome);
  // The answer may come while a partition of this shard reports its appends.
  shard_.schedule([this, errand] {
    if (!stopped_) std::exchange(errand->done, nullptr)(std::move(errand->outcome));
  });
}

void ShardShareStates::note_failure(const share::Key& key, const share::Outcome& outcome) {
  probe_.failures.add_unshared();
  if (!failures_log_.allow(shard_.now_ns())) return;
  spdlog::warn("cannot read or write the share state of {}: {} {}", security::shown(key.text()),
               wire::error_name(outcome.error), outcome.message);
}

void ShardShareStates::retry_all() {
  retry_.cancel();
  probe_.retries.add_unshared(paused_.size());
  for (const ErrandPtr& errand : std::exchange(paused_, {})) attempt(errand);
}

// ---- from the shard

// The shard has the new image only after this call.
void ShardShareStates::on_image(const control::ImagePtr& before, const control::ImagePtr& now) {
  if (stopped_ || !now->find_topic(control::kShareStateTopic)) return;
  for (auto& [verb, sender] : senders_) sender.abandon_fenced(*now);
  shard_.schedule([this, may_end = !before || may_end_share_states(*before, *now)] {
    retry_all();
    if (!may_end) return;
    for_each([](ShareStateHost& host) {
      if (share::Coordinator* coordinator = host.coordinator()) coordinator->forget_deleted_topics();
    });
  });
}

void ShardShareStates::stop() {
  stopped_ = true;
  retry_.cancel();
  paused_.clear();
  ShardHosts::stop();
  for (auto& [verb, sender] : senders_) sender.stop();
}

void ShardShareStates::release() {
  stop();
  ShardHosts::release();
}

}  // namespace tributary::broker
