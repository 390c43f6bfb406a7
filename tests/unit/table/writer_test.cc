// Each record is in the table once, whatever happens to writers, logs and topics.
#include "data_files.h"
#include "table_test.h"

namespace tributary::table::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class TableWriter : public TableTest {};

TEST_F(TableWriter, Backfills_AndFollows) {
  create(Kind::kRecords, 2);
  upload({{"k", "a", 5}, {std::nullopt, std::nullopt, -1}});
  upload({{std::string("\0\xff", 2), "\xff", 3 * kDayMs}}, 1);
  must_settle();
  upload({{"k", "d", 6}});
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("a", nullptr, "d", nullptr));
  EXPECT_THAT(column("value_bytes"), ElementsAre(nullptr, nullptr, nullptr, "\u00ff"));
  EXPECT_THAT(column("key"), ElementsAre("k", nullptr, "k", nullptr));
  EXPECT_THAT(column("tombstone"), ElementsAre(false, true, false, false));
  EXPECT_THAT(column("timestamp"), ElementsAre(5000, -1000, 6000, 3 * kDayMs * 1000));
  EXPECT_EQ(verify().matched, 4);
}

TEST_F(TableWriter, RevivesNoTrimmedRecord_AndKeepsThoseTrimmedLater) {
  create(Kind::kRecords);
  upload_values({"a", "b"});
  ASSERT_TRUE(archive::mark_trimmed(store_, address(), {1}));
  must_settle();
  upload_values({"c"});
  ASSERT_TRUE(archive::mark_trimmed(store_, address(), {3}));
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("b", "c"));
}

TEST_F(TableWriter, GetsAllRecordsOfABatch_InWhichATrimmedLeaderBeginsItsUploads) {
  create(Kind::kRecords);
  upload_values({"a"});
  must_settle();
  std::vector<uint8_t> batches = store_.get(upload_values({"b", "c"}), 0, UINT64_MAX).value();
  cut(3);
  const std::string later = upload_values({"d"});
  batches.append_range(store_.get(later, 0, UINT64_MAX).value());
  ASSERT_TRUE(store_.remove(later));
  ASSERT_TRUE(store_.put(archive::describe(batches, 2, 4, 99)->key(address().prefix()), batches));
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("a", "b", "c", "d"));
  EXPECT_EQ(verify().matched, 4);
}

TEST_F(TableWriter, WaitsAtAGap_UntilItIsAccepted) {
  create(Kind::kRecords);
  upload_values({"a"});
  ASSERT_TRUE(store_.remove(upload_values({"b"})));
  upload_values({"c"});
  demand_.archived_until = now_;
  EXPECT_THAT(settle().error().message, HasSubstr("offsets 1 to 1 are missing"));
  EXPECT_THAT(column("value_text"), ElementsAre("a"));
  EXPECT_EQ(writer_->written_until(), 0);
  EXPECT_FALSE(verify_table(place_, 1 << 20, [] { return true; }));
  ASSERT_TRUE(archive::accept_gap(store_, address(), {1, 2}));
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("a", "c"));
  EXPECT_EQ(writer_->written_until(), demand_.archived_until);
}

TEST_F(TableWriter, AfterAnUncleanElection_KeepsBothVersionsOfAnOffset) {
  create(Kind::kRecords);
  upload_values({"a"});
  upload_values({"b", "c"});
  must_settle();
  cut(1);
  upload_values({"b", "x"});
  must_settle();
  EXPECT_THAT(column("value_text"), testing::UnorderedElementsAre("a", "b", "c", "x"));
  EXPECT_THAT(verify(), testing::FieldsAre(testing::_, 4, 3, 0, 0, 0, 1, testing::IsEmpty()));
}

TEST_F(TableWriter, OfLatestRows_FollowsTheNewLog) {
  create(Kind::kLatest);
  upload({{"a", "1"}, {"b", "1"}});
  upload({{"a", "2"}, {"b", std::nullopt}, {std::nullopt, "no key"}});
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("2"));
  cut(2);
  upload({{"c", "3"}});
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("1", "1", "3"));
}

