#include "erasures/erasure_peers.h"

#include "archive/hourly_writer.h"
#include "cluster/remote_controller.h"
#include "links/links.h"
#include "shard/ask_shard.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/control/share_settings.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/setting_checksum.h"

namespace tributary::broker {
namespace {

using reports::ErasureCall;
using reports::ErasureReply;

const std::string* cluster_setting(const control::Image& image, const std::string& name) {
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  return defaults != nullptr && defaults->contains(name) ? &defaults->at(name) : nullptr;
}

// It owns what its request points to, because nobody waits for it when the broker stops.
struct SettingsOrder {
  ErasurePeers::Changes changes;
  std::deque<std::string> checksums = {};
  std::promise<Status> answered = {};
};

void send_order(RemoteController& controller, const std::shared_ptr<SettingsOrder>& order) {
  constexpr int8_t kSet = 0, kDelete = 1;
  wire::IncrementalAlterConfigsRequest request;
  request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker), "", {}, {}});
  auto& configs = request.resources.back().configs;
  for (const auto& [name, value] : order->changes) {
    configs.push_back({name, value ? kSet : kDelete, value, {}});
    configs.back().unknown_tags.add(wire::kOnlyIfTag, as_bytes(order->checksums[configs.size() - 1]));
  }
  controller.alter_configs(
      std::move(request), [order](const wire::IncrementalAlterConfigsResponse* response) {
        if (response == nullptr || response->responses.empty())
          return order->answered.set_value(fail(Errc::kBusy, "the controller does not answer"));
        const auto& result = response->responses.front();
        if (result.error_code == wire::ErrorCode::kNone) return order->answered.set_value({});
        order->answered.set_value(fail(Errc::kBusy, fmt::format("the controller refuses: {}",
                                                                result.error_message.value_or("no reason"))));
      });
}

}  // namespace

std::string place_of_broker(NodeId id) { return fmt::format("broker {}", raw(id)); }

LinksReport report_of_links(ErasureService& service) {
  std::promise<LinksReport> told;
  ask_links(service.archive.links, [&](const LinksReport& report) { told.set_value(report); });
  return told.get_future().get();
}

Result<erasure::ClusterTopics> describe_topics(ErasureService& service, const control::Image& image,
                                               bool with_store) {
  Node& node = service.node;
  erasure::ClusterTopics topics{image, node.cluster_id};
  const auto values = ask_shard(
      *node.shards[0], [](Shard& shard) { return std::make_shared<const config::Values>(shard.values()); });
  image.for_each_topic([&](const control::TopicPtr& topic) {
    topics.names.insert(topic->name);
    if (control::takes_dead_letters(image, *values, node.node_id, topic->name))
      topics.letter_topics.insert(topic->name);
  });
  for (const LinkReport& link : report_of_links(service).links) {
    auto definition = link::parse_link(link.name, link.definition);
    topics.links.push_back(definition ? std::move(*definition) : link::LinkDefinition());
    topics.links.back().name = link.name;
  }
  if (!with_store || !service.archive.store) return topics;
  archive::ObjectStore& store = *service.archive.store;
  const archive::HourlyTarget& hourly = service.archive.hourly_writer->target();
  std::vector<std::string> clusters = erasure::former_clusters(topics.settings(), false), folders;
  clusters.push_back(node.cluster_id);
  for (const std::string& id : clusters)
    folders.insert(folders.end(), {id + '/', fmt::format("{}/{}/", table::kTablesFolder, id)});
  if (hourly.is_in_bucket()) folders.push_back(hourly.folder);
  for (const std::string& folder : folders) {
    const auto names = archive::list_names(store, folder);
    if (!names && names.error().code != Errc::kInvalidArgument)
      return fail(Errc::kBusy, "cannot search the object store: " + names.error().message);
    if (names) topics.names.insert_range(*names);
  }
  return topics;
}

Result<ErasureReply> ErasurePeers::ask(const control::Image& image, NodeId id, const std::string& text) {
  TRIBUTARY_ASSIGN(const reports::Parts tags, brokers_.call(image, id, wire::kErasureCallTag, text));
  return reports::read_erasure_reply(tags.empty() ? std::nullopt : std::optional<std::string_view>(tags[0]));
}

