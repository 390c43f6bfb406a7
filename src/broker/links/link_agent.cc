#include "links/link_agent.h"

#include "links/links.h"
#include "links/pattern_list.h"
#include "shard/shard.h"
#include "tributary/base/name_patterns.h"
#include "tributary/control/current_settings.h"
#include "tributary/link/failback_plan.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {

namespace {
// Waits a moment before it plans, so that changes that come together need only one plan. Each change
// of the metadata makes all links plan, so the wait grows with their number.
constexpr std::chrono::milliseconds kPlanAfter{50}, kPlanAfterForEachLink{4};
constexpr std::chrono::seconds kCheckSchemaAccessEvery{10}, kLongestFirstAttempt{3};

std::shared_ptr<LinkThrottle> throttle_of(const link::LinkDefinition& link) {
  if (link.max_bytes_per_second == 0) return nullptr;
  return std::make_shared<LinkThrottle>(static_cast<double>(link.max_bytes_per_second));
}

SourceSchemas::LinkedTopics linked_schema_topics(const link::SourceCatalog& source,
                                                 std::span<const link::ChosenTopic> chosen) {
  SourceSchemas::LinkedTopics topics;
  for (auto at = source.topics.lower_bound(wire::kLinkedSchemasPrefix);
       at != source.topics.end() && at->first.starts_with(wire::kLinkedSchemasPrefix); ++at)
    topics[at->first] = "";
  for (const link::ChosenTopic& one : chosen)
    if (topics.contains(one.topic)) topics[one.topic] = one.into;
  return topics;
}

std::vector<std::shared_ptr<const link::GatherFlow>> compile(const link::LinkDefinition& link) {
  std::vector<std::shared_ptr<const link::GatherFlow>> gathers;
  for (const link::FlowDefinition& flow : link.flows) {
    auto& gather = gathers.emplace_back();
    if (flow.mode != link::FlowMode::kGather) continue;
    gather = std::make_shared<const link::GatherFlow>(std::move(*link::GatherFlow::make(flow)));
  }
  return gathers;
}
}  // namespace

LinkAgent::LinkAgent(LinkService& service, link::LinkDefinition definition, client::Security security)
    : service_(service),
      link_(std::make_shared<const link::LinkDefinition>(std::move(definition))),
      security_(std::make_shared<const client::Security>(std::move(security))),
      gathers_(compile(*link_)),
      throttle_(throttle_of(*link_)),
      source_schemas_(std::make_shared<SourceSchemas>(service.schemas, *link_, *security_)),
      source_({service.node.control, *security_}, link_, [this] { plan_soon(); }),
      coordinator_(service, link_->name, [this] { plan_soon(); }),
      gaps_(service, link_->name),
      groups_(service, {service.node.control, *security_}, link_),
      group_configs_(service, {service.node.control, *security_}, link_),
      plan_timer_(service.node.control),
      schemas_timer_(service.node.control),
      first_attempt_(service.node.control),
      work_(service.node.shards.size()) {
  if (has_schemas_flow(*link_)) watch_schema_access();
  first_attempt_.after(kLongestFirstAttempt, [this] {
    if (!replaced_) note_replaced({});
  });
}

LinkAgent::~LinkAgent() {
  for (auto& shard : node_.shards)
    shard->post([&shard = *shard, name = link_->name] { shard.links().set(name, nullptr); });
}

void LinkAgent::follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors,
                       link::FailbacksPtr failbacks) {
  image_ = std::move(image);
  // An order depends on the source, and often follows a change there.
  if (const auto before = std::exchange(failbacks_, std::move(failbacks)); before != failbacks_)
    source_.look_now();
  // A shard does not begin a copy while the topic is in another state, even if no plan has seen that state.
  if (mirrors_ != mirrors) std::ranges::fill(work_, nullptr);
  mirrors_ = std::move(mirrors);
  gaps_.follow(image_);
  plan_soon();
}

