#include "links/leader_poll.h"

#include <spdlog/spdlog.h>

#include "shard/endpoint.h"

namespace tributary::broker {
namespace {

// After a change of the metadata, the leaders usually have news as soon as they have applied it.
constexpr std::chrono::milliseconds kAskEvery{200}, kAskAfterChange{30};
constexpr int64_t kPollTimeoutMs = 5'000;

}  // namespace

LeaderPoll::LeaderPoll(Node& node, std::string purpose, std::string_view report, Calls calls)
    : node_(node),
      purpose_(std::move(purpose)),
      report_(report),
      calls_(std::move(calls)),
      timer_(node.control) {}

LeaderPoll::~LeaderPoll() {
  while_alive_ = {};
  if (channel_) channel_->close();
}

void LeaderPoll::follow(control::ImagePtr image) {
  image_ = std::move(image);
  ask_soon();
}

void LeaderPoll::ask_soon() {
  has_news_ = true;
  if (!is_asking_ && (pause_.count() == 0 || timer_.time_left() > kAskAfterChange)) ask_in(kAskAfterChange);
}

void LeaderPoll::ask_in(std::chrono::milliseconds wait) {
  pause_ = wait;
  timer_.after(wait, [this] {
    if (!is_asking_) ask();
  });
}

void LeaderPoll::ask() {
  is_asking_ = true;
  has_news_ = false;
  const std::set<NodeId> all = calls_.leaders();
  leaders_.assign(all.begin(), all.end());
  ask_next();
}

void LeaderPoll::ask_next() {
  const control::EndpointImage* address = nullptr;
  std::shared_ptr<const control::BrokerImage> leader;
  while (address == nullptr) {
    if (leaders_.empty()) return finish();
    resource_ = std::to_string(raw(leaders_.front()));
    leader = image_->find_broker(leaders_.front());
    leaders_.pop_front();
    if (leader) address = endpoint_on(*leader, node_.inter_broker_listener);
  }
  std::shared_ptr<net::PeerChannel>& channel = channels_[leader->id];
  if (!channel) channel = node_.brokers().channel("link-" + purpose_);
  channel_ = channel;
  request_ = {};
  auto& resource = request_.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(control::ResourceType::kBroker);
  resource.resource_name = resource_;
  resource.configuration_keys.emplace({report_});
  channel_->call<wire::DescribeConfigsResponse>(
      {address->listener, address->host, address->port}, request_, kPollTimeoutMs,
      while_alive_([this](const wire::DescribeConfigsResponse* answer) { take(answer); }));
}

void LeaderPoll::take(const wire::DescribeConfigsResponse* answer) {
  const std::string fault = answer == nullptr ? channel_->fault() : "";
  if (std::exchange(fault_, fault) != fault && !fault.empty())
    spdlog::warn("the {} of mirrors is waiting for broker {}: {}", purpose_, resource_, fault);
  if (answer != nullptr && !answer->results.empty()) {
    for (const auto& entry : answer->results.front().configs) parts_.emplace_back(entry.value.value_or(""));
  }
  ask_next();
}

void LeaderPoll::finish() {
  calls_.take(std::exchange(parts_, {}));
  is_asking_ = false;
  const std::set<NodeId> next = calls_.leaders();
  std::erase_if(channels_, [&next](const auto& one) { return !next.contains(one.first); });
  if (!next.empty()) return ask_in(has_news_ ? kAskAfterChange : std::min(2 * pause_, kAskEvery));
  pause_ = {};
}

}  // namespace tributary::broker
