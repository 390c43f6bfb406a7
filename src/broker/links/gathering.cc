#include "links/gathering.h"

#include "activity/traffic.h"
#include "partitions/log_reader.h"

namespace tributary::broker {

namespace {
constexpr size_t kReadAtOnce = 1 << 20;
constexpr size_t kSearchedAtOnce = 64 << 10;
constexpr int64_t kRestMs = 1'000;  // before a retry
}  // namespace

Gathering::Gathering(Shard& shard, replica::Partition& partition, link::GatherTools& tools)
    : shard_(shard),
      partition_(partition),
      gather_(partition, shard.node().cluster_id, tools, [this] { flush_soon(); }) {
  read_on();
}

void Gathering::read_on() {
  const auto from = gather_.next_read();
  if (!from) {
    for (const auto& [source, calls] : calls_) calls.second.begin(*calls.first);
    return flush_soon();
  }
  read_log(shard_, partition_, *from, kReadAtOnce,
           while_alive_([this](const Result<std::vector<uint8_t>>& batches) {
             const Status taken = batches ? gather_.on_read(*batches) : tl::unexpected(batches.error());
             // From now on add() begins a source by itself, so those that wait must begin before it is
             // called.
             if (taken && gather_.is_ready()) return read_on();
             if (taken) return shard_.schedule(while_alive_([this] { read_on(); }));
             say(taken.error());
             wake_ = shard_.timers().after(std::chrono::milliseconds(kRestMs), [this] { read_on(); });
           }));
}

Status Gathering::add(const link::SourceKey& source, std::shared_ptr<const link::GatherFlow> flow,
                      link::GatherCounters& counters, Calls calls) {
  TRIBUTARY_ASSIGN(link::GatherSource * added, gather_.add(source, std::move(flow), counters));
  const auto& kept = calls_.insert_or_assign(source, std::pair(added, std::move(calls))).first->second;
  if (gather_.is_ready()) kept.second.begin(*added);
  return {};
}

void Gathering::remove(const link::SourceKey& source) {
  if (calls_.erase(source) > 0) gather_.remove(source);
}

void Gathering::search(const link::SourceKey& source, Offset offset, Found found) {
  search_on(std::make_shared<link::OffsetSearch>(gather_.search(source, offset)), std::move(found));
}

Offset Gathering::first_record_of_others(const link::SourceNames& topics) {
  if (!gather_.is_ready() || seeks_first_record_) return -1;
  auto first = gather_.first_record_of_others(topics);
  if (const Offset* known = std::get_if<Offset>(&first)) return *known;
  using Search = link::GatherPartition::FirstRecordSearch;
  const auto wanted = std::make_shared<Search>(std::get<Search>(std::move(first)));
  seeks_first_record_ = true;
  search_on({wanted, &wanted->search}, [this, wanted, topics](std::optional<Offset> found) {
    seeks_first_record_ = false;
    if (!found) return;
    gather_.note_first_record(*wanted);
    first_record_of_others(topics);  // so that the next call knows all sources
  });
  return -1;
}

void Gathering::search_on(std::shared_ptr<link::OffsetSearch> search, Found found) {
  shard_.schedule(while_alive_([this, search = std::move(search), found = std::move(found)] {
    const auto from = search->next_read();
    if (!from) return found(search->result());
    read_log(shard_, partition_, *from, kSearchedAtOnce,
             while_alive_([this, search, found](const Result<std::vector<uint8_t>>& batches) {
               const Status taken = batches ? search->on_read(*batches) : tl::unexpected(batches.error());
               if (taken) return search_on(search, found);
               say(taken.error());
               found(std::nullopt);
             }));
  }));
}

// Schedules one flush for everything that arrives in this turn.
void Gathering::flush_soon() {
  if (std::exchange(flush_due_, true)) return;
  shard_.schedule(while_alive_([this] { flush(); }));
}

void Gathering::flush() {
  shard_.assert_owner();
  flush_due_ = false;
  const Offset end = partition_.log().end_offset();
  Intake intake(partition_);
  const Status stored = gather_.flush(shard_.node().clock.wall_ms());
  intake.add_to(shard_.traffic());
  if (partition_.log().end_offset() > end || partition_.log().awaits_sync()) shard_.appended(partition_);
  if (!stored) {
    say(stored.error());
    for (const auto& [source, calls] : calls_) calls.second.set_back(stored.error().message);
  }
  const TimestampMs wake = gather_.wake_time();
  if (wake == INT64_MAX) return wake_.cancel();
  const int64_t wait = wake - shard_.node().clock.wall_ms();
  wake_ = shard_.timers().after(std::chrono::milliseconds(std::max(wait, stored ? 1 : kRestMs)),
                                [this] { flush(); });
}

void Gathering::say(const Error& error) const {
  if (!shard_.node().storage_log.allow(shard_.now_ns())) return;
  spdlog::error("cannot aggregate into {}-{}: {}", partition_.name().topic, partition_.name().partition,
                error.message);
}

}  // namespace tributary::broker