TEST_F(TableWriter, OfLatestRows_BackfillsWithLinearWork) {
  options_.commit_bytes = 20'000;
  options_.file_bytes = 40'000;
  const auto bytes_for = [&](int keys) {
    create(Kind::kLatest, 2);
    if (writer_->table().exists()) EXPECT_TRUE(drop_table(place_));
    Random random(1);
    std::map<std::pair<int32_t, std::string>, std::string> expected;
    for (int sent = 0; sent < 2 * keys; sent += 100) {
      std::vector<Sent> records;
      const int32_t partition = sent / 100 % 2;
      for (int i = 0; i < 100; ++i) {
        const std::string key = std::to_string(random.below(static_cast<uint64_t>(keys)));
        records.push_back(
            {key, random.one_in(9) ? std::nullopt : std::optional(std::to_string(sent + i)), sent});
        records.back().value ? void(expected[{partition, key}] = *records.back().value)
                             : void(expected.erase({partition, key}));
      }
      upload(records, partition);
    }
    size_t written = 0;
    store_.after = [&](const std::string& key) {
      const auto stored = store_.get(key, 0, UINT64_MAX);
      if (stored && key.ends_with(".parquet")) written += stored->size();
      return Status();
    };
    must_settle();
    store_.after = store_.before;
    std::map<std::pair<int32_t, std::string>, std::string> found;
    for (const Json& row : content().rows)
      EXPECT_TRUE(found
                      .try_emplace({row["partition"].get<int32_t>(), row["key"].get<std::string>()},
                                   row["value_text"].get<std::string>())
                      .second);
    EXPECT_EQ(found, expected);
    EXPECT_THAT(keys_with("/runs/"), IsEmpty());
    return written;
  };
  const size_t small = bytes_for(1000), large = bytes_for(10'000);
  EXPECT_LT(large, 20 * small);
}

TEST_F(TableWriter, RestoredTopic_ContinuesTheTable) {
  create(Kind::kRecords);
  upload_values({"a"});
  must_settle();
  const Json uuid = content().metadata["table-uuid"];
  upload_values({"b", "c"});
  create(Kind::kRecords, 1, "c/t/" + demand_.topic_id->to_string());
  upload_values({"a", "b", "x"});
  must_settle();
  EXPECT_THAT(column("value_text"), testing::UnorderedElementsAre("a", "b", "c", "x"));
  EXPECT_EQ(content().metadata["table-uuid"], uuid);
}

TEST_F(TableWriter, OtherTopicOfTheName_GetsANewTable) {
  create(Kind::kRecords);
  must_settle();
  const Demand first = demand_;
  const std::string former =
      place_.folder() + content().metadata["table-uuid"].get<std::string>() + "/metadata/";
  upload_values({"a"});
  ASSERT_TRUE(archive::mark_end(store_, address(), {1, LeaderEpoch{0}}));
  create(Kind::kRecords);
  upload_values({"x"});
  must_settle();
  EXPECT_TRUE(new_writer()->take_turn(first, now_).status);  // a broker with old metadata
  EXPECT_THAT(column("value_text"), ElementsAre("x"));
  const std::string last = keys_with(former).back();
  EXPECT_EQ(parse_metadata(as_text(store_.get(last, 0, UINT64_MAX).value())).value().current().total.rows, 1);
}

TEST_F(TableWriter, Drop_LeavesOneEmptyObject_EvenDuringACommit) {
  create(Kind::kRecords);
  upload_values({"a"});
  must_settle();
  upload_values({"b"});
  store_.after = [&](const std::string& key) {
    return key.ends_with(".parquet") ? drop_table(place_) : Status();
  };
  EXPECT_EQ(settle().error().code, Errc::kExists);
  store_.after = store_.before;
  demand_.kind.reset();
  must_settle();
  EXPECT_TRUE(writer_->is_at_rest());
  EXPECT_EQ(keys_with("tables/").size(), 1);
  demand_.kind = Kind::kRecords;
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("a", "b"));
  EXPECT_THAT(list_tables(store_, "c").value(), ElementsAre("t"));
}

TEST_F(TableWriter, InACopiedBucket_WritesAllPathsAgain) {
  store_.root = "other://";
  create(Kind::kRecords);
  upload_values({"a"});
  must_settle();
  store_.root = "store://";
  upload_values({"b"});
  must_settle();
  EXPECT_THAT(column("value_text"), ElementsAre("a", "b"));
}

TEST_F(TableWriter, WithAFileThatCannotBeMerged_GoesOnAndSaysSo) {
  create(Kind::kRecords);
  upload_values({"a"});
  must_settle();
  const std::string lost = keys_with(".parquet").at(0);
  ASSERT_TRUE(store_.remove(lost));
  Status last;
  for (int i = 0; i < 20; ++i) {
    upload_values({"b"});
    last = settle();
  }
  EXPECT_THAT(last.error().message, HasSubstr(lost));
  EXPECT_EQ(writer_->table().metadata().current().total.rows, 21);
}

