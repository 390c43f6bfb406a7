#include "shares/share_operation.h"

#include "shares/shard_shares.h"

namespace tributary::broker {

ShareOperation::ShareOperation(RequestPtr request, std::shared_ptr<const share::Session> session,
                               std::vector<Item> items, const Limits& limits, Respond respond)
    : home_(request->shard()),
      request_(std::move(request)),
      session_(std::move(session)),
      respond_(respond),
      first_(session_->turn),
      items_(std::move(items)),
      left_(limits) {}

void ShareOperation::start() {
  for (size_t i = 0; i < items_.size(); ++i) {
    const Item& item = items_[i];
    unstored_ += !item.acks.empty();
    has_error_ |= item.taken.error != wire::ErrorCode::kNone;
    due_.push_back((first_ + i) % items_.size());
  }
  is_over_ = left_.wait.count() <= 0;
  if (is_over_) left_.least_bytes = 0;
  advance();
}

// ---- a round

void ShareOperation::go_round(std::shared_ptr<ShareOperation> self, Shard& here) {
  for (std::vector<size_t>& round = self->round_; !round.empty(); round.pop_back()) {
    const share::PartitionId& id = self->items_[round.back()].id;
    const size_t owner = here.node().shard_of(id.topic, id.index);
    if (owner != here.index())
      return here.submit(
          owner, [self = std::move(self)](Shard& there) mutable { go_round(std::move(self), there); });
    self->visit(here, round.back());
  }
  const size_t home = self->home_.index();
  here.submit(home, [self = std::move(self)](Shard&) {
    self->is_in_round_ = false;
    self->advance();
  });
}

void ShareOperation::visit(Shard& here, size_t index) {
  Item& item = items_[index];
  if (!item.acks.empty()) acknowledge(here, index);
  const bool has_room = left_.wish.records > 0 && left_.most_bytes > 0;
  if (item.fetches && has_room && !session_->has_ended) return fetch(here, index);
  SharePartition* partition = here.shares().find(session_->group, item.id);
  if (partition == nullptr) return;
  item.is_drained = !partition->has_records();
  if (session_->has_ended) return partition->release(session_->holder);
  item.is_forgotten ? partition->forget(session_->holder) : partition->pass_on();
}

void ShareOperation::acknowledge(Shard& here, size_t index) {
  Item& item = items_[index];
  const std::vector<share::Ack> acks = std::exchange(item.acks, {});
  // The last pointer to the operation must go on its own shard.
  auto stored = [self = shared_from_this(), &here, index](const share::Refusal& refusal) mutable {
    const size_t home = self->home_.index();
    here.submit(home, [self = std::move(self), index, refusal](Shard&) {
      self->items_[index].ack_refusal = refusal;
      --self->unstored_;
      self->advance();
    });
  };
  const wire::ErrorCode error = here.shares().why_not_served(item.id);
  SharePartition* partition = here.shares().find(session_->group, item.id);
  if (error != wire::ErrorCode::kNone) return stored({error});
  if (partition == nullptr)
    return stored({wire::ErrorCode::kInvalidRecordState, "The member holds no records of this partition."});
  partition->acknowledge(session_->holder, acks, std::move(stored));
}

void ShareOperation::fetch(Shard& here, size_t index) {
  Item& item = items_[index];
  const auto partition = here.shares().open(session_->group, item.id);
  bytes_there_ -= item.taken.bytes_there;
  const size_t lacking = bytes_ > 0 ? 0 : left_.least_bytes - std::min(left_.least_bytes, bytes_there_);
  const size_t memory = std::max<size_t>(here.node().network.response_memory.available(), 1);
  left_.wish.has_others = bytes_ > 0;
  item.taken =
      partition ? (*partition)->take(left_.wish, {std::min(left_.most_bytes, memory), lacking, bytes_ == 0})
                : SharePartition::Taken{partition.error()};
  has_error_ |= item.taken.error != wire::ErrorCode::kNone;
  item.fetches = item.taken.error == wire::ErrorCode::kNone && item.taken.acquired.empty() && bytes_ == 0;
  item.is_drained = item.taken.acquired.empty() && (!partition || !(*partition)->has_records());
  if (item.taken.met_suspects && bytes_ == 0) left_.wish.records = 0;
  if (item.fetches) (*partition)->wait(session_->holder, weak_from_this(), index);
  bytes_there_ += item.taken.bytes_there;
  bytes_ += item.taken.records.size();
  left_.most_bytes -= std::min(left_.most_bytes, item.taken.records.size());
  for (const share::Acquired& some : item.taken.acquired)
    left_.wish.records -=
        static_cast<int32_t>(std::min<int64_t>(left_.wish.records, some.last - some.first + 1));
  // If the session has just ended, its release may have been here before.
  if (partition && session_->has_ended) (*partition)->release(session_->holder);
}

void ShareOperation::wake(std::shared_ptr<Waiter> self, Shard& here, size_t index, wire::ErrorCode error) {
  here.submit(home_.index(), [this, self = std::move(self), index, error](Shard&) {
    error == wire::ErrorCode::kNone ? due_.push_back(index) : failed_.push_back({index, error});
    advance();
  });
}

// ---- between rounds

void ShareOperation::advance() {
  if (is_in_round_) return;
  for (const auto& [index, error] : std::exchange(failed_, {})) {
    if (std::exchange(items_[index].fetches, false)) items_[index].taken.error = error;
    has_error_ = true;
  }
  // Items that had too few bytes are acquired when others have enough, or when the time is over.
  if (left_.least_bytes > 1 && (is_over_ || bytes_ > 0)) {
    left_.least_bytes = 0;
    for (size_t i = 0; i < items_.size(); ++i) {
      if (items_[i].taken.bytes_there > 0) due_.push_back(i);
    }
  }
  if (is_gone_ || !request_) left_.wish.records = 0;
  if (!due_.empty()) return begin_round();
  if (!request_) return;
  if (!has_enough()) {
    if (timer_.armed()) return;
    timer_ = home_.timers().after(left_.wait, [self = shared_from_this()] { self->stop_waiting(false); });
    return request_->on_close([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->stop_waiting(true);
    });
  }
  if (unstored_ > 0) return;
  if (bytes_ > 0) pass_turn();
  respond_(*std::exchange(request_, nullptr), *session_, items_);
  timer_.cancel();
}

// It comes to each shard once. The first item that is due stays the first.
void ShareOperation::begin_round() {
  const Node& node = home_.node();
  const auto shard_of = [&](size_t index) {
    return node.shard_of(items_[index].id.topic, items_[index].id.index);
  };
  const size_t shards = node.shards.size(), first = due_.front(), first_shard = shard_of(first);
  TRIBUTARY_ASSERT(round_.empty());
  round_.swap(due_);
  std::ranges::sort(round_, std::greater(), [&](size_t index) {
    return std::pair((shard_of(index) + shards - first_shard) % shards,
                     (index + items_.size() - first) % items_.size());
  });
  is_in_round_ = true;
  go_round(shared_from_this(), home_);
}

// Each partition that may have records gets its turn to be asked first, so none starves.
void ShareOperation::pass_turn() const {
  size_t next = first_ + 1;
  while (next < first_ + items_.size() && items_[next % items_.size()].is_drained) ++next;
  session_->turn = next % items_.size();
}

bool ShareOperation::has_enough() const { return is_over_ || has_error_ || bytes_ > 0; }

void ShareOperation::stop_waiting(bool is_gone) {
  is_over_ = true;
  is_gone_ |= is_gone;
  advance();
}

}  // namespace tributary::broker
