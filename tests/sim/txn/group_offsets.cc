#include "group_offsets.h"

namespace tributary::sim {
namespace {

constexpr std::string_view kInput = "input";

std::string_view group_of(size_t id) { return id < kIds / 2 ? "first" : "second"; }
size_t own_partition(const Transaction& transaction) {
  return kIds + static_cast<size_t>(transaction.number);
}

}  // namespace

GroupOffsets::GroupOffsets(TxnWorld& world, History& history, Coordinators& coordinators)
    : Partition(world, history, coordinators, kOffsets) {
  add_topic(std::string(kInput), INT32_MAX);
  if (world.random.one_in(2)) config_.max_cached_offsets = 1;
  GroupOffsets::change_leader();
}

void GroupOffsets::change_leader() {
  coordinator_.reset();
  Partition::change_leader();
  coordinator_.emplace(config_, static_cast<group::Environment&>(*this), probe_).start({});
}

bool GroupOffsets::append_write(const Transaction& transaction, int32_t, int32_t, const txn::Done& done) {
  wire::OffsetCommitRequest request;
  request.group_id = group_of(transaction.id);
  request.topics.emplace_back().name = kInput;
  for (const size_t partition : {transaction.id, own_partition(transaction)}) {
    auto& commit = request.topics[0].partitions.emplace_back();
    commit.partition_index = static_cast<int32_t>(partition);
    commit.committed_offset = transaction.number;
  }
  group::RequestInfo info;
  info.version = transaction.is_old() ? 3 : 5;
  info.transaction = {transaction.producer.id, transaction.producer.epoch};
  coordinator_->offset_commit(info, request, [done](const wire::OffsetCommitResponse& response) {
    done(response.topics.at(0).partitions.at(0).error_code);
  });
  return true;
}

void GroupOffsets::append_end(const wire::EndTxnMarker& marker, const txn::Done& done) {
  coordinator_->end_transaction(marker, done);
}

void GroupOffsets::fetch(size_t id, size_t partition,
                         const std::function<void(std::optional<int32_t>)>& done) {
  wire::OffsetFetchRequest::OffsetFetchRequestGroup request;
  request.group_id = group_of(id);
  auto& topic = request.topics.emplace().emplace_back();
  topic.name = kInput;
  topic.partition_indexes = {static_cast<int32_t>(partition)};
  group::RequestInfo info;
  info.version = 8;
  coordinator_->offset_fetch(info, request, true, [this, done](const auto& response) {
    if (response.error_code != ErrorCode::kNone) return done({});
    const auto& found = response.topics.at(0).partitions.at(0);
    world_.counts.hit(TxnSeen::kUnstableOffsets, found.error_code == ErrorCode::kUnstableOffsetCommit);
    found.error_code == ErrorCode::kNone ? done(static_cast<int32_t>(found.committed_offset)) : done({});
  });
}

void GroupOffsets::read() {
  const size_t id = world_.random.below(kIds);
  fetch(id, id, [this, least = history_.ids[id].position](std::optional<int32_t> number) {
    if (number) history_.read_position(*number, least);
  });
}

void GroupOffsets::read_all() {
  for (const Transaction& one : history_.transactions) {
    fetch(one.id, own_partition(one), [this, &one](std::optional<int32_t> number) {
      if (!number) return world_.fail(fmt::format("the offset of transaction {} stays unstable", one.number));
      if (*number >= 0) history_.read(kOffsets, *number, 0);
    });
  }
}

void GroupOffsets::append_in(const group::Transaction& transaction, std::vector<group::Record> records,
                             AppendDone done) {
  wire::BatchBuilder builder({.producer_id = transaction.producer_id,
                              .producer_epoch = transaction.producer_epoch,
                              .base_sequence = 0,
                              .transactional = true});
  for (const group::Record& record : records) builder.append(world_.now, record.key, record.value);
  append_batch(builder.build(), storage::AppendOrigin::kCoordinator, std::move(done),
               [this, transaction, records = std::move(records)](Offset end) {
                 group::apply_records(view, records, transaction.producer_id, end);
               });
}

void GroupOffsets::append_marker(const wire::EndTxnMarker& marker, AppendDone done) {
  append_batch(wire::end_txn_batch(marker, world_.now), storage::AppendOrigin::kCoordinator, std::move(done),
               [this, marker](Offset) { group::apply_marker(view, marker); });
}

void GroupOffsets::load(const std::string& group, LoadDone done) {
  world_.after(world_.delay(),
               [done = std::move(done), stored = view[group]]() mutable { done(std::move(stored)); });
}

}  // namespace tributary::sim
