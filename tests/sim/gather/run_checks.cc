// What must hold of the partition that is gathered into.
#include <algorithm>
#include <cstdio>

#include "sim/gather/run.h"
#include "tributary/base/assert.h"
#include "tributary/base/parse_number.h"

namespace tributary::sim {
namespace {

constexpr std::array kNames = std::to_array<std::string_view>(
    {"answers", "answers lost", "answers filtered at the source", "power cuts", "processes killed",
     "logs cut", "writes that failed", "positions without their records", "segments deleted",
     "sources that lost records", "offsets translated", "offsets searched for",
     "sources at the end of their flow"});

}  // namespace

std::span<const std::string_view> branch_names(GatherSeen) { return kNames; }
uint64_t seeds_for(GatherSeen) { return 100; }

void GatherRun::fail(const std::string& why) {
  std::fprintf(stderr, "seed %llu: %s\n", static_cast<unsigned long long>(seed_), why.c_str());
  failed_ = true;
}

// What had come there is no more, or has to be read again.
void GatherRun::forget_from(Offset offset) {
  std::erase_if(seen_, [&](const Gathered& one) { return one.here >= offset; });
  seen_end_ = std::min(seen_end_, offset);
  awaited_.reset();
}

void GatherRun::observe() {
  const storage::Log& log = partition_->log();
  seen_end_ = std::max(seen_end_, log.start_offset());
  while (seen_end_ < log.end_offset()) {
    auto plan = log.plan_read({seen_end_, 1 << 20, storage::Isolation::kLogEnd, true}, log.end_offset());
    if (!plan) return;  // after a sync that failed: it is read once it is opened again
    std::vector<uint8_t> bytes(*plan->size(storage::ReadMode::kBlocking));
    const auto read = plan->execute(bytes, storage::ReadMode::kBlocking);
    TRIBUTARY_ASSERT(read && read->bytes > 0);
    for (ByteView rest = ByteView(bytes).first(read->bytes); !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      note(*batch);
      rest = rest.subspan(batch->size());
    }
  }
}

void GatherRun::note(const wire::BatchView& batch) {
  if (awaited_ && !awaited_->speaks_of(batch)) counts_.hit(GatherSeen::kDanglingPositions);
  awaited_.reset();
  if (batch.is_control()) {
    awaited_ = *link::decode_position(batch);
    if (awaited_->is_complete()) {
      named_at_ = batch.base_offset();
      awaited_.reset();
    }
  } else {
    std::vector<uint8_t> scratch;
    wire::RecordIterator records(*wire::plain_records(batch, scratch, 1 << 20), batch.record_count());
    while (const auto record = records.next()) {
      const Offset here = batch.base_offset() + record->offset_delta;
      const uint64_t number = parse_number<uint64_t>(as_text(*record->key)).value_or(0);
      if (number > 0 && here >= seen_end_) seen_.push_back({here, number});
    }
  }
  seen_end_ = batch.next_offset();
}

void GatherRun::translate() {
  const Cluster& cluster = clusters_[random_.below(clusters_.size())];
  const Feed& feed = cluster.feeds[random_.below(cluster.feeds.size())];
  if (!gather_->is_ready() || feed.log->loses() || feed.source->next() <= 0) return;
  observe();
  const auto wanted = static_cast<Offset>(random_.below(static_cast<uint64_t>(feed.source->next())));
  const auto expected = std::ranges::find_if(seen_, [&](const Gathered& one) {
    return feed.log->fates().contains(one.record) && feed.log->offset_of(one.record) >= wanted;
  });
  if (expected != seen_.end() && expected->here < partition_->log().start_offset()) return;
  auto found = gather_->translate(feed.key, wanted);
  counts_.hit(found ? GatherSeen::kTranslations : GatherSeen::kSearches);
  if (!found) {
    link::OffsetSearch search = gather_->search(feed.key, wanted);
    while (const auto at = search.next_read()) {
      auto plan =
          partition_->log().plan_read({*at, random_.below(20'000), storage::Isolation::kLogEnd, true}, 0);
      std::vector<uint8_t> bytes(*plan->size(storage::ReadMode::kBlocking));
      bytes.resize(plan->execute(bytes, storage::ReadMode::kBlocking)->bytes);
      TRIBUTARY_ASSERT(search.on_read(bytes));
    }
    found = search.result();
  }
  const Offset here = expected == seen_.end() ? partition_->log().end_offset() : expected->here;
  // What came before it may be deleted, and with it the position of this one.
  const bool at_start = *found == partition_->log().start_offset() && *found > 0 && *found <= here;
  if (*found != here && !at_start)
    fail(fmt::format("offset {} of a source is at {}, not {}", wanted, here, *found));
}

// The faults end, and everything has to come to rest.
void GatherRun::heal() {
  disk_.memory().fail_operations(0, 0, Errc::kIo);
  for (Cluster& cluster : clusters_) {
    for (Feed& feed : cluster.feeds) feed.log->end_transactions();
  }
  end_turn();
  let_none_end();
  // A source that was cut may end where it did before: each has answered once more, rests included, before
  // that counts.
  constexpr int kRounds = 10;
  for (int i = 0; i < 5'000 && !failed_ && (i < kRounds || !has_caught_up()); ++i) {
    now_ += 500;
    read_own(20'000);
    for (Cluster& cluster : clusters_) cluster.answer ? deliver(cluster) : ask(cluster);
    end_turn();
  }
  if (failed_) return;
  if (!has_caught_up()) return fail("it does not come to the end of its sources");
  restart(false);  // a last new leader has nothing left to do
  while (!gather_->is_ready()) read_own(20'000);
  check_gathered();
}

bool GatherRun::has_caught_up() const {
  return std::ranges::all_of(clusters_, [](const Cluster& cluster) {
    return std::ranges::all_of(cluster.feeds, [](const Feed& feed) {
      // After a cut, the position can be at the end by chance. The next fetch shows that.
      const storage::Log& log = feed.log->log();
      const LeaderEpoch epoch = feed.source->stated().epoch;
      return feed.source->next() == log.end_offset() &&
             (epoch == kNoLeaderEpoch || log.end_offset_for_epoch(epoch).end_offset >= log.end_offset());
    });
  });
}

// Whichever leaders have skipped deleted records, the last one must still count them.
void GatherRun::check_lost_offsets(const Feed& feed) {
  const auto is_here = [&](const Gathered& one) { return feed.log->fates().contains(one.record); };
  const auto missing =
      std::ranges::count_if(feed.log->fates(), [](const auto& one) { return one.second != Fate::kNever; }) -
      std::ranges::count_if(seen_, is_here);
  const auto lost = static_cast<int64_t>(feed.source->lost_offsets());
  if (lost < missing || lost > feed.log->log().start_offset())
    fail(fmt::format("{} records are missing, but {} offsets count as lost", missing, lost));
}

void GatherRun::check_gathered() {
  observe();
  for (const Cluster& cluster : clusters_) {
    for (const Feed& feed : cluster.feeds) {
      if (replay_ && (feed.log->loses_first() || !feed.log->loses())) check_lost_offsets(feed);
      uint64_t last = 0;
      auto due = feed.log->fates().begin();
      for (const auto& [here, record] : seen_) {
        const auto found = feed.log->fates().find(record);
        if (found == feed.log->fates().end()) continue;
        if (record <= last) return fail(fmt::format("record {} came after {}, at {}", record, last, here));
        if (found->second == Fate::kNever || found->second == Fate::kOpen)
          return fail(fmt::format("record {}, at {}, was not to be kept", record, here));
        for (; due->first != record; ++due) {
          if (due->second == Fate::kDue)
            return fail(fmt::format("record {} is missing before {}", due->first, here));
        }
        ++due;
        last = record;
      }
      const auto missing = std::find_if(due, feed.log->fates().end(),
                                        [](const auto& one) { return one.second == Fate::kDue; });
      if (missing != feed.log->fates().end())
        return fail(fmt::format("record {} is missing", missing->first));
    }
  }
}

}  // namespace tributary::sim
