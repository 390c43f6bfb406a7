// Works out which topics a link owes, from its flows, its accounts and the source's archive. The brokers'
// planner is not asked, so that a topic which it overlooks or drops becomes a finding.
#pragma once
#include "copy.h"
#include "tributary/base/name_patterns.h"

namespace tributary::audit {

struct OwedTopic {
  const link::FlowDefinition* flow;
  std::string topic;  // at the source
  std::string into;   // as the flow names it
};

// Returns the flows of the link that select the source's topic.
class FlowPatterns {
 public:
  explicit FlowPatterns(const link::LinkDefinition& link);
  std::vector<OwedTopic> select(const std::string& topic) const;

 private:
  const link::LinkDefinition& link_;
  std::vector<NamePatterns> patterns_;  // by flow
};

// Returns the source's present topics that the running link selects. Those that it owes and cannot copy
// become findings of `link`.
std::vector<OwedTopic> find_owed_topics(Route& route, const link::LinkDefinition& running,
                                        const Subject& link);

// A topic that a flow selected, and that the source has deleted or replaced.
struct GoneTopic {
  OwedTopic owed;
  link::Generation generation;
};
std::vector<GoneTopic> find_gone_topics(Route& route, const link::LinkDefinition& running,
                                        const Subject& link);
// Only the source's archive can show that the link had read all of it.
void check_gone_topic(Route& route, const GoneTopic& gone, const Subject& link);

}  // namespace tributary::audit
