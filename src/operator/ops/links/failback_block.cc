#include "links/failback_block.h"

#include <fmt/format.h>

#include <set>

#include "common/wording.h"
#include "tributary/client/interrupt.h"
#include "tributary/link/write_block.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kTimeToConfirm{15};
constexpr std::chrono::seconds kTimeToUnblock{10};

}  // namespace

FailbackBlock::FailbackBlock(Session& session, const LinkFailbackOptions& options,
                             std::vector<std::string> topics)
    : session_(session),
      options_(options),
      topics_(std::move(topics)),
      value_(link::write_block_value(options.name, session.now())) {}

std::vector<ConfigChange> FailbackBlock::changes(ConfigOperation operation) const {
  std::vector<ConfigChange> all;
  all.reserve(topics_.size());
  for (const std::string& topic : topics_) {
    all.push_back({operation, link::write_block_key(topic), {}});
    if (operation == ConfigOperation::kSet) all.back().value = value_;
  }
  return all;
}

Result<bool> FailbackBlock::begin() {
  session_.report.note(fmt::format("blocking writes to {}", in_words(topics_)));
  auto changed = change_records(session_, options_.name, changes(ConfigOperation::kSet));
  if (!changed) cancel(changed.error());
  return changed;
}

Status FailbackBlock::check_leaders() {
  TRIBUTARY_ASSIGN(const Metadata metadata, session_.cluster().metadata(topics_));
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session_, options_.name));
  std::set<PartitionId> blocked;
  for (const reports::BlockedPartition& one : link.blocked)
    if (one.block == value_) blocked.emplace(one.topic, one.partition);
  for (const TopicInfo& topic : metadata.topics) {
    for (const PartitionInfo& partition : topic.partitions) {
      if (!blocked.contains({topic.name, partition.index}))
        return fail(Errc::kBusy, fmt::format("the leader of {}-{} has not confirmed that writes have ended",
                                             topic.name, partition.index));
    }
  }
  return {};
}

Status FailbackBlock::confirm() {
  if (is_unconfirmed_) return {};
  const auto end = std::chrono::steady_clock::now() + kTimeToConfirm;
  Status checked = check_leaders();
  while (!checked && checked.error().code == Errc::kBusy && Cluster::pause(end)) checked = check_leaders();
  if (checked || checked.error().code == Errc::kCancelled) return checked;
  const std::string risk = fmt::format("{}, so the failback could delete records that it has not counted",
                                       checked.error().message);
  if (options_.force) {
    is_unconfirmed_ = true;
    session_.report.warn_last(risk);
    return {};
  }
  session_.report.offer_force();
  return fail(Errc::kDenied,
              fmt::format("{}. No topic was changed. Check 'tributary cluster health' and "
                          "repeat the command, or use --force if you have stopped the producers",
                          risk));
}

// A signal may have left a request on the session's connections.
void FailbackBlock::cancel(const Error& cause) {
  if (cause.code == Errc::kCancelled) client::Interrupt::acknowledge();
  Session side;
  side.open(session_.cluster().until(std::chrono::steady_clock::now() + kTimeToUnblock).options());
  if (!change_records(side, options_.name, changes(ConfigOperation::kDelete)).value_or(false))
    warn_of_block();
}

// A change that has timed out can still take effect, so the block stays after a failure.
Result<bool> FailbackBlock::replace_with(std::vector<ConfigChange> mirrors) {
  std::ranges::move(changes(ConfigOperation::kDelete), std::back_inserter(mirrors));
  auto changed = change_records(session_, options_.name, mirrors);
  if (!changed.value_or(false)) warn_of_block();
  return changed;
}

void FailbackBlock::warn_of_block() {
  session_.report.warn_last(
      fmt::format("writes to {} may still be blocked. Repeat the command, or cancel the failback with "
                  "'tributary config unset --broker-defaults {}'",
                  in_words(topics_), link::write_block_key(topics_.size() == 1 ? topics_.front() : "TOPIC")));
}

}  // namespace tributary::ops
