#include "links/links.h"

#include <set>

#include "links/closed_topics.h"
#include "security/link_credentials.h"
#include "security/node_security.h"
#include "tributary/base/text.h"

namespace tributary::broker {

namespace {
void log_mirror_steps(const link::MirrorTopics& before, const link::MirrorTopics& now) {
  now.for_each_change(before, [](const std::string& topic, const auto* was, const auto* is) {
    if (was == nullptr || is == nullptr || was->state == is->state) return;
    spdlog::info("link {}: mirror {}: {} -> {}", is->link, topic, name_of(was->state), name_of(is->state));
  });
}

bool defines_links(const std::string& setting) {
  return setting.starts_with(link::kLinkConfigPrefix) || setting.starts_with(link::kWaiverConfigPrefix);
}

void log_failback_steps(const auto& before, const auto& now) {
  for (const auto& [topic, failback] : now) {
    const auto was = before.find(topic);
    if (was == before.end()
            ? failback->step == link::FailbackStep::kDone || failback->step == link::FailbackStep::kNone
            : was->second->step == failback->step)
      continue;
    spdlog::info("link {}: failback of {}: {}{}{}", failback->link, topic, name_of(failback->step),
                 failback->saved_topic.empty() ? "" : ", with the side topic ", failback->saved_topic);
  }
}

link::LinkDefinition without_ends(link::LinkDefinition link) {
  std::erase_if(link.flows, [](const link::FlowDefinition& flow) { return flow.end || flow.replay; });
  return link;
}

// A link from this cluster itself uses the node's login. So the definition must not choose the address.
Result<client::Security> turn_to_own_brokers(link::LinkDefinition& link, const ClusterService& cluster) {
  const auto& endpoints = cluster.member->endpoints();
  const auto own =
      std::ranges::find(endpoints, cluster.node.inter_broker_listener, &control::EndpointImage::listener);
  if (own == endpoints.end()) return {};  // this node is only a controller, and copies nothing
  link.bootstrap = {join_address(own->host, own->port)};
  return cluster.node.to_brokers;
}
}  // namespace

void Links::reconfigure(const control::ImagePtr& image) {
  node_.control.assert_owner();
  const auto defaults_of = [](const control::ImagePtr& of) {
    return of ? of->find_config(control::ResourceType::kBroker, "") : nullptr;
  };
  const control::ConfigMap* defaults = defaults_of(image);
  // Revisions share the parts that did not change, so it is enough to compare pointers.
  if (!image_ || defaults != defaults_of(image_) || values_ != node_.values) {
    const auto before = std::exchange(mirrors_, link::MirrorTopics::read(defaults, *mirrors_));
    log_mirror_steps(*before, *mirrors_);
    const link::FailbacksPtr earlier = std::exchange(failbacks_, link::Failbacks::read(defaults, failbacks_));
    log_failback_steps(earlier->orders, failbacks_->orders);
    log_failback_steps(earlier->cuts, failbacks_->cuts);
    const bool has_new_values = std::exchange(values_, node_.values) != node_.values;
    if (has_new_values && defaults != nullptr) say_unused(defaults);
    if (has_new_values || control::ConfigMap::has_changed(defaults_of(image_), defaults, defines_links))
      follow_definitions(defaults);
  }
  image_ = image;
  report_closed_topics(*image_, *mirrors_, *failbacks_, node_.problems);
  promotions_.follow(image_, mirrors_);
  failback_coordinator_.follow(image_, mirrors_, failbacks_);
  saving_.follow(*image_, failbacks_);
  health_.set_active(!links_.empty());
  for (auto& [name, held] : links_) {
    if (held.agent) held.agent->follow(image_, mirrors_, failbacks_);
  }
  tell_doubts();
}

void Links::follow_definitions(const control::ConfigMap* defaults) {
  const auto wanted = definitions(defaults);
  std::erase_if(links_, [&](const auto& link) { return !wanted.contains(link.first); });
  for (const auto& [name, text] : wanted) {
    Held& held = links_[name];
    const bool is_current =
        held.values && held.text == text &&
        (held.values == values_ ||
         (held.refusal.empty() && have_same_credentials(*held.values, *values_, held.credentials)));
    if (!is_current) define(name, text, held);
    held.waiver = link::read_waiver(name, defaults);
  }
  tell_shards();
}

void Links::set_replaced(bool is_replaced) {
  if (std::exchange(is_replaced_, is_replaced) != is_replaced) tell_doubts();
}

// A broker that has just started does not know yet whether its topics have failed over meanwhile.
void Links::tell_doubts() {
  WriteDoubts now{.is_replaced = is_replaced_, .unasked = {}};
  const control::ConfigMap* defaults =
      image_ ? image_->find_config(control::ResourceType::kBroker, "") : nullptr;
  for (const auto& [name, held] : links_) {
    if (!held.agent) continue;
    const auto& replaced = held.agent->replaced();
    if (replaced) now.topics.insert(replaced->begin(), replaced->end());
    if (held.agent->has_asked() || defaults == nullptr || !defaults->contains(link::standby_key(name)))
      continue;
    for (const std::string& topic : split(defaults->at(link::standby_key(name)), ','))
      (replaced || held.is_redefined ? now.unasked : now.topics).insert(topic);
  }
  if (std::exchange(doubts_, now) == now) return;
  for (auto& shard : node_.shards) shard->post([&shard = *shard, now] { shard.links().set_doubts(now); });
}

namespace {
// Calls `visit` with the name and the definition of each link.
template <typename Configs, typename Visit>
void for_each_link(const Configs& configs, Visit visit) {
  for (auto at = configs.lower_bound(link::kLinkConfigPrefix);
       at != configs.end() && at->first.starts_with(link::kLinkConfigPrefix); ++at)
    visit(at->first.substr(link::kLinkConfigPrefix.size()), at->second);
}
}  // namespace

std::map<std::string, std::string> Links::definitions(const control::ConfigMap* defaults) const {
  std::map<std::string, std::string> found;
  for_each_link(node_.values->explicit_values(),
                [&](const std::string& name, const auto& entry) { found[name] = entry.value; });
  if (defaults == nullptr) return found;
  for_each_link(*defaults, [&](const std::string& name, const std::string& text) {
    const auto in_file = found.find(name);
    if (!link::is_deleted(text)) {
      found[name] = text;
    } else if (in_file != found.end() && link::hides(text, in_file->second)) {
      found.erase(in_file);
    }
  });
  return found;
}

// Logs which definitions in this node's own configuration are not used.
void Links::say_unused(const control::ConfigMap* defaults) const {
  for_each_link(node_.values->explicit_values(), [&](const std::string& name, const auto& entry) {
    const auto changed = defaults->find(std::string(link::kLinkConfigPrefix) + name);
    if (changed == defaults->end() || changed->second == entry.value) return;
    if (!link::is_deleted(changed->second)) {
      spdlog::warn("{}: link {} was changed at run time, so its definition here is not used",
                   entry.origin.where, name);
    } else if (link::hides(changed->second, entry.value)) {
      spdlog::warn(
          "{}: link {} was deleted at run time, so it is not started; 'tributary link create {}' or a change "
          "to this definition recreates it",
          entry.origin.where, name, name);
    }
  });
}

Result<link::LinkDefinition> Links::parse(const std::string& name, const std::string& text) const {
  auto link = link::parse_link(name, text);
  if (link) link::add_failback_flow(*link);
  if (link && service_.schemas.registry() != nullptr) link::add_schemas_flow(*link);
  return link;
}

void Links::define(const std::string& name, const std::string& text, Held& held) {
  held.is_redefined = held.values != nullptr;
  held.text = text;
  held.values = values_;
  if (held.agent) {
    const GroupSyncReport groups = held.agent->report().groups;
    held.group_offsets += groups.committed;
    held.group_errors += groups.errors;
  }
  held.agent.reset();
  held.refusal.clear();
  held.gathered = held.endless = {};
  held.has_schemas_flow = false;
  held.groups.reset();
  auto link = parse(name, text);
  const auto refuse = [&](std::string why) {
    held.refusal = std::move(why);
    spdlog::error("{}; the link copies nothing until this is corrected", held.refusal);
  };
  if (!link) return refuse(link.error().message);
  held.credentials = link->credentials;
  held.gathered.add(*link);
  held.endless.add(without_ends(*link));
  held.has_schemas_flow = has_schemas_flow(*link);
  if (!link->groups.empty()) held.groups = NamePatterns::compile(link->groups, link->exclude_groups).value();
  if (link->paused) return spdlog::info("link {} is paused", name);
  auto security = is_replay(*link, node_.cluster_id) ? turn_to_own_brokers(*link, service_.cluster)
                                                     : link_security(*values_, *link, node_.security->tls());
  if (!security) return refuse(fmt::format("link {}: {}", name, security.error().message));
  spdlog::info("link {} copies from {}", name, fmt::join(link->bootstrap, ","));
  held.agent = std::make_unique<LinkAgent>(service_, std::move(*link), std::move(*security));
}

// Includes paused links: without the positions, they would copy the same records again when they continue.
void Links::tell_shards() const {
  const auto topics = std::make_shared<link::GatheredTopics>();
  std::set<std::string> names;
  std::map<std::string, link::GatheredTopics> by_link;
  const auto expected = std::make_shared<ExpectedLinks>();
  for (const auto& [name, held] : links_) {
    names.insert(name);
    topics->add(held.gathered);
    if (held.has_schemas_flow) by_link[name] = held.gathered;
    if (!held.waiver.covers_source) (*expected)[name] = held.endless;
  }
  service_.schemas.set_gathered(std::move(by_link));
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, topics, expected, names] {
      shard.links().set_gathered(topics, expected);
      shard.links().set_defined(names);
    });
  }
}

