#include "links/promotions.h"

namespace tributary::broker {
namespace {

constexpr double kCaughtUpSeconds = 0.25;

void read(std::string_view text, link::LeadersWords& said, link::LeadersEnds& ends,
          link::LeadersEnds& aborted, std::vector<link::LeaderReport>& all) {
  for (const reports::Link& link : reports::understood<reports::Links>(text).links) {
    for (const reports::LinkPartition& flow : link.flows) {
      said.emplace(flow.topic, flow.partition, flow.state);
      if (flow.state == "mirroring" && flow.lag && flow.lag_seconds < kCaughtUpSeconds)
        said.emplace(flow.topic, flow.partition, link::kCaughtUp);
      if ((flow.state == link::kDetaching || flow.state == link::kRejoining) && flow.position)
        ends[{flow.topic, flow.partition}] = *flow.position;
      if (flow.state == link::kRejoining && flow.lag) aborted[{flow.topic, flow.partition}] = *flow.lag;
      all.push_back({link.name, flow.topic, flow.partition, flow.source_topic, flow.state, flow.reason,
                     flow.position.value_or(-1)});
    }
  }
}

}  // namespace

Promotions::Promotions(LinkService& service)
    : node_(service.node),
      writer_(service, "promotion", [this] { poll_.ask_soon(); }),
      recovery_writer_(service, std::string(link::kArchiveLink), [this] { poll_.ask_soon(); }),
      poll_(node_, "promotion", reports::kLinks,
            {[this] { return leaders(); }, [this](const reports::Parts& parts) { take(parts); }}) {}

void Promotions::follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors) {
  node_.control.assert_owner();
  image_ = std::move(image);
  if (mirrors_ != mirrors) {
    mirrors_ = std::move(mirrors);
    any_ = false;
    mirrors_->for_each_unsettled(
        [this](const auto&, const auto& mirror) { any_ |= link::awaits_leaders(mirror); });
  }
  if (any_ || link::has_recovery(*image_)) poll_.follow(image_);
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

void Promotions::take(const reports::Parts& parts) {
  link::LeadersWords said;
  link::LeadersEnds ends, aborted;
  std::vector<link::LeaderReport> all;
  for (const std::string& part : parts) read(part, said, ends, aborted, all);
  link::Plan plan;
  plan.records = link::next_steps(here(), said, ends, aborted);
  writer_.carry_out(std::move(plan), *image_);
  link::Plan recovery = link::plan_recovery(here(), node_.cluster_id, all);
  waits_ = recovery.refused;
  faults_ = recovery.remarks;
  recovery_writer_.carry_out(std::move(recovery), *image_);
}

}  // namespace tributary::broker
