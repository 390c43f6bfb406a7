#include "tributary/link/gathered_topics.h"

#include <algorithm>
#include <optional>

namespace tributary::link {
namespace {

// Returns what {topic} would have to be so that `into` gives `topic`. Null if `into` has no {topic}.
std::optional<std::string_view> source_of(std::string_view into, std::string_view topic) {
  const size_t at = into.find(kTopicMark);
  if (at == std::string_view::npos) return std::nullopt;
  size_t marks = 0;
  for (size_t next = at; next != std::string_view::npos; next = into.find(kTopicMark, next + 1)) ++marks;
  const size_t fixed = into.size() - marks * kTopicMark.size();
  if (topic.size() < fixed) return std::string_view{};
  return topic.substr(std::min(at, topic.size()), (topic.size() - fixed) / marks);
}

std::string name_for(const std::string& into, std::string_view source) {
  FlowDefinition flow;
  flow.into = into;
  return destination_of(LinkDefinition(), flow, source);
}

}  // namespace

void GatheredTopics::add(const LinkDefinition& link) {
  for (const FlowDefinition& flow : link.flows) {
    auto sources = NamePatterns::compile(flow.topics, flow.exclude);
    if (flow.mode == FlowMode::kGather && sources)
      all_.push_back({destination_of(link, flow, kTopicMark),
                      std::make_shared<const NamePatterns>(std::move(*sources))});
  }
}

bool GatheredTopics::contains(std::string_view topic) const {
  return std::ranges::any_of(all_, [&](const Into& into) {
    const auto source = source_of(into.name, topic);
    return source ? into.sources->match(*source) && name_for(into.name, *source) == topic
                  : into.name == topic;
  });
}

bool GatheredTopics::gathers(std::string_view source, std::string_view topic) const {
  return std::ranges::any_of(all_, [&](const Into& into) {
    return name_for(into.name, source) == topic && into.sources->match(source);
  });
}

}  // namespace tributary::link