ErasurePeers::Replies ErasurePeers::ask_all(ErasureCall call, const GoesOn& goes_on) {
  const control::ImagePtr image = service_.image();
  call.token = static_cast<int64_t>(Random::from_system().next() >> 1);
  const std::string first = to_text(call),
                    poll = to_text(ErasureCall{.ask = std::string(ErasureCall::kPoll), .token = call.token});
  Replies replies;
  for (const auto& [id, broker] : image->brokers()) {
    replies.emplace(id, broker->fenced
                            ? fail(Errc::kBusy, "it is down; start it, or decommission it and wipe its disks")
                            : ask(*image, id, first));
  }
  const auto is_running = [](const auto& one) { return one.second && !one.second->is_ready; };
  for (int round = 0; std::ranges::any_of(replies, is_running); ++round) {
    const bool waits = service_.pause(round) && goes_on();
    for (auto& one : replies)
      if (is_running(one))
        one.second = waits ? ask(*image, one.first, poll) : fail(Errc::kCancelled, "the search was stopped");
  }
  return replies;
}

Result<client::ClusterOptions> ErasurePeers::options_of(const std::string& link) {
  std::promise<Result<client::ClusterOptions>> found;
  net::post(service_.node.control, [&] {
    const LinkAgent* agent = service_.archive.links.agents->agent_of(link);
    if (agent == nullptr) return found.set_value(fail(Errc::kBusy, "the link is paused or refused"));
    found.set_value(client::parse_addresses(fmt::format("{}", fmt::join(agent->definition().bootstrap, ",")))
                        .map([&](auto all) {
                          return client::ClusterOptions{.bootstrap = std::move(all),
                                                        .timeout = std::chrono::seconds(3),
                                                        .security = agent->security()};
                        }));
  });
  return found.get_future().get();
}

Result<ErasureReply> ErasurePeers::ask_source(const std::string& link, ErasureCall call,
                                              const GoesOn& goes_on) {
  TRIBUTARY_ASSIGN(client::ClusterOptions options, options_of(link));
  client::Cluster source(std::move(options));
  TRIBUTARY_ASSIGN(const auto metadata, source.metadata(std::vector<std::string>{}));
  if (metadata.brokers.empty()) return fail(Errc::kBusy, "no broker is running there");
  call.token = static_cast<int64_t>(Random::from_system().next() >> 1);
  const int32_t broker = metadata.brokers[static_cast<size_t>(call.token) % metadata.brokers.size()].id;
  for (int round = 0;; ++round) {
    const std::string text = to_text(call);
    wire::DescribeConfigsRequest request;
    request.unknown_tags.add(wire::kErasureCallTag, as_bytes(text));
    TRIBUTARY_ASSIGN(const auto answer, source.ask<wire::DescribeConfigsResponse>(broker, request));
    const auto tag = wire::find_own_tag(answer->unknown_tags, wire::kErasureCallTag);
    auto reply = reports::read_erasure_reply(tag.transform([](ByteView bytes) { return as_text(bytes); }));
    if (!reply || reply->is_ready) return reply;
    if (!service_.pause(round) || !goes_on()) return fail(Errc::kCancelled, "the search was stopped");
    call = {.ask = std::string(ErasureCall::kPoll), .token = call.token};
  }
}

Status ErasurePeers::store(const control::Image& image, const Changes& changes) {
  constexpr int kMostRounds = 40;
  const auto order = std::make_shared<SettingsOrder>(changes);
  for (const auto& [name, value] : changes)
    order->checksums.push_back(wire::checksum_of_setting(cluster_setting(image, name)));
  auto answered = order->answered.get_future();
  net::post(service_.node.control,
            [this, order] { send_order(*service_.archive.cluster.remote_controller, order); });
  for (int round = 0; answered.wait_for(std::chrono::seconds(0)) != std::future_status::ready; ++round)
    TRIBUTARY_TRY(service_.pause(round));
  TRIBUTARY_TRY(answered.get());
  // Another broker may have changed it again by now.
  const auto has_changed = [&](const auto& change) {
    const control::ImagePtr now = service_.image();
    return wire::checksum_of_setting(cluster_setting(*now, change.first)) != order->checksums.front();
  };
  for (int round = 0; round < kMostRounds; ++round) {
    if (has_changed(changes.front())) return {};
    TRIBUTARY_TRY(service_.pause(round));
  }
  return fail(Errc::kBusy, "this broker has not seen the change of the metadata");
}

}  // namespace tributary::broker
