// Producers commit and abort transactions in one log, which is uploaded with the broker's own code. Records
// are deleted before their upload, objects and indexes are lost, and the topic may be deleted. Then a restore
// copies the archive into another log, with leaders that change between any two batches.
//
// A read_committed consumer of the copy gets no record whose transaction was not committed. It gets each
// committed record that the archive has, unless the restore has named a transaction of its producer as in
// doubt or unended. The deletion of the topic loses nothing.
#pragma once
#include <fmt/format.h>

#include <array>

#include "sim/archive/leader.h"
#include "sim/archive/store.h"
#include "tributary/archive/restore_reader.h"
#include "tributary/wire/control_record.h"

namespace tributary::archive::test {

class SimulatedTransactions {
 public:
  enum class Planted : uint8_t { kNothing, kOpenTransactionsIgnored, kLastUploadLeftOut };

  SimulatedTransactions(uint64_t seed, Planted planted) : random_(seed), planted_(planted) {}

  Status run() {
    TRIBUTARY_TRY(log().begin_epoch(LeaderEpoch{0}));
    const UploadOptions options{.object_bytes = random_.one_in(3) ? kObjectBytes : 60 + random_.below(300),
                                .uploads_before_joining = static_cast<int>(random_.below(3))};
    auto leader = std::make_unique<SimulatedLeader>(replica_, options, random_);
    const bool has_losses = !random_.one_in(3), is_deleted = random_.one_in(2);
    for (int i = 0; i < 80; ++i) {
      TRIBUTARY_TRY(write());
      leader->upload().on_committed(70);
      if (random_.one_in(6)) TRIBUTARY_TRY(upload_all(*leader));
      if (random_.one_in(30)) leader = std::make_unique<SimulatedLeader>(replica_, options, random_);
      if (has_losses && random_.one_in(30)) TRIBUTARY_TRY(trim(*leader));
    }
    if (is_deleted && planted_ != Planted::kLastUploadLeftOut) TRIBUTARY_TRY(delete_topic(*leader));
    if (has_losses) TRIBUTARY_TRY(lose_objects());
    TRIBUTARY_TRY(restore());
    return check(is_deleted && !has_losses);
  }

 private:
  struct Record {
    int64_t producer = -1;
    bool is_committed = false;
  };
  struct Producer {
    int32_t sequence = 0;
    std::vector<Offset> open;
  };

  storage::Log& log() const { return replica_.log(); }
  static Status violation(std::string_view what, Offset offset) {
    return fail(Errc::kCorruption, fmt::format("offset {} {}", offset, what));
  }
  static Status append(storage::Log& log, std::vector<uint8_t> batch, Offset offset) {
    wire::stamp_base_offset(batch, offset);
    wire::stamp_leader_epoch(batch, LeaderEpoch{0});
    TRIBUTARY_TRY(log.append_as_follower(batch));
    return log.write_staged();
  }

  Status write() {
    const Offset offset = log().end_offset();
    const uint64_t index = random_.below(producers_.size());
    const ProducerId id{static_cast<int64_t>(index)};
    Producer& producer = producers_.at(index);
    if (!producer.open.empty() && random_.one_in(2)) {
      const bool commits = random_.one_in(2);
      for (const Offset one : std::exchange(producer.open, {})) records_.at(one).is_committed = commits;
      return append(log(), wire::end_txn_batch({id, 0, commits, 0}, 1), offset);
    }
    wire::BatchOptions options;
    records_[offset] = {-1, true};
    if (!random_.one_in(5)) {
      options = {.producer_id = id,
                 .producer_epoch = 0,
                 .base_sequence = producer.sequence++,
                 .transactional = true};
      producer.open.push_back(offset);
      records_[offset] = {raw(id), false};
    }
    wire::BatchBuilder builder(options);
    builder.append(1, std::nullopt, {});
    return append(log(), builder.build(), offset);
  }

  Status upload_all(SimulatedLeader& leader) {
    leader.end_interval();
    while (leader.is_busy()) TRIBUTARY_TRY(leader.step(store_, address_, [](auto&) { return Status{}; }));
    return {};
  }

  Status trim(SimulatedLeader& leader) {
    const Offset until =
        std::max(log().start_offset(), log().end_offset() - static_cast<Offset>(random_.below(6)));
    TRIBUTARY_TRY(log().advance_start_offset(until, log().end_offset()));
    leader.upload().skip_until(until);
    return {};
  }

  Status delete_topic(SimulatedLeader& leader) {
    TRIBUTARY_ASSIGN(const bool is_whole,
                     finish_partition(store_, address_, log(), leader.upload().last_term(), random_, 0));
    return is_whole ? Status{} : violation("is lost with its topic", log().end_offset() - 1);
  }

