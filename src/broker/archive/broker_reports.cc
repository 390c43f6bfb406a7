#include "archive/broker_reports.h"

#include <future>

#include "shard/endpoint.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

void BrokerReports::stop() {
  net::post(node_.control, [channels = channels_] {
    channels->is_closed = true;
    for (const auto& [id, channel] : std::exchange(channels->by_broker, {})) channel->close();
  });
}

std::shared_ptr<net::PeerChannel> BrokerReports::channel_to(const control::Image& image, NodeId id) {
  std::erase_if(channels_->by_broker, [&](const auto& one) { return !image.find_broker(one.first); });
  std::shared_ptr<net::PeerChannel>& known = channels_->by_broker[id];
  if (!known) known = node_.brokers().channel(purpose_);
  if (!channels_->is_closed) return known;
  known->close();
  return std::move(known);
}

// The first call fails if the broker has restarted since the last one, or has closed the idle connection.
Result<reports::Parts> BrokerReports::ask(const control::Image& image, NodeId id, std::string_view key) {
  return ask_once(image, id, key).or_else([&](const Error&) { return ask_once(image, id, key); });
}

Result<reports::Parts> BrokerReports::ask_once(const control::Image& image, NodeId id, std::string_view key) {
  constexpr int64_t kReportTimeoutMs = 10'000;
  const auto broker = image.find_broker(id);
  const control::EndpointImage* address =
      broker ? endpoint_on(*broker, node_.inter_broker_listener) : nullptr;
  if (address == nullptr) return fail(Errc::kNotFound, "it has no inter-broker listener");
  const std::string name = std::to_string(raw(id));
  wire::DescribeConfigsRequest request;
  request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker), name, {{key}}, {}});
  std::promise<Result<reports::Parts>> answered;
  const auto take = [&](const net::PeerChannel& channel, const wire::DescribeConfigsResponse* response) {
    if (response == nullptr)
      return answered.set_value(fail(Errc::kIo, "it is unresponsive: " + channel.fault()));
    reports::Parts parts;
    for (const auto& result : response->results)
      for (const auto& entry : result.configs) parts.emplace_back(entry.value.value_or(""));
    answered.set_value(std::move(parts));
  };
  net::post(node_.control, [&] {
    const auto channel = channel_to(image, id);
    channel->call<wire::DescribeConfigsResponse>({"", address->host, address->port}, request,
                                                 kReportTimeoutMs,
                                                 std::bind_front(take, std::cref(*channel)));
  });
  return answered.get_future().get();
}

}  // namespace tributary::broker
