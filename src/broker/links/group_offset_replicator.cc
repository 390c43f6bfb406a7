#include "links/group_offset_replicator.h"

#include "links/links.h"
#include "links/translate_offsets.h"
#include "tributary/base/text.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

constexpr int64_t kGroupRequestTimeoutMs = 30'000;
constexpr int64_t kWhilePromotingMs = 50, kAfterFaultMs = 200;
constexpr std::chrono::seconds kLongestRefresh = std::chrono::hours(24);
constexpr size_t kGroupsAtOnce = 100;  // groups
constexpr int16_t kFetchesAll = 2;     // topics of a group
constexpr int16_t kFetchesMany = 8;    // groups

bool fetches_many(const net::PeerChannel::Served& served) {
  const auto fetch = served.find(static_cast<int16_t>(wire::ApiKey::kOffsetFetch));
  return fetch != served.end() && fetch->second.max >= kFetchesMany;
}

}  // namespace

GroupOffsetReplicator::GroupOffsetReplicator(LinkService& service, const net::Peers& source,
                                             std::shared_ptr<const link::LinkDefinition> link)
    : service_(service),
      link_(std::move(link)),
      patterns_(*NamePatterns::compile(link::copied_groups(*link_), link_->exclude_groups)),
      offsets_(!link_->groups.empty()),
      commits_(service.groups, link_->name, offsets_, [this](std::string fault) { note(std::move(fault)); }),
      peers_(source),
      timer_(service.node.control) {
  if (!link::copied_groups(*link_).empty()) rest();
}

GroupOffsetReplicator::~GroupOffsetReplicator() {
  while_alive_ = {};
  for (auto& [address, open] : connections_) open.channel->close();
}

GroupOffsetReplicator::Connection& GroupOffsetReplicator::connection() {
  Connection& one = connections_[{brokers_.back().host, brokers_.back().port}];
  if (one.channel) return one;
  one.channel = peers_.channel(fmt::format("link-{}-groups", link_->name));
  one.channel->on_greeting(
      [&one](const net::PeerChannel::Served& served) { one.takes_many = fetches_many(served); });
  return one;
}

void GroupOffsetReplicator::close_unused() {
  std::erase_if(connections_, [this](const auto& one) {
    const bool is_used = std::ranges::any_of(brokers_, [&](const Endpoint& broker) {
      return broker.host == one.first.first && broker.port == one.first.second;
    });
    if (!is_used) one.second.channel->close();
    return !is_used;
  });
}

void GroupOffsetReplicator::follow(link::CatalogPtr source, const link::Plan& plan) {
  source_ = std::move(source);
  const bool copies = !link_->groups.empty() || plan.copies_groups_by_default;
  const std::span feeds(plan.feeds.data(), copies ? plan.feeds.size() : 0);
  offsets_.follow(feeds, plan.fault.empty() && plan.refused.empty(), source_->cluster_id);
  const auto before = std::exchange(promoting_, {});
  for (const link::Feed& feed : feeds) {
    if (!feed.promoting) continue;
    const auto known = before.find({feed.topic, feed.partition});
    promoting_[{feed.topic, feed.partition}] = known != before.end() && known->second;
  }
  if (brokers_.empty() && promoting_ != before) rest();
}

GroupSyncReport GroupOffsetReplicator::report() const {
  GroupSyncReport report{commits_.committed(), errors_, fault_said_.empty() ? waits_said_ : fault_said_};
  for (const auto& [partition, is_done] : promoting_) {
    if (!is_done) report.before_promotion.insert(partition);
  }
  return report;
}

void GroupOffsetReplicator::rest() {
  const bool hurries = std::ranges::any_of(promoting_, [](const auto& one) { return !one.second; });
  const int64_t pause_ms = !hurries              ? link_->group_sync_ms
                           : fault_said_.empty() ? kWhilePromotingMs
                                                 : kAfterFaultMs;
  timer_.after(std::chrono::milliseconds(pause_ms), [this] {
    if (brokers_.empty()) begin();
  });
}

void GroupOffsetReplicator::begin() {
  refreshes_ = std::chrono::steady_clock::now() >= refresh_due_;
  offsets_.begin_round(refreshes_);
  last_for_.clear();
  checks_unlisted_ = false;
  for (const auto& [partition, is_done] : promoting_) last_for_.insert(partition);
  if (source_ && !offsets_.empty()) {
    for (const auto& [id, broker] : source_->brokers) brokers_.push_back({"", broker.host, broker.port});
  }
  close_unused();
  next_broker();
}

void GroupOffsetReplicator::next_broker() {
  if (brokers_.empty()) return end();
  connection().channel->call<wire::ListGroupsResponse>(
      brokers_.back(), list_request_, kGroupRequestTimeoutMs,
      while_alive_([this](const wire::ListGroupsResponse* answer) { take(answer); }));
}

void GroupOffsetReplicator::take(const wire::ListGroupsResponse* answer) {
  if (answer == nullptr) {
    note(connection().channel->fault());
  } else if (answer->error_code != ErrorCode::kNone) {
    note(fmt::format("ListGroups at the source failed with {}", wire::error_name(answer->error_code)));
  } else {
    for (const auto& group : answer->groups) {
      if (!patterns_.match(group.group_id)) continue;
      listed_.emplace(group.group_id);
      (to_lower(group.group_type) == "share" ? share_groups_ : groups_).emplace_back(group.group_id);
    }
  }
  next_groups();
}

