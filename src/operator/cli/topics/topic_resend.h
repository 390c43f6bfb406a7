// Declares `tributary topic resend`.
#pragma once
#include <string>

#include "common/session.h"

namespace tributary::cli {

struct TopicResendOptions {
  std::string folder;
  std::string topic;       // empty: the one in the folder's name
  int32_t partition = -1;  // -1: the same
  bool dry_run = false;
};
// Appends the records of a folder of segment files to a partition.
Status topic_resend(Session& session, const TopicResendOptions& options);

}  // namespace tributary::cli
