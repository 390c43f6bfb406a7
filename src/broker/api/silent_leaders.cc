#include "api/silent_leaders.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>

#include "shard/endpoint.h"
#include "tributary/net/reachability.h"
#include "tributary/wire/record_batch.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kSilenceOfLeader{300};
constexpr int64_t kNoticeLifeNs = 60'000'000'000;  // by then the producers' requests have timed out

bool is_idempotent(const wire::ProduceRequest& message) {
  return std::ranges::any_of(message.topic_data, [](const auto& topic) {
    return std::ranges::any_of(topic.partition_data, [](const auto& data) {
      const auto batch = wire::BatchView::parse(data.records.value_or(ByteView{}));
      return batch && batch->has_producer();
    });
  });
}

}  // namespace

struct SilentLeaders::Notice : net::Connection::Note {
  std::set<Uuid> topics;  // of which a silent broker has led a partition
  int64_t until_ns = 0;
};

void SilentLeaders::follow(const control::ImagePtr& image) {
  const control::ImagePtr before = std::exchange(image_, image);
  if (!before || &before->brokers() == &image->brokers() || !image->find_broker(node_.node_id) ||
      !node_.values->get_bool("silent.leader.notice.enable"))
    return;
  for (const auto& [id, was] : before->brokers()) {
    const auto is = image->find_broker(id);
    const control::EndpointImage* at = endpoint_on(*was, node_.inter_broker_listener);
    if (id == node_.node_id || !was->active() || !is || !is->fenced || at == nullptr ||
        before->load(id).leaders == 0)
      continue;
    // If only the process has ended, the refusal comes at once, and clients get one too.
    net::check_for_cut(node_.control, {at->listener, at->host, at->port}, kSilenceOfLeader,
                       [this, lost = id, before, began = node_.clock.monotonic_ns()](bool is_cut) {
                         const std::chrono::nanoseconds waited(node_.clock.monotonic_ns() - began);
                         if (is_cut && waited >= kSilenceOfLeader) announce(lost, *before);
                       });
  }
}

void SilentLeaders::announce(NodeId lost, const control::Image& before) {
  const int64_t now_ns = node_.clock.monotonic_ns();
  const auto notice = std::make_shared<Notice>();
  if (notice_ && now_ns < notice_->until_ns) notice->topics = notice_->topics;
  before.for_each_topic([&](const control::TopicPtr& topic) {
    if (std::ranges::count(topic->partitions, lost, &control::PartitionImage::leader) > 0)
      notice->topics.insert(topic->id);
  });
  notice->until_ns = now_ns + kNoticeLifeNs;
  notice_ = notice;
  spdlog::info(
      "broker {} is unresponsive: producers of its topics get NOT_LEADER_OR_FOLLOWER once, so that they "
      "refresh their metadata",
      raw(lost));
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, notice] {
      shard.for_each_connection([&](net::Connection& connection) { connection.leader_notice = notice; });
    });
  }
}

bool take_leader_notice(Request& request, const wire::ProduceRequest& message) {
  net::Connection& connection = request.connection();
  const auto notice = std::static_pointer_cast<const SilentLeaders::Notice>(connection.leader_notice);
  const auto is_concerned = [&](const wire::ProduceRequest::TopicProduceData& topic) {
    const control::TopicPtr named = request.shard().image()->find_topic(topic.name);
    return notice->topics.contains(named ? named->id : topic.topic_id);
  };
  const bool is_over =
      request.shard().now_ns() > notice->until_ns || message.acks == 0 || is_idempotent(message);
  if (!is_over && std::ranges::none_of(message.topic_data, is_concerned)) return false;
  connection.leader_notice.reset();
  if (is_over) return false;
  // Without sequence numbers, batches that are under way would overtake the refused one.
  connection.drain();
  return true;
}

}  // namespace tributary::broker
