#include "links/failback_coordinator.h"

#include "groups/shard_groups.h"
#include "links/shard_links.h"
#include "shard/ask_shard.h"

namespace tributary::broker {
namespace {

template <typename Row>
void add_parts(reports::Parts& parts, const reports::Failbacks& all,
               std::vector<Row> reports::Failbacks::* rows) {
  constexpr size_t kMostOfRows = 28'000;
  reports::Failbacks part;
  size_t size = 0;
  for (const Row& row : all.*rows) {
    (part.*rows).push_back(row);
    size += reports::to_text(row).size() + 1;
    if (size < kMostOfRows && &row != &(all.*rows).back()) continue;
    parts.push_back(reports::to_text(std::exchange(part, {})));
    size = 0;
  }
}

}  // namespace

FailbackCoordinator::FailbackCoordinator(LinkService& service)
    : node_(service.node),
      writer_(service, std::string(link::kSavingLink), [this] { poll_.ask_soon(); }),
      surveyor_(node_, [this] { poll_.ask_soon(); }),
      poll_(node_, "failback", reports::kFailbacks,
            {[this] { return link::leaders_in_failbacks(here()); },
             [this](const reports::Parts& parts) { take(parts); }}) {}

link::FailbackView FailbackCoordinator::here() const {
  return {{*mirrors_, *image_, node_.node_id}, *failbacks_, node_.clock.wall_ms()};
}

void FailbackCoordinator::follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors,
                                 link::FailbacksPtr failbacks) {
  node_.control.assert_owner();
  image_ = std::move(image);
  failbacks_ = std::move(failbacks);
  if (mirrors_ != mirrors) {
    mirrors_ = std::move(mirrors);
    has_returning_ = false;
    mirrors_->for_each_unsettled([this](const auto&, const link::MirrorTopic& mirror) {
      has_returning_ |= mirror.state == link::MirrorTopicState::kReturning;
    });
  }
  if (has_returning_ || !failbacks_->orders.empty() || !failbacks_->cuts.empty() ||
      !failbacks_->leftovers.empty())
    poll_.follow(image_);
}

void FailbackCoordinator::take(const reports::Parts& parts) {
  const auto said = reports::read_parts<reports::Failbacks>(parts).value_or(reports::Failbacks{});
  auto [plan, surveys] = link::plan_failbacks(here(), said, surveyor_.results());
  surveyor_.want(image_, std::move(surveys));
  waits_ = plan.refused;
  for (auto& [topic, wait] : waits_) {
    const link::FailbackOrder* order = failbacks_->order_of(topic);
    if (order == nullptr) continue;
    if (!surveyor_.fault().empty() && order->step == link::FailbackStep::kClosing)
      wait += "; " + surveyor_.fault();
    for (const auto& [side, fault] : writer_.refused())
      if (side == order->saved_topic || side == order->kept_topic)
        wait += fmt::format("; {}: {}", side, fault);
  }
  writer_.carry_out(std::move(plan), *image_);
}

void ask_failbacks(Node& node, reports::TakeParts done) {
  const auto report_of = [](Shard& shard) {
    reports::Failbacks own = shard.links().report_failbacks();
    shard.groups().for_each([&](GroupHost& host) { own.lowering.push_back(host.report_lowering()); });
    return own;
  };
  ask_shards(node, report_of, [done = std::move(done)](const std::vector<reports::Failbacks>& by_shard) {
    reports::Parts parts;
    for (const reports::Failbacks& own : by_shard) {
      add_parts(parts, own, &reports::Failbacks::closed);
      add_parts(parts, own, &reports::Failbacks::saving);
      add_parts(parts, own, &reports::Failbacks::returning);
      add_parts(parts, own, &reports::Failbacks::lowering);
    }
    done(std::move(parts));
  });
}

}  // namespace tributary::broker
