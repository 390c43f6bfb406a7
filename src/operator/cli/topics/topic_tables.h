// Prints the results of `tributary topic` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/topic_clients.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::cli {

void print_created_topics(Output& out, const std::vector<CreatedTopic>& topics,
                          const TopicCreateOptions& options);
void print_topic_list(Output& out, const std::vector<ListedTopic>& topics, const TopicListOptions&);
void print_described_topics(Output& out, const std::vector<DescribedTopic>& topics,
                            const TopicDescribeOptions& options);
void print_topic_clients(Output& out, const TopicClients& clients, const TopicClientsOptions&);
void print_deleted_topics(Output& out, const std::vector<TopicOutcome>& outcomes,
                          const TopicDeleteOptions& options);
void print_altered_topics(Output& out, const std::vector<ConfigOutcome>& outcomes,
                          const TopicAlterOptions& options);
void print_grown_topics(Output& out, const std::vector<TopicOutcome>& outcomes,
                        const TopicAddPartitionsOptions& options);
void print_trimmed_partitions(Output& out, const std::vector<TrimmedPartition>& partitions,
                              const TopicTrimOptions&);

}  // namespace tributary::cli
