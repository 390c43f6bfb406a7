#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

Json to_json(const ListedTopic& topic) {
  return {{"name", topic.name},
          {"topic_id", null_if_zero(topic.id)},
          {"internal", topic.internal},
          {"partitions", topic.partitions},
          {"replicas", topic.replicas}};
}

Result<std::vector<ListedTopic>> topic_list(Session& session, const TopicListOptions& options) {
  const bool all = options.topics.names.empty();
  TRIBUTARY_ASSIGN(const Metadata found,
                   all ? session.cluster().metadata(std::nullopt)
                       : find_topics(session, options.topics.names, options.topics.regex));
  std::vector<ListedTopic> listed;
  for (const TopicInfo& topic : found.topics) {
    if (all && topic.internal && !options.internal) continue;
    listed.push_back(
        {topic.name, topic.id, topic.internal, topic.partitions.size(), topic.replication_factor()});
  }
  return listed;
}

}  // namespace tributary::ops
