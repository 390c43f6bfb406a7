#include "links/failback_block.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/wording.h"
#include "links/failback_risk.h"
#include "tributary/base/json.h"
#include "tributary/client/interrupt.h"
#include "tributary/link/write_block.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {
namespace {

constexpr std::chrono::seconds kTimeToConfirm{15};
constexpr std::chrono::seconds kTimeToUnblock{10};

std::string how_to_unblock(const std::vector<std::string>& topics) {
  return fmt::format("'tributary config unset --broker-defaults {}'",
                     link::write_block_key(topics.size() == 1 ? topics.front() : "TOPIC"));
}

std::string losses_in_words(const std::vector<FailbackCut>& cuts) {
  int64_t records = 0;
  for (const FailbackCut& cut : cuts) {
    if (!cut.records) return "an unknown number of records";
    records += *cut.records + cut.aborted.value().records;
  }
  return number_of(records, "record");
}

}  // namespace

void note_earlier_blocks(Session& session, const LinkStatus& link, const std::vector<std::string>& topics) {
  std::vector<std::string> blocked;
  std::ranges::copy_if(topics, std::back_inserter(blocked), [&](const std::string& topic) {
    return std::ranges::count(link.blocked, topic, &reports::BlockedPartition::topic) > 0;
  });
  if (blocked.empty()) return;
  session.report.warn(
      fmt::format("an earlier failback still blocks writes to {}. If you do not want to fail back, run {}",
                  in_words(blocked), how_to_unblock(blocked)));
}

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
  TRIBUTARY_ASSIGN(const Metadata metadata, existing_topics(session_.cluster(), topics_));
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

// Returns false if that cannot be determined.
bool FailbackBlock::has_ended() {
  std::vector<std::string> keys(topics_.size());
  std::ranges::transform(topics_, keys.begin(), link::write_block_key);
  auto values = read_config_values(session_.cluster(), {ConfigResource::Type::kBroker, ""}, keys);
  return values &&
         std::ranges::any_of(keys, [&](const std::string& key) { return (*values)[key] != value_; });
}

Status FailbackBlock::confirm() {
  if (is_unconfirmed_) return {};
  const auto end = std::chrono::steady_clock::now() + kTimeToConfirm;
  Status checked = check_leaders();
  while (!checked && checked.error().code == Errc::kBusy && Cluster::pause(end)) checked = check_leaders();
  if (checked || checked.error().code == Errc::kCancelled) return checked;
  if (has_ended())
    return fail(Errc::kDenied,
                fmt::format("another command has ended the block of writes, so this one has stopped. "
                            "'tributary link describe {}' shows whether another failback has started",
                            options_.name));
  const std::string risk = fmt::format("{}, so the failback could delete records that it has not counted",
                                       checked.error().message);
  is_unconfirmed_ = true;
  return require_force(session_, options_, risk, "Check 'tributary cluster health' and repeat the command");
}

// A signal may have left a request on the session's connections.
void FailbackBlock::cancel(const Error& cause) {
  if (cause.code == Errc::kCancelled) client::Interrupt::acknowledge();
  Session side;
  side.open(session_.cluster().until(std::chrono::steady_clock::now() + kTimeToUnblock).options());
  if (!change_records(side, options_.name, changes(ConfigOperation::kDelete)).value_or(false))
    session_.report.warn_last(fmt::format("writes to {} may still be blocked; to end that, run {}",
                                          in_words(topics_), how_to_unblock(topics_)));
}

// A change that has timed out can still take effect, so the block stays after a failure.
Result<bool> FailbackBlock::replace_with(const std::vector<LinkReturn>& returns,
                                         const std::vector<FailbackCut>& cuts) {
  std::vector<ConfigChange> all = changes(ConfigOperation::kDelete);
  for (const LinkReturn& offer : returns) {
    Json record = read_json<Json>(offer.record.text);
    record["block"] = value_;
    all.push_back({ConfigOperation::kSet, mirror_key(offer.topic), json_text(record)});
  }
  auto changed = change_records(session_, options_.name, all);
  if (changed.value_or(false)) return changed;
  session_.report.warn_last(fmt::format(
      "if 'tributary link describe {}' lists {} as mirrored, the failback has started and deletes "
      "{}. Otherwise, writes may still be blocked: repeat the command, or run {}",
      options_.name, in_words(topics_), losses_in_words(cuts), how_to_unblock(topics_)));
  return changed;
}

}  // namespace tributary::ops
