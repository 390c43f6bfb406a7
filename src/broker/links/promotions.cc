#include "links/promotions.h"

#include <spdlog/spdlog.h>

#include "shard/endpoint.h"

namespace tributary::broker {
namespace {

// After a change of the metadata, the leaders usually have news as soon as they have applied it.
constexpr std::chrono::milliseconds kAskEvery{200}, kAskAfterChange{30};
constexpr int64_t kPromotionTimeoutMs = 5'000;

void read(std::string_view text, link::LeadersWords& said, link::LeadersEnds& ends,
          std::vector<link::LeaderReport>& all) {
  for (const reports::Link& link : reports::understood<reports::Links>(text).links) {
    for (const reports::LinkPartition& flow : link.flows) {
      said.emplace(flow.topic, flow.partition, flow.state);
      if ((flow.state == link::kDetaching || flow.state == link::kRejoining) && flow.position)
        ends[{flow.topic, flow.partition}] = *flow.position;
      all.push_back({link.name, flow.topic, flow.partition, flow.source_topic, flow.state, flow.reason,
                     flow.position.value_or(-1)});
    }
  }
}

}  // namespace

Promotions::Promotions(LinkService& service)
    : service_(service),
      writer_(service, "promotion", [this] { ask_again(); }),
      recovery_writer_(service, std::string(link::kArchiveLink), [this] { ask_again(); }),
      timer_(service.node.control) {}

Promotions::~Promotions() {
  while_alive_ = {};
  if (channel_) channel_->close();
}

void Promotions::follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors) {
  node_.control.assert_owner();
  image_ = std::move(image);
  if (mirrors_ != mirrors) {
    mirrors_ = std::move(mirrors);
    any_ = false;
    mirrors_->for_each([this](const auto&, const auto& mirror) { any_ |= is_on_its_way(mirror.state); });
  }
  if (!any_ && !link::has_recovery(*image_)) return;
  if (!asking_) return ask();
  if (timer_.time_left() > kAskAfterChange) ask_in(kAskAfterChange);
}

void Promotions::report_recovery(LinkReport& report) const {
  report.notes.insert(waits_.begin(), waits_.end());
  report.refused = faults_;
  report.refused.merge(recovery_writer_.refused());
}

std::set<NodeId> Promotions::leaders() const {
  std::set<NodeId> all = link::leaders_to_ask(here());
  all.merge(link::leaders_in_recovery(here()));
  return all;
}

void Promotions::ask() {
  asking_ = true;
  said_.clear();
  ends_.clear();
  const auto all = leaders();
  leaders_.assign(all.begin(), all.end());
  ask_next();
}

void Promotions::ask_next() {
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
  if (!channel) channel = node_.brokers().channel("link-promotion");
  channel_ = channel;
  request_ = {};
  auto& resource = request_.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(control::ResourceType::kBroker);
  resource.resource_name = resource_;
  resource.configuration_keys.emplace({reports::kLinks});
  channel_->call<wire::DescribeConfigsResponse>(
      {address->listener, address->host, address->port}, request_, kPromotionTimeoutMs,
      while_alive_([this](const wire::DescribeConfigsResponse* answer) { take(answer); }));
}

void Promotions::take(const wire::DescribeConfigsResponse* answer) {
  const std::string fault = answer == nullptr ? channel_->fault() : "";
  if (std::exchange(fault_, fault) != fault && !fault.empty())
    spdlog::warn("promotion of mirrors is waiting for broker {}: {}", resource_, fault);
  if (answer != nullptr && !answer->results.empty()) {
    for (const auto& entry : answer->results.front().configs)
      read(entry.value.value_or(""), said_, ends_, reports_);
  }
  ask_next();
}

void Promotions::finish() {
  asking_ = false;
  link::Plan plan;
  plan.records = link::next_steps(here(), said_, ends_);
  writer_.carry_out(std::move(plan));
  link::Plan recovery = link::plan_recovery(here(), node_.cluster_id, std::exchange(reports_, {}));
  waits_ = recovery.refused;
  faults_ = recovery.remarks;
  recovery_writer_.carry_out(std::move(recovery));
  const auto next = leaders();
  std::erase_if(channels_, [&next](const auto& one) { return !next.contains(one.first); });
  if (!next.empty()) ask_again();
}

void Promotions::ask_again() {
  if (!std::exchange(asking_, true)) ask_in(kAskEvery);
}

void Promotions::ask_in(std::chrono::milliseconds wait) {
  timer_.after(wait, [this] { ask(); });
}

}  // namespace tributary::broker