void Links::request_metadata_refresh(const std::string& link) {
  node_.control.assert_owner();
  const auto at = links_.find(link);
  if (at != links_.end() && at->second.agent) at->second.agent->request_metadata_refresh();
}

GapRecorder* Links::recorder_of(const std::string& link) {
  node_.control.assert_owner();
  const auto at = links_.find(link);
  return at != links_.end() && at->second.agent ? &at->second.agent->gaps() : nullptr;
}

const LinkAgent* Links::agent_of(const std::string& link) const {
  const auto found = links_.find(link);
  return found == links_.end() ? nullptr : found->second.agent.get();
}

void Links::refresh_trims() {
  for (auto& [name, held] : links_) {
    if (held.agent) held.agent->refresh_trims();
  }
}

void Links::plan_again() {
  for (auto& [name, held] : links_) {
    if (held.agent) held.agent->plan_soon();
  }
}

Links::Limit Links::limit_of(const std::string& link, link::GroupOffset& offset) const {
  const control::TopicPtr topic = image_->find_topic(offset.feed().into);
  Limit limit;
  for (const auto& [name, held] : links_) {
    if (name == link || !topic || !held.groups || !held.groups->match(offset.group) ||
        !held.gathered.contains(topic->name))
      continue;
    const Offset own = held.agent ? held.agent->group_offsets().limit_for(offset) : -1;
    if (own < 0 && !held.waiver.covers_source) return {-1, name};
    if (own >= 0) limit.offset = std::min(limit.offset, own);  // otherwise its records count as unread
  }
  return limit;
}

