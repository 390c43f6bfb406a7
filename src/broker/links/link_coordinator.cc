#include "links/link_coordinator.h"

#include <spdlog/spdlog.h>

#include <deque>

#include "tributary/wire/own_tags.h"
#include "tributary/wire/setting_checksum.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

// Kafka's controller accepts at most 10,000 records at once.
constexpr size_t kChangesAtOnce = 2000;
constexpr int32_t kChangeTimeoutMs = 30'000;
constexpr std::chrono::milliseconds kRest{5'000}, kRestIfOvertaken{20};
constexpr int8_t kSet = 0, kDelete = 1;

template <typename Result>
std::string why(const Result& result) {
  return std::string(result.error_message.value_or(wire::error_name(result.error_code)));
}

}  // namespace

// The requests have views into this data.
struct LinkCoordinator::Order {
  link::Plan plan;
  std::deque<std::string> texts;
};

LinkCoordinator::LinkCoordinator(LinkService& service, std::string link, std::function<void()> plan_again)
    : controller_(*service.cluster.remote_controller),
      link_(std::move(link)),
      plan_again_(std::move(plan_again)),
      rest_(service.node.control) {}

bool LinkCoordinator::carry_out(link::Plan plan, const control::Image& image) {
  unmade_ = plan.unaccounted;
  for (const auto& [topic, mirror] : plan.records) unmade_.insert(topic);
  for (const auto& topic : plan.topics) unmade_.insert(topic.name);
  if (!plan.wants_changes()) {
    said_ = {};
    return true;
  }
  more_ = !outstanding_.is_done();
  if (more_) return false;
  const auto order = std::make_shared<Order>(Order{std::move(plan), {}});
  outstanding_.add();  // until all requests have been sent
  alter_configs(order, image);
  make_topics(order);
  make_partitions(order);
  delete_topics(order);
  one_done();
  return true;
}

void LinkCoordinator::alter_configs(const OrderPtr& order, const control::Image& image) {
  wire::IncrementalAlterConfigsRequest request;
  size_t changes = 0;
  const auto alter = [&](control::ResourceType type, std::string_view resource, std::string_view name,
                         std::optional<std::string_view> value) {
    if (++changes > kChangesAtOnce) return;
    if (request.resources.empty() || request.resources.back().resource_name != resource)
      request.resources.push_back({static_cast<int8_t>(type), resource, {}, {}});
    request.resources.back().configs.push_back({name, value ? kSet : kDelete, value, {}});
  };
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  const auto replace = [&](const std::string& name, std::optional<std::string_view> value) {
    alter(control::ResourceType::kBroker, "", name, value);
    if (changes > kChangesAtOnce) return;
    const std::string* present =
        defaults != nullptr && defaults->contains(name) ? &defaults->at(name) : nullptr;
    request.resources.back().configs.back().unknown_tags.add(
        wire::kOnlyIfTag, as_bytes(order->texts.emplace_back(wire::checksum_of_setting(present))));
  };
  for (const link::SettingsStep& step : order->plan.steps) {
    if (changes + step.size() > kChangesAtOnce) continue;
    for (const auto& [name, value] : step) replace(name, value);
  }
  for (const auto& [topic, mirror] : order->plan.records) {
    if (mirror.state == link::MirrorTopicState::kPromoted)
      spdlog::info("{} is promoted: clients can write to it, and link {} no longer copies it", topic,
                   mirror.link);
    const std::string& name = order->texts.emplace_back(std::string(link::kMirrorConfigPrefix) + topic);
    replace(name, order->texts.emplace_back(to_json(mirror)));
  }
  for (const auto& [name, value] : order->plan.starts) alter(control::ResourceType::kBroker, "", name, value);
  for (const std::string& name : order->plan.spent) alter(control::ResourceType::kBroker, "", name, {});
  for (const auto& [name, value] : order->plan.notes) alter(control::ResourceType::kBroker, "", name, value);
  for (const auto& change : order->plan.configs)
    alter(control::ResourceType::kTopic, change.topic, change.name, change.value);
  if (request.resources.empty()) return;
  outstanding_.add();
  controller_.alter_configs(std::move(request),
                            take(order, &wire::IncrementalAlterConfigsResponse::responses));
}

void LinkCoordinator::make_topics(const OrderPtr& order) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = kChangeTimeoutMs;
  size_t records = 0;
  for (const auto& wanted : order->plan.topics) {
    records += static_cast<size_t>(wanted.partitions) + wanted.configs.size();
    if (records > kChangesAtOnce && !request.topics.empty()) break;
    auto& topic = request.topics.emplace_back();
    topic.name = wanted.name;
    topic.num_partitions = wanted.partitions;
    topic.replication_factor = wanted.replicas;
    for (const auto& [name, value] : wanted.configs) topic.configs.push_back({name, value, {}});
    spdlog::info("link {}: creating topic {} with {} partitions", link_, wanted.name, wanted.partitions);
  }
  if (request.topics.empty()) return;
  outstanding_.add();
  controller_.create_topics(std::move(request), take(order, &wire::CreateTopicsResponse::topics));
}

