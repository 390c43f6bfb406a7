#include "archive/recovery_orders.h"

#include <algorithm>

#include "archive/restore_wait.h"
#include "topics/declared_facts.h"
#include "tributary/link/recovery_order.h"
#include "tributary/ops/archives.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/wait_notes.h"

namespace tributary::ops {
namespace {

// What a broker knows of the orders at one time.
struct OrdersNow {
  control::ConfigMap settings;
  Metadata topics;
  std::shared_ptr<const link::MirrorTopics> records;

  bool is_ordered(const std::string& topic) const { return settings.contains(link::order_key(topic)); }
  bool is_closed(const std::string& topic) const {
    return is_ordered(topic) ||
           (topics.find(link::aside_of(topic)) != nullptr && !settings.contains(link::kept_key(topic)));
  }
  // Returns null until the restore into the present topic has begun.
  const link::MirrorTopic* restore_of(const std::string& name) const {
    const link::MirrorTopic* record = records->find(name);
    const TopicInfo* topic = topics.find(name);
    return record != nullptr && topic != nullptr && record->restores(topic->id) ? record : nullptr;
  }
  bool is_restored(const std::string& topic) const {
    return restore_of(topic) != nullptr && !restore_of(topic)->is_restoring();
  }
};

Result<OrdersNow> read_orders(Session& session) {
  OrdersNow now;
  TRIBUTARY_ASSIGN(now.settings, read_broker_defaults(session));
  TRIBUTARY_ASSIGN(now.topics, session.cluster().metadata(std::nullopt));
  now.records = link::MirrorTopics::read(&now.settings, {});
  return now;
}

link::RecoveryOrder order_for(const OrdersNow& now, const RestoreOrder& order) {
  link::RecoveryOrder stored;
  if (const auto before = now.settings.find(link::order_key(order.into)); before != now.settings.end()) {
    stored = link::parse_recovery_order(before->second).value_or(stored);
  } else if (order.replaces) {
    const link::MirrorTopic* record = now.records->find(order.into);
    const auto layout = now.settings.find(std::string(link::kGatherConfigPrefix) + order.into);
    stored.replaces = order.replaces->topics.front().id;
    stored.replaces_mirror =
        record != nullptr && record->link != link::kArchiveLink && !has_left_its_source(record->state);
    stored.replaces_gathered =
        layout != now.settings.end() && link::parse_layout(layout->second).topic_id == stored.replaces;
  }
  stored.partitions = order.archived.partitions;
  stored.replicas = std::max<int16_t>(order.replicas, 0);
  stored.configs = order.configs;
  return stored;
}

// Compaction needs keys. Without it, retention would delete the old records.
std::string way_out(Session& session, const std::string& topic) {
  const auto policy = read_config(session.cluster(), {ConfigResource::Type::kTopic, topic}, "cleanup.policy");
  if (policy && policy->find("compact") == std::string::npos) return "Fix that, and repeat the command";
  return fmt::format(
      "Fix that, and repeat the command. If compaction rejects records without a key, run 'tributary topic "
      "alter-config {} -s cleanup.policy=delete -s retention.ms=-1 "
      "-s retention.bytes=-1' to keep them. Produce them again with a key before you turn compaction back "
      "on, because it drops them",
      topic);
}

// Returns why the topic cannot get further without an operator; empty if it can.
std::string obstacle_of(Session& session, const OrdersNow& now, const std::vector<LinkStatus>& links,
                        const RestoreOrder& order) {
  if (!now.is_ordered(order.into))
    return "its restore was canceled; delete the topic if it exists, and repeat the command";
  for (const LinkStatus& link : links) {
    const auto fault = std::ranges::find(link.topics, order.into, &LinkTopic::name);
    if (link.name == link::kArchiveLink && fault != link.topics.end())
      return fmt::format("its producers are still blocked; {}. {}", fault->reason,
                         way_out(session, order.into));
  }
  const RestoreProgress progress = progress_of(links, {&order, 1});
  return progress.is_stuck
             ? progress.text + ". Put the object back, or delete it to continue without its records"
             : "";
}

std::string describe_wait(const std::vector<LinkStatus>& links, std::span<const RestoreOrder> orders,
                          size_t open) {
  const auto archive = std::ranges::find(links, link::kArchiveLink, &LinkStatus::name);
  const bool has_step = archive != links.end() && !archive->notes.empty();
  return fmt::format("{} of {} topics are writable; {}", open, orders.size(),
                     has_step ? archive->notes.front().name + ": " + archive->notes.front().reason
                              : progress_of(links, orders).text);
}

}  // namespace

Result<std::set<std::string>> find_closed(Session& session, const std::vector<std::string>& topics) {
  TRIBUTARY_ASSIGN(const OrdersNow now, read_orders(session));
  std::set<std::string> closed;
  for (const std::string& topic : topics)
    if (now.is_closed(topic)) closed.insert(topic);
  return closed;
}

Result<std::map<std::string, std::string>> find_ordered(Session& session) {
  TRIBUTARY_ASSIGN(const control::ConfigMap settings, read_broker_defaults(session));
  std::map<std::string, std::string> ordered;
  for (const auto& [key, value] : settings) {
    if (!key.starts_with(link::kRecoveryConfigPrefix)) continue;
    const auto record = link::parse_mirror_topic(value);
    if (record && key == link::order_record_key(record->topic))
      ordered.emplace(record->topic, record->topic_id.to_string());
  }
  return ordered;
}

// The record of an earlier restore into this name would look as if this one had been cancelled.
Result<bool> store_order(Session& session, const RestoreOrder& order, const std::string& record) {
  const std::string& topic = order.into;
  TRIBUTARY_ASSIGN(const OrdersNow now, read_orders(session));
  const bool has_begun = now.restore_of(topic) != nullptr;
  if (has_begun && (now.is_ordered(topic) || !now.is_closed(topic))) return true;
  std::vector<ConfigChange> changes{
      {ConfigOperation::kSet, link::order_key(topic), to_json(order_for(now, order))},
      {ConfigOperation::kSet, link::order_record_key(topic), record}};
  const link::MirrorTopic* earlier = now.records->find(topic);
  if (!has_begun && !now.is_ordered(topic) && earlier != nullptr &&
      (earlier->link == link::kArchiveLink || earlier->is_restored))
    changes.push_back({ConfigOperation::kDelete, mirror_key(topic), {}});
  return change_records(session, topic, changes);
}

// The orders go on while brokers fail, and so does this. Brokers try a failed step again, and learn of a new
// order a moment later. So an obstacle counts only if it lasts.
Result<std::set<std::string>> await_orders(Session& session, std::span<const RestoreOrder> orders) {
  constexpr std::chrono::seconds kObstacleWait{8};
  Deadline end = std::chrono::steady_clock::now() + kObstacleWait;
  for (WaitNotes notes(session.report);; Cluster::pause(Deadline::max())) {
    const auto now = read_orders(session);
    const auto links = now.and_then([&](const auto&) { return read_links(session); });
    if (!links && is_final(links.error())) return tl::unexpected(links.error());
    std::map<std::string, std::string> obstacles;
    size_t open = 0;
    for (const RestoreOrder& order : links ? orders : std::span<const RestoreOrder>{}) {
      if (now->is_restored(order.into) && !now->is_closed(order.into)) {
        ++open;
      } else if (std::string why = obstacle_of(session, *now, *links, order); !why.empty()) {
        obstacles.emplace(order.into, std::move(why));
      }
    }
    if (open + obstacles.size() < orders.size()) end = std::chrono::steady_clock::now() + kObstacleWait;
    if (open < orders.size() && std::chrono::steady_clock::now() < end) {
      notes.say(links ? describe_wait(*links, orders, open) : links.error().message);
      continue;
    }
    std::set<std::string> unrestored;
    for (const auto& [topic, why] : obstacles) {
      session.report.failure(topic, why);
      if (!now->is_restored(topic)) unrestored.insert(topic);
    }
    return unrestored;
  }
}

Status settle_kept_records(Session& session, bool links_have_all) {
  TRIBUTARY_ASSIGN(const OrdersNow now, read_orders(session));
  for (const TopicInfo& topic : now.topics.topics) {
    const auto kept = now.settings.find(link::kept_key(topic.name));
    const std::string aside = link::aside_of(topic.name);
    if (kept == now.settings.end() || now.topics.find(aside) == nullptr) continue;
    if (kept->second != link::kKeptOfLinks) {
      session.report.failure(
          topic.name, fmt::format("the topic is a mirror again, so the records that clients had written to "
                                  "it remain in {}. Save those records, and delete that topic",
                                  aside));
    } else if (links_have_all) {
      TRIBUTARY_TRY(topic_delete(session, {.topics = {{aside}}, .if_exists = true}));
    } else {
      session.report.note(fmt::format(
          "{}: the records that links had copied before the restore remain in {}, because their sources may "
          "no longer have them. Delete that topic when 'tributary platform verify' finds nothing missing",
          topic.name, aside));
    }
  }
  return {};
}

}  // namespace tributary::ops
