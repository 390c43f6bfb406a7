// A search pages through random logs while fetches fail and time runs out. It must find each match once.
#include "records/record_scan.h"

#include <random>

namespace tributary::ops {
namespace {

using Place = std::pair<int32_t, Offset>;

// Partitions with gaps, as compaction and transactions leave them, and with some large records.
class RandomLogs {
 public:
  RandomLogs(uint32_t seed, bool times_grow) : random(seed), logs_(1 + random() % 4) {
    for (size_t partition = 0; partition < logs_.size(); ++partition) {
      auto offset = static_cast<Offset>(random() % 100);
      ranges.push_back({static_cast<int32_t>(partition), offset, offset});
      TimestampMs time = 0;
      for (size_t batches = random() % 30; batches > 0; --batches) {
        if (random() % 4 == 0) offset += static_cast<Offset>(random() % 5000);
        wire::BatchBuilder builder({.base_offset = offset});
        for (size_t count = 1 + random() % 20; count > 0; --count) {
          time = static_cast<TimestampMs>(times_grow ? static_cast<size_t>(time) + random() % 3
                                                     : random() % 1000);
          const bool is_wanted = random() % 3 == 0;
          builder.append(time, as_bytes(is_wanted ? "yes" : "no"),
                         as_bytes(std::string(random() % 40 == 0 ? 50'000 : 20, 'x')));
          if (is_wanted) wanted.emplace_back(static_cast<int32_t>(partition), offset);
          ++offset;
          ++records;
        }
        logs_[partition][offset] = builder.build();
      }
      ranges.back().until = offset;
    }
  }

  // As a broker does, it returns at least one batch.
  Chunk fetch(int32_t partition, Offset from, int32_t max_bytes) const {
    const auto& log = logs_.at(static_cast<size_t>(partition));
    Chunk chunk{{}, from};
    for (auto batch = log.upper_bound(from); batch != log.end(); ++batch) {
      if (chunk.bytes > 0 && chunk.bytes + batch->second.size() > static_cast<size_t>(max_bytes)) break;
      chunk.batches.push_back(wire::BatchView::parse(batch->second).value());
      chunk.next = batch->first;
      chunk.bytes += batch->second.size();
    }
    return chunk;
  }

  std::mt19937 random;
  std::vector<ScanRange> ranges;
  std::vector<Place> wanted;
  uint64_t records = 0;

 private:
  std::vector<std::map<Offset, std::vector<uint8_t>>> logs_;  // batches by the offset behind them
};

// Returns the records of all calls, and the sums of their counts.
SearchResult search_all(RandomLogs& logs, const SearchOptions& options, bool has_faults) {
  const auto filter = link::Filter::compile(R"(key == "yes")").value();
  const ScanSource source{[&](int32_t partition, Offset from, int32_t max_bytes) -> Result<Chunk> {
                            if (has_faults && logs.random() % 10 == 0) return fail(Errc::kBusy, "no leader");
                            return logs.fetch(partition, from, max_bytes);
                          },
                          [&] { return !has_faults || logs.random() % 3 != 0; }};
  SearchResult all;
  all.stopped = ScanStop::kTime;
  ScanCursor cursor{"id", logs.ranges};
  for (int calls = 0; all.stopped != ScanStop::kEnd && calls < 100'000; ++calls) {
    RecordScan scan(options, &filter, parse_cursor(to_text(cursor)).value().ranges);
    SearchResult page = scan.run(source);
    EXPECT_LE(page.records.size(), static_cast<size_t>(options.limit));
    std::ranges::move(page.records, std::back_inserter(all.records));
    all.counts.records += page.counts.records;
    all.counts.matched += page.counts.matched;
    all.stopped = page.stopped;
    cursor.ranges = scan.ranges();
  }
  return all;
}

TEST(RecordScan, Pages_HaveEachMatchOnceAndInTheOrderOfItsPartition) {
  for (uint32_t seed = 0; seed < 300; ++seed) {
    RandomLogs logs(seed, seed % 5 < 2);
    const SearchOptions options{.topic = "t",
                                .mode = seed % 3 == 0 ? SearchMode::kWhole : SearchMode::kRecords,
                                .newest_first = seed % 2 == 0,
                                .limit = static_cast<int32_t>(1 + logs.random() % 40)};
    const SearchResult result = search_all(logs, options, true);
    ASSERT_EQ(result.stopped, ScanStop::kEnd) << seed;
    std::vector<Place> found;
    for (const ScanRange& range : logs.ranges) {
      const auto first = std::ssize(found);
      for (const Record& record : result.records)
        if (record.partition == range.partition) found.emplace_back(record.partition, record.offset);
      if (options.newest_first) std::reverse(found.begin() + first, found.end());
    }
    ASSERT_EQ(found, logs.wanted) << seed;
    ASSERT_EQ(result.counts.matched, found.size()) << seed;
    ASSERT_EQ(result.counts.records, logs.records) << seed;
  }
}

TEST(RecordScan, Partitions_AreMergedByTime) {
  for (uint32_t seed = 0; seed < 100; ++seed) {
    RandomLogs logs(seed, true);
    const SearchOptions options{.topic = "t", .newest_first = seed % 2 == 0, .limit = 7};
    SearchResult result = search_all(logs, options, false);
    if (options.newest_first) std::ranges::reverse(result.records);
    ASSERT_EQ(result.records.size(), logs.wanted.size()) << seed;
    ASSERT_TRUE(std::ranges::is_sorted(result.records, {}, &Record::timestamp)) << seed;
  }
}

TEST(RecordScan, Count_KeepsNoRecords) {
  RandomLogs logs(3, false);
  const SearchResult result = search_all(logs, {.topic = "t", .mode = SearchMode::kCount}, true);
  EXPECT_GT(result.counts.matched, 0U);
  EXPECT_EQ(result.counts.matched, logs.wanted.size());
  EXPECT_TRUE(result.records.empty());
}

TEST(RecordScan, WhatCannotBeRead_IsNamed) {
  const SearchOptions options{.topic = "t", .newest_first = false};
  RecordScan scan(options, nullptr, {{0, 5, 90}, {1, 0, 70}});
  const SearchResult result = scan.run({[](int32_t partition, Offset from, int32_t) -> Result<Chunk> {
                                          if (partition == 0) return fail(Errc::kBusy, "no leader");
                                          return Chunk{{}, from + 30, 0, "deleted"};
                                        },
                                        [] { return true; }});
  std::set<std::string> named;
  for (const auto& [partition, from, until, reason, is_retried] : result.unscanned)
    named.insert(fmt::format("{} {} {} {} {}", partition, from, until, reason, is_retried));
  EXPECT_EQ(named, (std::set<std::string>{"0 5 90 no leader true", "1 0 70 deleted false"}));
  EXPECT_EQ(result.stopped, ScanStop::kError);
}

TEST(ScanCursor, RandomCursors_ComeBack) {
  std::mt19937_64 random(3);
  for (int round = 0; round < 2000; ++round) {
    ScanCursor cursor{"a-Z_9", {}};
    for (int32_t partition = 0; random() % 5 != 0; partition += 1 + static_cast<int32_t>(random() % 9)) {
      ScanRange& range = cursor.ranges.emplace_back(ScanRange{partition});
      if (random() % 5 == 0) continue;
      range.until = static_cast<Offset>(random() >> 1);
      range.from = range.until >> (random() % 64);
      if (random() % 2 == 0) range.time = static_cast<TimestampMs>(random());
      if (random() % 2 == 0) continue;
      range.later_from = range.until;
      range.later_until = INT64_MAX;
    }
    if (random() % 2 == 0) cursor.times.from = static_cast<TimestampMs>(random());
    if (random() % 2 == 0) cursor.times.until = static_cast<TimestampMs>(random());
    ASSERT_EQ(parse_cursor(to_text(cursor)), cursor);
  }
}

TEST(ScanCursor, Nonsense_IsRefused) {
  for (const char* text :
       {"", "id~0", "id~0.5.4", "id~0.-1.4", "id~-1.0.0", "id~1.0.0~1.0.0", "id~0.0.x", "id~4294967296.0.0",
        "id~t1", "id~t1.x", "id~0.0.5~t1.2", "id~0.0.5.4.9", "id~0.0.5.9.9", "id~0.-1.-1.5.9"})
    EXPECT_FALSE(parse_cursor(text)) << text;
}

}  // namespace
}  // namespace tributary::ops