LinkReport LinkAgent::report() const {
  LinkReport report;
  report.state = is_held_                  ? "held"
                 : !fault_.empty()         ? "refused"
                 : source_.fault().empty() ? "running"
                                           : "unreachable";
  report.reason = !fault_.empty() ? fault_ : source_.fault();
  if (source_.catalog()) report.cluster_id = source_.catalog()->cluster_id;
  report.coordinator = speaks_;
  report.has_source = speaks_ && has_source();
  report.refused = refused_;
  for (const std::string& topic : stuck_)
    if (speaks_) report.stuck.emplace(topic, refused_.at(topic));
  report.warnings = warnings_;
  for (const auto* notes : {&deleted_sources_, &remarks_}) report.notes.insert(notes->begin(), notes->end());
  for (const auto& [group, note] : group_configs_.notes()) report.notes.emplace("group " + group, note);
  report.returns = returns_;
  report.trims = trims_;
  report.counterparts = counterparts_;
  if (image_) report.no_failbacks = link::why_no_failbacks(*image_);
  if (!plan_due_)
    report.trims_age =
        std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - source_.read_at());
  report.groups = groups_.report();
  if (speaks_) {
    report.refused.merge(coordinator_.refused());
    if (const auto& settings = coordinator_.refused_settings(); report.reason.empty() && !settings.empty())
      report.reason = fmt::format("the settings of {} cannot be synchronized with the source: {}",
                                  settings.begin()->first, settings.begin()->second);
  }
  if (report.reason.empty() && !report.groups.reason.empty())
    report.reason = fmt::format("consumer group offsets are not copied: {}", report.groups.reason);
  if (report.reason.empty() && !deleted_sources_.empty())
    report.reason = fmt::format("{}: {}", deleted_sources_.begin()->first, deleted_sources_.begin()->second);
  return report;
}

void LinkAgent::watch_schema_access() {
  source_schemas_->recheck_access();
  schemas_timer_.after(kCheckSchemaAccessEvery, [this] { watch_schema_access(); });
}

void LinkAgent::plan_soon() {
  if (std::exchange(plan_due_, true)) return;
  const auto links = static_cast<int64_t>(service_.agents->count());
  plan_timer_.after(std::max(kPlanAfter, links * kPlanAfterForEachLink), [this] {
    plan_due_ = false;
    plan();
  });
}

void LinkAgent::plan() {
  node_.control.assert_owner();
  speaks_ = link::coordinator_of(link_->name, *image_) == node_.node_id;
  source_.want_configs(speaks_);
  if (!source_.catalog()) return source_.fault().empty() ? void() : note_replaced({});
  link::Plan plan = make_plan();
  note_replaced(plan.replaced);
  source_.set_hurry(speaks_ ? plan.hurry : std::nullopt);
  source_.want_details(speaks_ ? SourceWatch::Details{plan.without_ends, plan.without_starts, plan.absent}
                               : SourceWatch::Details{});
  source_.set_refused(plan.is_held && service_.hold.reason().empty());
  has_all_sources_ = plan.has_all_sources;
  end_waiver(plan);
  say_news(plan);
  groups_.follow(source_.catalog(), plan);
  const bool copies = speaks_ && plan.fault.empty();
  group_configs_.follow(copies ? source_.catalog() : nullptr, image_);
  share_out(plan);
  if (speaks_) coordinator_.carry_out(std::move(plan), *image_);
}

void LinkAgent::note_replaced(std::set<std::string> topics) {
  const bool has_asked = source_.catalog() && source_.fault().empty();
  if (std::exchange(has_asked_, has_asked) == has_asked && replaced_ == topics) return;
  replaced_ = std::move(topics);
  service_.agents->tell_doubts();
}

// The source may have failed just before the waiver. So only a request that began after it shows that the
// source is back, and that is the second one to be answered.
void LinkAgent::end_waiver(link::Plan& plan) {
  const auto waiver = link::read_waiver(link_->name, image_->find_config(control::ResourceType::kBroker, ""));
  if (std::exchange(waiver_, waiver) != waiver) answers_before_waiver_ = source_.answers();
  source_.tell_each_answer(speaks_ && waiver.covers_source);
  const bool is_back = has_source() && source_.answers() >= answers_before_waiver_ + 2;
  if (waiver.covers_source && is_back)
    plan.notes.emplace(link::waiver_key(link_->name), to_json(link::Waiver{waiver.time_ms, false}));
}

