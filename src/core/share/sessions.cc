#include "tributary/share/sessions.h"

#include <algorithm>
#include <utility>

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

// The map's key and the Session each have the group's name.
size_t bytes_of_session(std::string_view group, const PartitionIds& partitions) {
  return 2 * group.size() + partitions.size() * sizeof(PartitionId);
}

bool has_too_many_unknown(const PartitionIds& partitions, const Sessions::Step& step) {
  return step.exists && !step.added.empty() && partitions.size() > Sessions::kMostUnknownPartitions &&
         std::cmp_greater(std::ranges::count_if(partitions, std::not_fn(step.exists)),
                          Sessions::kMostUnknownPartitions);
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
  if (has_too_many_unknown(partitions, step))
    return refuse_step(wire::ErrorCode::kShareSessionLimitReached,
                       "A share session has at most 2,000 partitions that the broker does not know.");
  const size_t before = is_known ? bytes_of_session(step.group, found->second.partitions) : 0;
  const size_t total = bytes_ - before + bytes_of_session(step.group, partitions);
  if (total > most_bytes_)
    return refuse_step(wire::ErrorCode::kShareSessionLimitReached,
                       "The share sessions of this broker have too many partitions.");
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
  entry.partitions = PartitionIds(partitions);  // without spare capacity
  bytes_ = total;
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
  bytes_ -= bytes_of_session(entry->first.first, entry->second.partitions);
  SessionState ended{std::move(entry->second.session), std::move(entry->second.partitions)};
  sessions_.erase(entry);
  return ended;
}

}  // namespace tributary::share
