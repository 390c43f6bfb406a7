#include "links/group_offset_replicator.h"

#include "links/translate_offsets.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

constexpr int64_t kGroupRequestTimeoutMs = 30'000;
constexpr size_t kGroupsAtOnce = 100;  // groups
constexpr int16_t kFetchesAll = 2;     // topics of a group
constexpr int16_t kFetchesMany = 8;    // groups

bool fetches_many(const net::PeerChannel::Served& served) {
  const auto fetch = served.find(static_cast<int16_t>(wire::ApiKey::kOffsetFetch));
  return fetch != served.end() && fetch->second.max >= kFetchesMany;
}

}  // namespace

GroupOffsetReplicator::GroupOffsetReplicator(LinksContext& context, const net::Peers& source,
                                             std::shared_ptr<const link::LinkDefinition> link)
    : context_(context),
      link_(std::move(link)),
      patterns_(*NamePatterns::compile(link_->groups, link_->exclude_groups)),
      commits_(context, link_->name, offsets_, [this](std::string fault) { note(std::move(fault)); }),
      channel_(source.channel(fmt::format("link-{}-groups", link_->name))),
      timer_(context.control) {
  channel_->on_greeting(
      [this](const net::PeerChannel::Served& served) { takes_many_ = fetches_many(served); });
  if (!link_->groups.empty()) rest();
}

GroupOffsetReplicator::~GroupOffsetReplicator() {
  while_alive_ = {};
  channel_->close();
}

void GroupOffsetReplicator::follow(link::CatalogPtr source, std::span<const link::Feed> feeds) {
  source_ = std::move(source);
  offsets_.follow(feeds);
}

void GroupOffsetReplicator::rest() {
  timer_.expires_after(std::chrono::milliseconds(link_->group_sync_ms));
  timer_.async_wait(while_alive_([this](const boost::system::error_code& error) {
    if (!error) begin();
  }));
}

void GroupOffsetReplicator::begin() {
  if (source_ && !offsets_.empty()) {
    for (const auto& [id, broker] : source_->brokers) brokers_.push_back({"", broker.host, broker.port});
  }
  next_broker();
}

void GroupOffsetReplicator::next_broker() {
  if (brokers_.empty()) return end();
  channel_->call<wire::ListGroupsResponse>(
      brokers_.back(), list_request_, kGroupRequestTimeoutMs,
      while_alive_([this](const wire::ListGroupsResponse* answer) { take(answer); }));
}

void GroupOffsetReplicator::take(const wire::ListGroupsResponse* answer) {
  if (answer == nullptr) {
    note(channel_->fault());
  } else if (answer->error_code != ErrorCode::kNone) {
    note(fmt::format("the source answers ListGroups with {}", wire::error_name(answer->error_code)));
  } else {
    for (const auto& group : answer->groups) {
      if (patterns_.match(group.group_id)) groups_.emplace_back(group.group_id);
    }
  }
  next_groups();
}

void GroupOffsetReplicator::next_groups() {
  if (groups_.empty()) {
    brokers_.pop_back();
    return next_broker();
  }
  const size_t count = takes_many_ ? std::min(groups_.size(), kGroupsAtOnce) : 1;
  asked_.assign(groups_.end() - static_cast<ptrdiff_t>(count), groups_.end());
  groups_.resize(groups_.size() - count);
  fetch_request_ = link::ask_committed(asked_);
  channel_->call<wire::OffsetFetchResponse>(
      brokers_.back(), fetch_request_, kGroupRequestTimeoutMs,
      while_alive_([this](const wire::OffsetFetchResponse* answer) { take(answer); }), kFetchesAll);
}

void GroupOffsetReplicator::take(const wire::OffsetFetchResponse* answer) {
  if (answer == nullptr) {
    note(channel_->fault());
    groups_.clear();
    return next_groups();
  }
  const link::Committed committed = link::read_committed(*answer, asked_.front());
  for (const auto& [group, error] : committed.refused)
    note(fmt::format("group {} at the source: {}", group, wire::error_name(error)));
  translate_offsets(
      context_, link_->name, offsets_.take(committed),
      while_alive_([this](std::vector<link::GroupOffset> offsets) { commit(std::move(offsets)); }));
}

void GroupOffsetReplicator::commit(std::vector<link::GroupOffset> offsets) {
  std::erase_if(offsets, [this](const link::GroupOffset& offset) { return !offsets_.has_moved(offset); });
  commits_.commit(std::move(offsets), [this] { next_groups(); });
}

void GroupOffsetReplicator::note(std::string fault) {
  ++errors_;
  if (fault_.empty()) fault_ = std::move(fault);
}

void GroupOffsetReplicator::end() {
  if (fault_.empty()) offsets_.forget_others();
  if (fault_ != fault_said_)
    fault_.empty() ? spdlog::info("link {}: consumer group offsets are copied again", link_->name)
                   : spdlog::warn("link {}: consumer group offsets are not copied: {}", link_->name, fault_);
  fault_said_ = std::exchange(fault_, {});
  rest();
}

}  // namespace tributary::broker
