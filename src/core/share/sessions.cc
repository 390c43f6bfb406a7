#include "tributary/share/sessions.h"

#include <algorithm>

namespace tributary::share {
namespace {

tl::unexpected<Refusal> refuse_step(wire::ErrorCode code, std::string_view why) {
  return tl::unexpected(Refusal{code, why});
}

PartitionIds partitions_after(const PartitionIds& before, const Sessions::Step& step) {
  PartitionIds all;
  std::ranges::set_union(before, step.added, std::back_inserter(all));
  std::erase_if(all, [&](const PartitionId& id) { return std::ranges::binary_search(step.forgotten, id); });
  return all;
}

}  // namespace

tl::expected<Sessions::Stepped, Refusal> Sessions::step(const Step& step) {
  const Entries::key_type key{step.group, step.member};
  auto found = sessions_.find(key);
  const bool opens = step.epoch == kOpeningEpoch, is_known = found != sessions_.end();
  if (!opens && !is_known)
    return refuse_step(wire::ErrorCode::kShareSessionNotFound, "The share session was not found.");
  if (step.epoch == kClosingEpoch) return Stepped{end(found)};
  if (!opens && step.epoch != found->second.next_epoch)
    return refuse_step(wire::ErrorCode::kInvalidShareSessionEpoch, "The share session epoch is invalid.");
  if (!is_known && sessions_.size() >= most_)
    return refuse_step(wire::ErrorCode::kShareSessionLimitReached,
                       "The broker has reached group.share.max.share.sessions.");
  PartitionIds partitions = partitions_after(opens ? PartitionIds() : found->second.partitions, step);
  if (partitions.size() > kMostPartitions)
    return refuse_step(wire::ErrorCode::kInvalidRequest, "A share session has at most 100,000 partitions.");
  Stepped stepped;
  if (opens) {
    if (is_known) stepped.replaced = end(found);
    found =
        sessions_.emplace(key, Entry{std::shared_ptr<Session>(new Session{key.first, Holder{++opened_}}), {}})
            .first;
  }
  Entry& entry = found->second;
  entry.next_epoch = step.epoch == INT32_MAX ? 1 : step.epoch + 1;
  entry.connection = step.connection;
  entry.partitions = partitions;
  stepped.now = {entry.session, std::move(partitions)};
  return stepped;
}

std::vector<SessionState> Sessions::close_all_of(Connection connection) {
  std::vector<SessionState> ended;
  for (auto at = sessions_.begin(); at != sessions_.end();) {
    const auto entry = at++;
    if (entry->second.connection == connection) ended.push_back(end(entry));
  }
  return ended;
}

SessionState Sessions::end(Entries::iterator entry) {
  entry->second.session->has_ended = true;
  SessionState ended{std::move(entry->second.session), std::move(entry->second.partitions)};
  sessions_.erase(entry);
  return ended;
}

}  // namespace tributary::share
