#include "archive/broker_reports.h"

#include <future>

#include "shard/endpoint.h"
#include "tributary/wire/own_tags.h"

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

Result<reports::Parts> BrokerReports::ask(const control::Image& image, NodeId id, std::string_view key) {
  const std::string name = std::to_string(raw(id));
  wire::DescribeConfigsRequest request;
  request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker), name, {{key}}, {}});
  return send(image, id, request, [](const wire::DescribeConfigsResponse& response) {
    reports::Parts parts;
    for (const auto& result : response.results)
      for (const auto& entry : result.configs) parts.emplace_back(entry.value.value_or(""));
    return parts;
  });
}

Result<reports::Parts> BrokerReports::call(const control::Image& image, NodeId id, uint32_t tag,
                                           std::string_view text) {
  wire::DescribeConfigsRequest request;
  request.unknown_tags.add(tag, as_bytes(text));
  return send(image, id, request, [tag](const wire::DescribeConfigsResponse& response) {
    const auto reply = wire::find_own_tag(response.unknown_tags, tag);
    return reply ? reports::Parts{std::string(as_text(*reply))} : reports::Parts();
  });
}

// The first call fails if the broker has restarted since the last one, or has closed the idle connection.
Result<reports::Parts> BrokerReports::send(const control::Image& image, NodeId id,
                                           const wire::DescribeConfigsRequest& request, const Read& read) {
  return send_once(image, id, request, read).or_else([&](const Error&) {
    return send_once(image, id, request, read);
  });
}

Result<reports::Parts> BrokerReports::send_once(const control::Image& image, NodeId id,
                                                const wire::DescribeConfigsRequest& request,
                                                const Read& read) {
  constexpr int64_t kReportTimeoutMs = 10'000;
  const auto broker = image.find_broker(id);
  const control::EndpointImage* address =
      broker ? endpoint_on(*broker, node_.inter_broker_listener) : nullptr;
  if (address == nullptr) return fail(Errc::kNotFound, "it has no inter-broker listener");
  std::promise<Result<reports::Parts>> answered;
  const auto take = [&](const net::PeerChannel& channel, const wire::DescribeConfigsResponse* response) {
    if (response == nullptr)
      return answered.set_value(fail(Errc::kIo, "it is unresponsive: " + channel.fault()));
    answered.set_value(read(*response));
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
