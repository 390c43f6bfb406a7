// Blocks writes to the topics of a failback while the command counts their records (link/write_block.h).
#pragma once
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// Warns if the topics are blocked already, by a command that is still running or was killed.
void note_earlier_blocks(Session& session, const LinkStatus& link, const std::vector<std::string>& topics);

class FailbackBlock {
 public:
  FailbackBlock(Session& session, const LinkFailbackOptions& options, std::vector<std::string> topics);

  // Returns false if a broker has refused, which is then in the report.
  Result<bool> begin();
  // Waits until all leaders reject writes, and have committed what they had accepted. With --force, a failure
  // is a warning.
  Status confirm();
  // Lets producers write again after `cause` has ended the failback.
  void cancel(const Error& cause);
  // Writes the mirrors' records and ends the block, in one change. Returns like begin(). After a failure, it
  // warns that the change may have taken effect.
  Result<bool> replace_with(const std::vector<LinkReturn>& returns, const std::vector<FailbackCut>& cuts);

 private:
  std::vector<ConfigChange> changes(ConfigOperation operation) const;
  Status check_leaders();
  bool has_ended();

  Session& session_;
  const LinkFailbackOptions& options_;
  const std::vector<std::string> topics_;
  const std::string value_;
  bool is_unconfirmed_ = false;
};

}  // namespace tributary::ops