  Status lose_objects() {
    for (const auto& [key, content] : store_.objects()) {
      if ((key.ends_with(".log") || key.ends_with(".txnindex")) && random_.one_in(6))
        TRIBUTARY_TRY(store_.remove(key));
    }
    return {};
  }

  Status restore() {
    storage::Log& copy = copy_.log();
    auto reader = std::make_unique<RestoreReader>(store_, address_, TimeSpan{});
    for (bool is_done = false; !is_done;) {
      auto open = open_transactions_of(copy);
      if (planted_ == Planted::kOpenTransactionsIgnored) open.clear();
      TRIBUTARY_ASSIGN(const RestoreReader::Part part, reader->read(copy.end_offset(), open));
      for (const Offset first : part.in_doubt) in_doubt_.emplace(records_.at(first).producer, first);
      is_done = part.batches.empty();
      for (const storage::ActiveProducer& producer : open)
        if (part.unended > 0)
          unended_.insert({raw(producer.producer_id), producer.current_transaction_start});
      for (ByteView rest = part.batches; !rest.empty();) {
        const ByteView batch = wire::BatchView::parse(rest).value().bytes();
        rest = rest.subspan(batch.size());
        TRIBUTARY_TRY(
            append(copy, {batch.begin(), batch.end()}, wire::BatchView::parse(batch)->base_offset()));
        counted_.add(batch, 0);
        if (!random_.one_in(10)) continue;
        reader = std::make_unique<RestoreReader>(store_, address_, TimeSpan{});
        break;
      }
    }
    for (const storage::ActiveProducer& producer : open_transactions_of(copy))
      TRIBUTARY_TRY(
          append(copy, wire::end_txn_batch({producer.producer_id, 0, false, 0}, 1), copy.end_offset()));
    return {};
  }

  // Returns the records of the copy, and whether a read_committed consumer gets them.
  Result<std::map<Offset, bool>> consume() const {
    const storage::Log& copy = copy_.log();
    std::map<Offset, bool> found;
    for (Offset next = copy.start_offset(); next < copy.end_offset();) {
      TRIBUTARY_ASSIGN(auto plan,
                       copy.plan_read({next, 1, storage::Isolation::kCommitted, true}, copy.end_offset()));
      std::vector<uint8_t> bytes(plan.size(storage::ReadMode::kBlocking).value());
      TRIBUTARY_ASSIGN(const auto outcome, plan.execute(bytes, storage::ReadMode::kBlocking));
      TRIBUTARY_ASSIGN(const wire::BatchView batch, wire::BatchView::parse(bytes));
      next = batch.next_offset();
      if (batch.is_control()) continue;
      found[batch.base_offset()] = std::ranges::none_of(outcome.aborted, [&](const auto& aborted) {
        return aborted.producer_id == batch.producer_id() && aborted.last_offset > batch.base_offset();
      });
    }
    return found;
  }

  Status check(bool must_be_whole) const {
    TRIBUTARY_ASSIGN(const auto found, consume());
    for (const auto& [offset, record] : records_) {
      const auto copy = found.find(offset);
      const bool is_read = copy != found.end() && copy->second;
      const auto is_in = [at = offset, producer = record.producer](const auto& firsts) {
        return firsts.contains(producer) && firsts.at(producer) <= at;
      };
      const bool may_be_hidden = is_in(in_doubt_) || is_in(unended_);
      if (is_read && !record.is_committed) return violation("was not committed", offset);
      if (is_read || !record.is_committed) continue;
      if (must_be_whole) return violation("is lost with its topic", offset);
      if (copy != found.end() && !may_be_hidden) return violation("is aborted without a word", offset);
    }
    if (must_be_whole && !in_doubt_.empty()) return violation("is in doubt", in_doubt_.begin()->second);
    const int64_t read = std::ranges::count_if(found, [](const auto& one) { return one.second; });
    return read == counted_.count() ? Status{}
                                    : violation("ends a restore with a wrong count", log().end_offset());
  }

  Random random_;
  const Planted planted_;
  const PartitionAddress address_{"cluster", "t", {}, 0};
  MemoryStore store_;
  SimulatedReplica replica_, copy_;
  std::array<Producer, 4> producers_;
  std::map<Offset, Record> records_;
  std::map<int64_t, Offset> in_doubt_;  // the first such transaction of each producer
  std::map<int64_t, Offset> unended_;
  CommittedRecords counted_;
};

}  // namespace tributary::archive::test
