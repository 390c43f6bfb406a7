// Declares the verbs of `tributary group`. A verb that returns an error has stopped there. Groups and
// partitions that fail on their own are reported and do not stop the others.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct GroupListOptions {
  std::string states, types;  // lists with commas
};
Status group_list(Session& session, const GroupListOptions& options);

struct GroupNames {
  std::vector<std::string> names;
  bool regex = false;
};

struct GroupDescribeOptions {
  GroupNames groups;
  bool summary = false, members = false, offsets = false;  // if none is set: summary and offsets
};
Status group_describe(Session& session, const GroupDescribeOptions& options);

struct GroupDeleteOptions {
  GroupNames groups;
  bool dry_run = false;
};
Status group_delete(Session& session, const GroupDeleteOptions& options);

struct GroupOffsetDeleteOptions {
  std::string group;
  std::vector<std::string> topics;  // topic or topic:0,1
};
Status group_offset_delete(Session& session, const GroupOffsetDeleteOptions& options);

struct GroupSeekOptions {
  std::string group;
  std::string to;  // start, end, +N, -N, @TIME or a bare time
  std::string to_file;
  std::string to_group;
  int64_t to_offset = -1;
  std::string shift_by;  // N or -N, relative to the committed offsets
  bool to_earliest = false, to_latest = false;
  std::string to_datetime;
  std::vector<std::string> topics;  // topic or topic:0,1
  bool dry_run = false;
};
Status group_seek(Session& session, const GroupSeekOptions& options);

}  // namespace tributary::ops
