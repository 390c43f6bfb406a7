#include "common/activity_reports.h"
#include "tributary/ops/activity.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {
namespace {

void add_sizes(Session& session, std::vector<ListedTopic>& topics, bool are_all) {
  Session side = side_session(session);
  if (topics.empty() || !may_ask_for_activity(side.cluster())) return;
  std::vector<std::string> names;
  if (!are_all) std::ranges::transform(topics, std::back_inserter(names), &ListedTopic::name);
  const auto told = read_topic_activity(side, names);
  for (ListedTopic& topic : topics) {
    if (told && told->contains(topic.name)) topic.size_bytes = told->at(topic.name).size_bytes;
  }
}

}  // namespace

Json to_json(const ListedTopic& topic) {
  return {{"name", topic.name},         {"topic_id", null_if_zero(topic.id)},
          {"internal", topic.internal}, {"partitions", topic.partitions},
          {"replicas", topic.replicas}, {"size_bytes", or_null(topic.size_bytes)}};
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
  add_sizes(session, listed, all);
  return listed;
}

}  // namespace tributary::ops