void LinkCoordinator::make_partitions(const OrderPtr& order) {
  wire::CreatePartitionsRequest request;
  request.timeout_ms = kChangeTimeoutMs;
  for (const auto& [name, count] : order->plan.partitions) {
    if (request.topics.size() == kChangesAtOnce) break;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.count = count;
    topic.assignments.reset();
    spdlog::info("link {}: increasing the partitions of {} to {}", link_, name, count);
  }
  if (request.topics.empty()) return;
  outstanding_.add();
  controller_.create_partitions(std::move(request), take(order, &wire::CreatePartitionsResponse::results));
}

void LinkCoordinator::delete_topics(const OrderPtr& order) {
  wire::DeleteTopicsRequest request;
  request.timeout_ms = kChangeTimeoutMs;
  for (const Uuid& id : order->plan.deleted_topics)
    if (request.topics.size() < kChangesAtOnce) request.topics.push_back({std::nullopt, id, {}});
  if (request.topics.empty()) return;
  outstanding_.add();
  controller_.delete_topics(std::move(request), take(order, &wire::DeleteTopicsResponse::responses));
}

template <typename Response, typename Items>
std::function<void(const Response*)> LinkCoordinator::take(const OrderPtr& order, Items Response::* items) {
  return while_alive_([this, order, items](const Response* answer) {
    if (answer == nullptr) {
      faults_.cluster = "the controller is unresponsive";
    } else {
      for (const auto& result : answer->*items) {
        if (result.error_code != ErrorCode::kNone) note(result);
      }
    }
    one_done();
  });
}

void LinkCoordinator::note(
    const wire::IncrementalAlterConfigsResponse::AlterConfigsResourceResponse& result) {
  if (result.error_code == ErrorCode::kInvalidUpdateVersion) {
    is_overtaken_ = true;
  } else if (result.resource_name.empty()) {
    faults_.cluster =
        fmt::format("the copy cannot be recorded in the cluster's configuration: {}", why(result));
  } else {
    faults_.settings.emplace(result.resource_name, why(result));
  }
}

// If the topic exists already, the link's previous coordinator has just created it.
void LinkCoordinator::note(const wire::CreateTopicsResponse::CreatableTopicResult& result) {
  if (result.error_code != ErrorCode::kTopicAlreadyExists)
    faults_.topics.emplace(result.name, fmt::format("it cannot be created here: {}", why(result)));
}

void LinkCoordinator::note(const wire::CreatePartitionsResponse::CreatePartitionsTopicResult& result) {
  faults_.topics.emplace(
      result.name,
      fmt::format("the partitions that the source has added cannot be created here: {}", why(result)));
}

// If the id is unknown, an earlier request has deleted the topic.
void LinkCoordinator::note(const wire::DeleteTopicsResponse::DeletableTopicResult& result) {
  if (result.error_code != ErrorCode::kUnknownTopicId)
    faults_.topics.emplace(result.name.value_or(result.topic_id.to_string()),
                           fmt::format("it cannot be deleted: {}", why(result)));
}

std::map<std::string, std::string> LinkCoordinator::refused() const {
  auto all = said_.topics;
  for (const std::string& topic : unmade_) {
    if (!said_.cluster.empty()) all.emplace(topic, said_.cluster);
  }
  return all;
}

void LinkCoordinator::say_new_faults() const {
  const auto say = [this](const auto& now, const auto& before, std::string_view what) {
    for (const auto& [topic, fault] : now) {
      const auto said = before.find(topic);
      if (said == before.end() || said->second != fault)
        spdlog::error("link {}: {}{}: {}", link_, what, topic, fault);
    }
  };
  say(faults_.topics, said_.topics, "cannot copy ");
  say(faults_.settings, said_.settings, "cannot copy the settings of ");
  if (!faults_.cluster.empty() && faults_.cluster != said_.cluster)
    spdlog::error("link {}: {}", link_, faults_.cluster);
}

void LinkCoordinator::one_done() {
  if (!outstanding_.finish_one()) return;
  say_new_faults();
  said_ = std::exchange(faults_, {});
  if (!said_.topics.empty() || !said_.settings.empty() || !said_.cluster.empty()) return rest(kRest);
  if (std::exchange(is_overtaken_, false)) return rest(kRestIfOvertaken);
  if (std::exchange(more_, false)) plan_again_();
}

void LinkCoordinator::rest(std::chrono::milliseconds time) {
  outstanding_.add();
  rest_.after(time, [this] {
    outstanding_ = Countdown();
    plan_again_();
  });
}

}  // namespace tributary::broker
