#include "cluster/name_check.h"

#include <fmt/ranges.h>

#include <boost/asio/ip/address.hpp>
#include <future>
#include <list>
#include <set>

#include "shard/endpoint.h"
#include "tributary/base/countdown.h"
#include "tributary/base/parse_number.h"
#include "tributary/net/reachability.h"
#include "tributary/reports/node.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::milliseconds kReachConnectTimeout{1000};
constexpr int64_t kReachAnswerMs = 2500;

const control::EndpointImage* own_peer_endpoint(const ClusterService& cluster) {
  const auto& endpoints = cluster.member->endpoints();
  const auto own =
      std::ranges::find(endpoints, cluster.node.inter_broker_listener, &control::EndpointImage::listener);
  return own == endpoints.end() ? nullptr : &*own;
}

// Asks each running broker once. Control thread.
class ReachRound : public std::enable_shared_from_this<ReachRound> {
 public:
  explicit ReachRound(ClusterService& cluster)
      : cluster_(cluster), key_(fmt::format("{}{}", reports::kReach, raw(cluster.node.node_id))) {}

  std::future<std::set<int32_t>> objectors() { return result_.get_future(); }

  void begin() {
    for (const auto& [id, broker] : cluster_.member->image()->brokers()) {
      const auto* at = endpoint_on(*broker, node_.inter_broker_listener);
      if (id != node_.node_id && !broker->fenced && at != nullptr) ask(raw(id), {"", at->host, at->port});
    }
    finish_one();
  }

 private:
  struct Question {
    std::string broker;
    wire::DescribeConfigsRequest request;
    std::shared_ptr<net::PeerChannel> channel;
  };

  void ask(int32_t id, const Endpoint& address) {
    Question& question = questions_.emplace_back();
    question.broker = std::to_string(id);
    question.request.resources.push_back({static_cast<int8_t>(control::ResourceType::kBroker),
                                          question.broker, std::vector<std::string_view>{key_}});
    question.channel = node_.brokers().channel("name-check");
    open_.add();
    question.channel->call<wire::DescribeConfigsResponse>(
        address, question.request, kReachAnswerMs,
        [self = shared_from_this(), id](const wire::DescribeConfigsResponse* answer) {
          if (answer != nullptr && self->objects(*answer)) self->objectors_.insert(id);
          self->finish_one();
        });
  }

  bool objects(const wire::DescribeConfigsResponse& answer) const {
    const auto is_no = [&](const auto& entry) {
      return entry.name == key_ && entry.value == reports::kNotReached;
    };
    return !answer.results.empty() && std::ranges::any_of(answer.results.front().configs, is_no);
  }

  void finish_one() {
    if (!open_.finish_one()) return;
    net::post(node_.control, [self = shared_from_this()] {
      for (const Question& question : self->questions_) question.channel->close();
      self->result_.set_value(self->objectors_);
    });
  }

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  const std::string key_;
  std::list<Question> questions_;
  Countdown open_{1};
  std::set<int32_t> objectors_;
  std::promise<std::set<int32_t>> result_;
};

}  // namespace

bool advertises_a_name(const ClusterService& cluster) {
  const auto* own = own_peer_endpoint(cluster);
  if (cluster.node.is_single_node || own == nullptr || is_loopback(own->host)) return false;
  boost::system::error_code no_address;
  (void)boost::asio::ip::make_address(own->host, no_address);
  return no_address.failed();
}

std::string why_unreached(ClusterService& cluster) {
  auto round = std::make_shared<ReachRound>(cluster);
  auto answer = round->objectors();
  net::post(cluster.node.control, [round = std::move(round)] { round->begin(); });
  const std::set<int32_t> objectors = answer.get();
  const auto* own = own_peer_endpoint(cluster);
  if (objectors.empty() || own == nullptr) return "";
  return fmt::format("these brokers cannot connect to this broker at {}: {}",
                     join_address(own->host, own->port), fmt::join(objectors, ", "));
}

void try_to_reach(ClusterService& cluster, std::string_view broker_id,
                  std::function<void(std::vector<std::string>)> done) {
  const NodeId id{parse_number<int32_t>(broker_id).value_or(raw(kNoNode))};
  net::post(cluster.node.control, [&cluster, id, done = std::move(done)]() mutable {
    const auto broker = cluster.member->image()->find_broker(id);
    const auto* at = broker ? endpoint_on(*broker, cluster.node.inter_broker_listener) : nullptr;
    if (at == nullptr) return done({reports::kNotReached});
    net::check_connection(
        cluster.node.control, {"", at->host, at->port}, kReachConnectTimeout,
        [done = std::move(done)](net::Reach reach) {
          done({reach == net::Reach::kConnected ? reports::kReached : reports::kNotReached});
        });
  });
}

}  // namespace tributary::broker