std::vector<LinkReport> Links::report(const std::string& only) const {
  std::vector<LinkReport> reports;
  for (const auto& [name, held] : links_) {
    if (!only.empty() && name != only) continue;
    LinkReport& report = reports.emplace_back();
    if (held.agent) {
      report = held.agent->report();
    } else {
      report.state = held.refusal.empty() ? "paused" : "refused";
      report.reason = held.refusal;
    }
    report.name = name;
    report.definition = held.text;
    report.waiver = held.waiver;
    report.groups.committed += held.group_offsets;
    report.groups.errors += held.group_errors;
  }
  // Also reports deleted links that still have mirrors, because clients cannot write to these mirrors.
  std::set<std::string> gone;
  const auto note = [&](const std::string& topic, const link::MirrorTopic& mirror) {
    const bool is_own = mirror.state == link::MirrorTopicState::kPromoted || mirror.link.empty();
    if (!is_own && !links_.contains(mirror.link) && image_->find_topic(topic)) gone.insert(mirror.link);
  };
  only.empty() ? mirrors_->for_each(note) : mirrors_->for_each_of(only, note);
  if ((only.empty() || only == link::kArchiveLink) && image_ &&
      !link::read_recovery_state(*image_).ordered.empty())
    gone.emplace(link::kArchiveLink);
  for (const std::string& name : gone) {
    LinkReport& report = reports.emplace_back();
    report.name = name;
    report.state = name == link::kArchiveLink ? "restoring" : "deleted";
    if (name == link::kArchiveLink) promotions_.report_recovery(report);
    if (name != link::kArchiveLink)
      report.reason =
          "its mirrors stay read-only until 'link failover' makes them writable or they are deleted";
    report.definition = "{}";
  }
  add_failbacks(reports);
  return reports;
}

void Links::add_failbacks(std::vector<LinkReport>& reports) const {
  const auto add = [&](const std::string& topic, const link::Failback& failback) {
    const auto report = std::ranges::find(reports, failback.link, &LinkReport::name);
    const auto wait = failback_coordinator_.waits().find(topic);
    if (report == reports.end() || link::coordinator_of(failback.link, *image_) != node_.node_id) return;
    report->failbacks.push_back({topic, std::string(name_of(failback.step)),
                                 wait == failback_coordinator_.waits().end() ? "" : wait->second,
                                 failback.saved_topic, failback.kept_topic});
  };
  for (const auto& [topic, order] : failbacks_->orders)
    if (order->is_running()) add(topic, *order);
  for (const auto& [topic, cut] : failbacks_->cuts)
    if (cut->is_open() || image_->find_topic(cut->saved_topic) || image_->find_topic(cut->kept_topic))
      add(topic, *cut);
}

}  // namespace tributary::broker
