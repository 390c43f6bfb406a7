// Declares the verbs of `tributary topic`. A verb that returns an error has stopped there. Topics that fail
// on their own are reported and do not stop the others.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct TopicNames {
  std::vector<std::string> names;
  bool regex = false;
};

struct TopicCreateOptions {
  TopicNames topics;
  int32_t partitions = -1;  // -1: the broker's default
  int16_t replicas = -1;
  std::vector<std::string> configs;
  bool if_not_exists = false;
  bool dry_run = false;
};
Status topic_create(Session& session, const TopicCreateOptions& options);

struct TopicListOptions {
  TopicNames topics;
  bool internal = false;
};
Status topic_list(Session& session, const TopicListOptions& options);

struct TopicDescribeOptions {
  TopicNames topics;
  bool summary = false, configs = false, partitions = false;  // if none is set: all three
  bool all_configs = false;
};
Status topic_describe(Session& session, const TopicDescribeOptions& options);

struct TopicDeleteOptions {
  TopicNames topics;
  bool if_exists = false;
  bool dry_run = false;
};
Status topic_delete(Session& session, const TopicDeleteOptions& options);

struct TopicAlterOptions {
  TopicNames topics;
  std::vector<std::string> set, remove, append, subtract;
  bool dry_run = false;
};
Status topic_alter_config(Session& session, const TopicAlterOptions& options);

struct TopicAddPartitionsOptions {
  TopicNames topics;
  int32_t add = 0;    // adds so many partitions
  int32_t total = 0;  // the total number of partitions after the change
  bool dry_run = false;
};
Status topic_add_partitions(Session& session, const TopicAddPartitionsOptions& options);

struct TopicResendOptions {
  std::string folder;
  std::string topic;       // empty: the one in the folder's name
  int32_t partition = -1;  // -1: the same
  bool dry_run = false;
};
// Appends the records of a folder of segment files to a partition.
Status topic_resend(Session& session, const TopicResendOptions& options);

struct TopicTrimOptions {
  TopicNames topics;
  std::string offset;
  std::string partitions;
  bool no_confirm = false;
  bool dry_run = false;
};
Status topic_trim_prefix(Session& session, const TopicTrimOptions& options);

}  // namespace tributary::ops
