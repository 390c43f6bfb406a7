#include "owed_topics.h"

#include "tributary/link/hold.h"
#include "tributary/ops/link_schemas.h"

namespace tributary::audit {
namespace {

void add_unowed(Route& route, Subject subject, const OwedTopic& owed, std::string why) {
  subject.flow = owed.flow != nullptr ? owed.flow->name : "";
  subject.topic = owed.topic;
  subject.into = owed.into;
  route.audit.findings.push_back({Kind::kUnchecked, Stage::kLink, std::move(subject), {}, std::move(why)});
}

// A mirror has one source, and a target reads each source once. Returns whether `one` is copied; if an
// earlier flow is in its way, it must have all that `one` selects.
bool claim(Route& route, const Subject& link, const OwedTopic& one,
           std::map<std::pair<std::string, std::string>, OwedTopic>& claimed) {
  const bool mirrors = one.flow->mode == link::FlowMode::kMirror;
  const auto [at, is_first] = claimed.try_emplace({one.into, mirrors ? "" : one.topic}, one);
  const OwedTopic& first = at->second;
  if (mirrors ? first.topic != one.topic : selects_more(*one.flow, *first.flow))
    add_unowed(route, link, one,
               fmt::format("flow {} copies none of its records, because flow {} already copies {} into {}",
                           one.flow->name, first.flow->name, first.topic, one.into));
  return is_first;
}

// Adds what the description or the target's mirrors ask for, and no running flow provides.
void check_expected(Route& route, const Subject& link, const std::vector<OwedTopic>& owed) {
  std::set<std::string> selected, left_out = route.target.place().links.at(link.link);
  std::set<std::pair<std::string, std::string>> copies;
  for (const auto& [name, record] : route.target.mirrors()) {
    if (record.link == link.link && link::is_copied(record.state) && route.target.topic(name) != nullptr)
      left_out.insert(record.topic);
  }
  for (const OwedTopic& one : owed) {
    left_out.erase(one.topic);
    copies.emplace(one.topic, one.into);
  }
  for (const std::string& topic : left_out)
    add_unowed(route, link, {nullptr, topic, ""},
               route.source.topic(topic) != nullptr
                   ? "no flow of the running link selects the topic; see 'tributary platform status'"
                   : "the source does not have the topic");
  const auto described = route.target.place().described.find(link.link);
  if (described == route.target.place().described.end()) return;
  const FlowPatterns patterns(described->second);
  for (const client::TopicInfo& topic : route.source.metadata().topics) {
    if (topic.internal || left_out.contains(topic.name)) continue;
    for (const OwedTopic& one : patterns.select(topic.name)) {
      if (ops::spares_schemas(route.status, *one.flow, one.topic, one.into) ||
          copies.contains({one.topic, one.into}))
        continue;
      add_unowed(route, link, one,
                 fmt::format("the running link does not copy the topic into {}, although the platform file "
                             "says so; see 'tributary platform status'",
                             one.into));
    }
  }
}

}  // namespace

FlowPatterns::FlowPatterns(const link::LinkDefinition& link) : link_(link) {
  for (const link::FlowDefinition& flow : link.flows)
    patterns_.push_back(*NamePatterns::compile(flow.topics, flow.exclude));
}

std::vector<OwedTopic> FlowPatterns::select(const std::string& topic) const {
  std::vector<OwedTopic> selected;
  for (size_t i = 0; i < patterns_.size() && !topic.starts_with(link::kSideTopicPrefix); ++i) {
    const link::FlowDefinition& flow = link_.flows[i];
    if (patterns_[i].match(topic)) selected.push_back({&flow, topic, destination_of(link_, flow, topic)});
  }
  return selected;
}

std::vector<OwedTopic> find_owed_topics(Route& route, const link::LinkDefinition& running,
                                        const Subject& link) {
  const FlowPatterns patterns(running);
  std::vector<OwedTopic> owed;
  for (const client::TopicInfo& topic : route.source.metadata().topics) {
    if (!topic.internal) std::ranges::move(patterns.select(topic.name), std::back_inserter(owed));
  }
  std::erase_if(owed, [&](const OwedTopic& one) {
    return ops::spares_schemas(route.status, *one.flow, one.topic, one.into);
  });
  std::ranges::sort(owed, {}, [](const OwedTopic& one) { return std::tie(one.flow, one.topic); });
  check_expected(route, link, owed);
  std::map<std::pair<std::string, std::string>, OwedTopic> claimed;
  std::vector<OwedTopic> copied;
  for (const OwedTopic& one : owed) {
    if (claim(route, link, one, claimed)) copied.push_back(one);
  }
  return copied;
}

}  // namespace tributary::audit