// ListGroups omits groups that the link may not describe. Only a request by name tells them from deleted
// ones, and any broker checks the permission.
void GroupOffsetReplicator::check_unlisted_groups() {
  checks_unlisted_ = true;
  std::ranges::set_difference(known_, listed_, std::back_inserter(groups_));
}

void GroupOffsetReplicator::note_denials(const link::Committed& committed) {
  for (const auto& [group, error] : committed.refused) {
    if (error != ErrorCode::kGroupAuthorizationFailed) continue;
    listed_.emplace(group);
    note(fmt::format("group {} at the source: {}", group, wire::error_name(error)));
  }
  next_groups();
}

void GroupOffsetReplicator::next_groups() {
  if (groups_.empty() && share_groups_.empty() && brokers_.size() == 1 && !checks_unlisted_)
    check_unlisted_groups();
  const bool is_share = groups_.empty();
  std::vector<std::string>& left = is_share ? share_groups_ : groups_;
  if (left.empty()) {
    brokers_.pop_back();
    return next_broker();
  }
  const size_t count = connection().takes_many ? std::min(left.size(), kGroupsAtOnce) : 1;
  asked_.assign(left.end() - static_cast<ptrdiff_t>(count), left.end());
  left.resize(left.size() - count);
  if (is_share) {
    starts_request_ = link::ask_starts(asked_);
    return connection().channel->call<wire::DescribeShareGroupOffsetsResponse>(
        brokers_.back(), starts_request_, kGroupRequestTimeoutMs,
        while_alive_([this](const wire::DescribeShareGroupOffsetsResponse* answer) { take(answer); }));
  }
  fetch_request_ = link::ask_committed(asked_);
  connection().channel->call<wire::OffsetFetchResponse>(
      brokers_.back(), fetch_request_, kGroupRequestTimeoutMs,
      while_alive_([this](const wire::OffsetFetchResponse* answer) { take(answer); }), kFetchesAll);
}

void GroupOffsetReplicator::take(const wire::OffsetFetchResponse* answer) {
  answer == nullptr ? give_up_broker() : translate(link::read_committed(*answer, asked_.front()));
}

void GroupOffsetReplicator::take(const wire::DescribeShareGroupOffsetsResponse* answer) {
  answer == nullptr ? give_up_broker() : translate(link::read_starts(*answer));
}

void GroupOffsetReplicator::give_up_broker() {
  note(connection().channel->fault());
  listed_.insert(known_.begin(), known_.end());
  groups_.clear();
  share_groups_.clear();
  next_groups();
}

void GroupOffsetReplicator::translate(const link::Committed& committed) {
  if (checks_unlisted_) return note_denials(committed);
  for (const auto& [group, error] : committed.refused)
    note(fmt::format("group {} at the source: {}", group, wire::error_name(error)));
  translate_offsets(
      service_, link_->name,
      offsets_.take(committed, [this](link::GroupOffset& offset) { return limit_of(offset); }),
      while_alive_([this](std::vector<link::GroupOffset> offsets) { commit(std::move(offsets)); }));
}

Offset GroupOffsetReplicator::limit_of(link::GroupOffset& offset) {
  const Links::Limit limit = service_.agents->limit_of(link_->name, offset);
  if (limit.offset < 0 && waits_.empty())
    waits_ = fmt::format(
        "group {} is waiting for its offsets from the source of link {}, which aggregates into the same "
        "topic",
        offset.group, limit.unknown_link);
  return limit.offset;
}

void GroupOffsetReplicator::commit(std::vector<link::GroupOffset> offsets) {
  for (const link::GroupOffset& offset : offsets) {
    if (offset.sources.front().is_early) last_for_.erase({offset.feed().topic, offset.feed().partition});
  }
  std::erase_if(offsets, [this](const link::GroupOffset& offset) { return !offsets_.has_moved(offset); });
  commits_.commit(std::move(offsets), [this] { next_groups(); });
}

void GroupOffsetReplicator::note(std::string fault) {
  ++errors_;
  if (fault_.empty()) fault_ = std::move(fault);
}

void GroupOffsetReplicator::end() {
  if (checks_unlisted_) known_ = std::exchange(listed_, {});
  if (fault_.empty()) {
    offsets_.forget_others();
    for (auto& [partition, is_done] : promoting_) is_done |= last_for_.contains(partition);
    const std::chrono::seconds retention =
        std::chrono::minutes(node_.values->get_int("offsets.retention.minutes"));
    if (refreshes_)
      refresh_due_ = std::chrono::steady_clock::now() + std::min(retention / 4, kLongestRefresh);
  }
  waits_said_ = std::exchange(waits_, {});
  if (fault_ != fault_said_)
    fault_.empty() ? spdlog::info("link {}: consumer group offsets are being copied again", link_->name)
                   : spdlog::warn("link {}: consumer group offsets are not copied: {}", link_->name, fault_);
  fault_said_ = std::exchange(fault_, {});
  rest();
}

}  // namespace tributary::broker