TEST_F(TableWriter, MetadataAndObjects_DoNotGrowWithCommits) {
  store_.memory.set_page(1000);
  options_.retention_ms = 600'000;
  create(Kind::kRecords);
  const auto commit = [&](int times) {
    size_t most_objects = 0;
    for (int i = 0; i < times; ++i) {
      upload_values({"a"});
      must_settle(30'000);
      if (i >= times - 40) most_objects = std::max(most_objects, keys_with("tables/").size());
    }
    return std::pair(content().metadata.dump().size(), most_objects);
  };
  const auto early = commit(80), late = commit(720);
  EXPECT_LT(late.first, early.first * 3 / 2);
  EXPECT_LT(late.second, early.second * 3 / 2);
  EXPECT_LT(content().files, 20);
}

TEST_F(TableWriter, Verification_FindsMissingAndUnexpectedRows) {
  create(Kind::kRecords);
  const std::string first = upload_values({"a", "b"});
  must_settle();
  ASSERT_TRUE(store_.remove(first));
  archived() = {};
  upload_values({"a", "x"});
  const Verification found = verify();
  EXPECT_EQ(std::tuple(found.matched, found.missing, found.unexpected), std::tuple(1, 1, 1));
  EXPECT_THAT(found.examples, ElementsAre("offset 1 of partition 0 has 0 rows"));
}

TEST(TableMerges, RewriteARowOnlyAFewTimes) {
  constexpr int64_t kCommits = 2880, kBytes = 20'000;
  std::vector<DataFile> files;
  int64_t rewritten = 0;
  for (int64_t commit = 0; commit < kCommits; ++commit) {
    files.push_back({.name = std::to_string(commit), .bytes = kBytes});
    for (const std::vector<DataFile>& group : plan_merges(files, 10, 64 << 20)) {
      DataFile merged{.name = fmt::format("{}+", commit)};
      for (const DataFile& file : group)
        merged.bytes += file.bytes * static_cast<int64_t>(std::erase(files, file));
      rewritten += files.emplace_back(merged).bytes;
    }
    ASSERT_LT(files.size(), 30);
  }
  EXPECT_LT(rewritten, 6 * kCommits * kBytes);
}

// Two writers interrupt each other at any change, also for hours, and changes fail before or after they have
// taken effect.
class RacingWriters : public TableTest, public testing::WithParamInterface<uint64_t> {
 protected:
  void add_records() {
    const auto partition = static_cast<int32_t>(random_.below(2));
    std::vector<Sent> records(1 + random_.below(20));
    for (Sent& one : records) {
      one = {fmt::format("key-{}", random_.below(60)), std::to_string(++count_),
             static_cast<TimestampMs>(random_.below(3)) * kDayMs};
      if (random_.one_in(6)) one.value.reset();
      const std::pair place(partition, kind_ == Kind::kLatest ? *one.key : std::to_string(count_));
      one.value ? void(expected_[place] = *one.value) : void(expected_.erase(place));
    }
    upload(records, partition);
  }

  void take_turn(size_t index) {
    if (is_busy_.at(index)) return;
    is_busy_[index] = true;
    if (!racers_[index] || random_.one_in(20)) racers_[index] = new_writer();
    now_ += static_cast<TimestampMs>(random_.below(kHourMs / 4));
    std::ignore = racers_[index]->take_turn(Demand(demand_), now_);
    is_busy_[index] = false;
  }

  Status interrupt() {
    for (uint64_t left = random_.one_in(30) ? random_.below(60) : 0;
         left > 0 && !(is_busy_[0] && is_busy_[1]); --left) {
      if (random_.one_in(2)) add_records();
      take_turn(is_busy_[0] ? 1 : 0);
    }
    return random_.one_in(25) ? fail(Errc::kIo, "no answer") : Status();
  }

  Random random_{GetParam()};
  const Kind kind_ = GetParam() % 2 == 0 ? Kind::kRecords : Kind::kLatest;
  std::map<std::pair<int32_t, std::string>, std::string> expected_;
  int count_ = 0;
  std::array<std::unique_ptr<Writer>, 2> racers_;
  std::array<bool, 2> is_busy_{};
};

TEST_P(RacingWriters, LoseAndDoubleNothing_AndLeaveNoOrphans) {
  store_.memory.set_page(GetParam() % 3 == 0 ? 7 : 1000);
  options_.commit_bytes = 1500;
  options_.file_bytes = 8000;
  create(kind_, 2);
  const WatchedStore::Watch calm = store_.before;
  store_.before = store_.after = [this](const std::string&) { return interrupt(); };
  for (int step = 0; step < 12; ++step) {
    add_records();
    take_turn(random_.below(2));
    std::ignore = content();
  }
  store_.before = store_.after = calm;
  add_records();
  for (int hour = 0; hour < 4; ++hour) must_settle(kHourMs);
  const TableContent table = content();
  std::multiset<std::string> found, wanted;
  for (const Json& row : table.rows)
    if (row["tombstone"] == false) found.insert(row["value_text"].get<std::string>());
  for (const auto& [place, value] : expected_) wanted.insert(value);
  EXPECT_EQ(found, wanted);
  EXPECT_EQ(std::ssize(table.rows), kind_ == Kind::kRecords ? count_ : std::ssize(wanted));
  EXPECT_EQ(verify().matched, std::ssize(table.rows));
  std::vector<std::string> orphans = keys_with(table.metadata["table-uuid"].get<std::string>());
  std::erase_if(orphans, [&](const std::string& key) { return table.used.contains(key); });
  EXPECT_THAT(orphans, IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Seeds, RacingWriters, testing::Range<uint64_t>(0, 12));

}  // namespace
}  // namespace tributary::table::test
