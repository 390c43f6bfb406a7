#include "tributary/table/verification.h"

#include <fmt/format.h>

#include <unordered_map>

#include "data_files.h"
#include "source.h"

namespace tributary::table {
namespace {

constexpr size_t kMostExamples = 10;

class Verifier {
 public:
  Verifier(Table& table, size_t batch_limit, const std::function<bool()>& goes_on, size_t most_records)
      : table_(table), batch_limit_(batch_limit), goes_on_(goes_on), most_records_(most_records) {}

  Result<Verification> run() && {
    const Metadata& table = table_.metadata();
    result_ = {table.version, table.current().total.rows};
    std::vector<Cursor> cursors;
    for (int32_t partition = 0; partition < std::ssize(table.positions); ++partition) {
      TRIBUTARY_ASSIGN(cursors.emplace_back(), open(partition));
    }
    if (table.kind == Kind::kRecords) {
      TRIBUTARY_TRY(check_records(std::move(cursors)));
    } else {
      for (const Cursor& cursor : cursors) TRIBUTARY_TRY(check_keys(cursor));
    }
    (is_whole_ ? result_.unexpected : result_.unchecked) =
        result_.rows - result_.matched - result_.duplicated;
    return std::move(result_);
  }

 private:
  struct Cursor {
    Waiting waiting;
    Offset next = 0;
  };
  using Take = std::function<void(const Identity&, const wire::RecordView&)>;

  Result<Cursor> open(int32_t partition) {
    const Metadata& table = table_.metadata();
    const Place& place = table_.place();
    const archive::PartitionAddress address{place.cluster_id, place.topic, table.topic_id, partition};
    const Position& exported = table.positions[static_cast<size_t>(partition)];
    Position last = exported, first{exported.start, exported.start};
    TRIBUTARY_ASSIGN(const Location now, locate(place.store, address, table.kind, std::nullopt, last));
    if (now.fork)
      return fail(
          Errc::kBusy,
          fmt::format("the log of partition {} was cut, and the table has not followed yet", partition));
    TRIBUTARY_TRY(now.waiting.obstacle);  // the records behind it would not count as missing
    TRIBUTARY_ASSIGN(Location all, locate(place.store, address, table.kind, std::nullopt, first));
    all.waiting.limit = exported.next;
    is_whole_ &= (table.kind == Kind::kLatest || exported.earlier_end == 0) &&
                 !all.waiting.timeline.has_hole(exported.start, exported.next);
    return Cursor{std::move(all.waiting), exported.start};
  }

  Status read_piece(const Waiting& waiting, Offset& next, const Take& take) {
    if (!goes_on_()) return fail(Errc::kCancelled, "nobody waits for the result");
    TRIBUTARY_ASSIGN(auto reader, PieceReader::open(table_.place().store, waiting, next, batch_limit_));
    const auto visit = [&](const wire::BatchView& batch, const wire::RecordView& record) -> Result<bool> {
      take(Identity::of(waiting.address.partition, batch, record), record);
      return records_.size() < most_records_;
    };
    for (bool is_at_end = false; !is_at_end;) {
      TRIBUTARY_ASSIGN(is_at_end, reader.read(visit));
      if (is_at_end) break;
      records_.pop_back();  // it is visited again
      TRIBUTARY_TRY(compare());
    }
    next = reader.next();
    return {};
  }

  // In the order of their times, as they were exported. So each file is read about once.
  Status check_records(std::vector<Cursor> cursors) {
    std::multimap<TimestampMs, Cursor*> by_time;
    const auto enqueue = [&](Cursor& one) {
      if (const archive::Piece* piece = one.waiting.piece_at(one.next))
        by_time.emplace(piece->object.earliest, &one);
    };
    for (Cursor& cursor : cursors) enqueue(cursor);
    while (!by_time.empty()) {
      Cursor& cursor = *by_time.extract(by_time.begin()).mapped();
      TRIBUTARY_TRY(read_piece(
          cursor.waiting, cursor.next,
          [this](const Identity& identity, const wire::RecordView&) { records_.push_back(identity); }));
      enqueue(cursor);
    }
    return compare();
  }

  // If there are too many keys, half of them wait for another pass. A pass takes those whose hashes have
  // `bits` where `mask` has ones.
  Status check_keys(const Cursor& cursor) {
    for (std::vector<std::pair<size_t, size_t>> passes = {{0, 0}}; !passes.empty();) {
      size_t mask = passes.back().first;
      const size_t bits = passes.back().second;
      passes.pop_back();
      std::unordered_map<size_t, Identity> latest;
      const auto take = [&](const Identity& identity, const wire::RecordView& record) {
        const size_t hash = std::hash<std::string_view>()(as_text(record.key.value_or(ByteView())));
        if (!record.key || (hash & mask) != bits) return;
        record.value ? void(latest[hash] = identity) : void(latest.erase(hash));
        if (latest.size() <= most_records_) return;
        passes.emplace_back(2 * mask + 1, bits + mask + 1);
        mask = 2 * mask + 1;
        std::erase_if(latest, [&](const auto& one) { return (one.first & mask) != bits; });
      };
      for (Offset next = cursor.next; cursor.waiting.piece_at(next) != nullptr;)
        TRIBUTARY_TRY(read_piece(cursor.waiting, next, take));
      for (const auto& [hash, identity] : latest) records_.push_back(identity);
      TRIBUTARY_TRY(compare());
    }
    return {};
  }

  Status compare() {
    std::ranges::sort(records_);
    TRIBUTARY_ASSIGN(const std::vector<int32_t> counts, count_rows(table_, records_));
    for (size_t i = 0; i < counts.size(); ++i) {
      ++(counts[i] == 0 ? result_.missing : result_.matched);
      result_.duplicated += std::max(counts[i] - 1, 0);
      if (counts[i] != 1 && result_.examples.size() < kMostExamples)
        result_.examples.push_back(fmt::format("offset {} of partition {} has {} rows", records_[i].offset,
                                               records_[i].partition, counts[i]));
    }
    records_.clear();
    return {};
  }

  Table& table_;
  const size_t batch_limit_;
  const std::function<bool()>& goes_on_;
  const size_t most_records_;
  Verification result_;
  bool is_whole_ = true;  // the archive has all records of which the table may have rows
  std::vector<Identity> records_;
};

}  // namespace

Result<Verification> verify_table(const Place& place, size_t batch_limit,
                                  const std::function<bool()>& goes_on, size_t most_records) {
  Table table(place);
  TRIBUTARY_TRY(table.refresh());
  if (!table.exists())
    return fail(
        Errc::kNotFound,
        fmt::format("there is no table {} in the store; 'tributary table list' shows whether it is starting",
                    place.topic));
  return Verifier(table, batch_limit, goes_on, most_records).run();
}

}  // namespace tributary::table