// Replays go on in a cluster that is held, because a recovery needs them.
link::Plan LinkAgent::make_plan() const {
  const link::SourceCatalog& source = *source_.catalog();
  if (std::string held = service_.hold.reason(); !held.empty() && source.cluster_id != node_.cluster_id) {
    link::Plan plan;
    plan.fault = std::move(held);
    plan.is_held = true;
    return plan;
  }
  link::Destination here{*image_, *mirrors_, node_.cluster_id, node_.node_id};
  for (const std::string_view name : link::mirrored_configs())
    here.defaults.emplace(name, control::topic_default(*image_, *node_.values, node_.node_id, name));
  here.is_archived = [this](const std::string& topic) {
    const auto patterns = NamePatterns::compile(
        patterns_in(control::broker_text(*image_, *node_.values, node_.node_id, "tributary.archive.topics")));
    return service_.has_archive && patterns && patterns->match(topic);
  };
  here.now_ms = node_.clock.wall_ms();
  here.failbacks = failbacks_.get();
  return link::make_plan(*link_, source, source_.topics(), here);
}

void LinkAgent::say_news(const link::Plan& plan) {
  if (!plan.fault.empty() && plan.fault != fault_)
    spdlog::log(plan.is_held ? spdlog::level::info : spdlog::level::err, "link {} copies nothing: {}",
                link_->name, plan.fault);
  fault_ = plan.fault;
  is_held_ = plan.is_held;
  const auto say = [this](const auto& now, const auto& before, std::string_view what) {
    for (const auto& [topic, why] : now) {
      const auto said = before.find(topic);
      if (said == before.end() || said->second != why)
        spdlog::warn("link {}: {}{}: {}", link_->name, what, topic, why);
    }
  };
  say(plan.refused, refused_, "cannot copy ");
  if (speaks_) say(plan.remarks, remarks_, "topic ");
  say(plan.deleted_sources, deleted_sources_, "");
  if (plan.warnings != warnings_)
    for (const std::string& warning : plan.warnings) spdlog::warn("link {}: {}", link_->name, warning);
  refused_ = plan.refused;
  remarks_ = plan.remarks;
  deleted_sources_ = plan.deleted_sources;
  warnings_ = plan.warnings;
  stuck_ = plan.stuck;
  returns_ = plan.returns;
  trims_ = plan.trims;
  counterparts_ = plan.counterparts;
}

void LinkAgent::share_out(link::Plan& plan) {
  const link::SourceCatalog& source = *source_.catalog();
  const bool topic_ids =
      std::ranges::none_of(source.topics, [](const auto& topic) { return topic.second.id.is_zero(); });
  std::vector<client::Address> brokers;
  brokers.reserve(source.brokers.size());
  for (const auto& [id, broker] : source.brokers) brokers.push_back({broker.host, broker.port});
  source_schemas_->set_brokers(std::move(brokers));
  source_schemas_->set_linked_topics(linked_schema_topics(source, source_.topics()));
  if (!targets_ || *targets_ != plan.targets)
    targets_ = std::make_shared<const LinkWork::Targets>(std::move(plan.targets));
  std::vector<LinkWork> parts(work_.size(), LinkWork{link_,
                                                     security_,
                                                     gathers_,
                                                     throttle_,
                                                     source_schemas_,
                                                     source.cluster_id,
                                                     source.brokers,
                                                     topic_ids,
                                                     {},
                                                     targets_,
                                                     plan.fault.empty() ? source_.fault() : plan.fault});
  for (link::Feed& feed : std::exchange(plan.feeds, {}))
    parts[node_.shard_of(feed.into, feed.into_partition)].feeds.push_back(std::move(feed));
  for (size_t i = 0; i < parts.size(); ++i) {
    if (work_[i] && *work_[i] == parts[i]) continue;
    work_[i] = std::make_shared<const LinkWork>(std::move(parts[i]));
    Shard& shard = *node_.shards[i];
    shard.post([&shard, work = work_[i]] { shard.links().set(work->link->name, work); });
  }
}

}  // namespace tributary::broker
