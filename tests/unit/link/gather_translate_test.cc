#include "gather_support.h"
#include "tributary/base/random.h"

namespace tributary::link {
namespace {

using test::batch_of;
using test::capitals;
using test::Source;

// Records "K12" (kept) and "d13", by the offset in their source.
class GatherTranslateTest : public test::GatherFixture {
 protected:
  void fill(Source& source, int records, uint64_t one_in) {
    for (Offset at = source.log().end_offset(), end = at + records; at < end;) {
      std::string words;
      for (const Offset batch_end = std::min<Offset>(end, at + 1 + static_cast<Offset>(random_.below(9)));
           at < batch_end; ++at)
        words += (words.empty() ? "" : " ") + std::string(random_.below(one_in) == 0 ? "K" : "d") +
                 std::to_string(at);
      source.append(batch_of(words));
    }
  }
  // What the log itself shows: where each record of the source is here, by a mark in front of all its keys.
  std::map<Offset, Offset> places(const std::string& topic) {
    std::map<Offset, Offset> found;
    std::optional<PositionBatch> position;
    for_each_batch([&](const wire::BatchView& batch) {
      if (batch.is_control()) {
        position = *decode_position(batch);
        return;
      }
      const test::Texts keys = keys_of(batch);
      size_t at = 0;
      for (const SourcePosition& source : position->sources) {
        for (int64_t i = 0; i < source.kept_count(); ++i, ++at) {
          if (source.source.topic == topic)
            found[std::stoll(keys[at].substr(1))] = batch.base_offset() + static_cast<Offset>(at);
        }
      }
    });
    return found;
  }
  Offset translate(const SourceKey& source, Offset offset) {
    if (const auto known = gather_->translate(source, offset)) return *known;
    ++searches_;
    OffsetSearch search = gather_->search(source, offset);
    search_reads_ = std::max(search_reads_, read_all(search));
    return search.result();
  }
  void expect_exact(const std::string& topic, Offset end, Offset step) {
    const auto real = places(topic);
    for (Offset offset = 0; offset < end; offset += step) {
      const auto first = real.lower_bound(offset);
      EXPECT_EQ(translate({"there", topic, {}, 0}, offset),
                first == real.end() ? log().end_offset() : first->second)
          << topic << " " << offset;
    }
  }

  Random random_{5};
  int searches_ = 0;
  int search_reads_ = 0;
};

TEST_F(GatherTranslateTest, EveryOffset_IsWhereItsFirstKeptRecordIs) {
  Source often, rarely;
  GatherSource& from_often = add("often", capitals());
  GatherSource& from_rarely = add("rarely", capitals());
  for (int i = 0; i < 100; ++i) {
    fill(often, 300, 2);
    fill(rarely, 100, 500);
    settle(often, from_often, from_often.begin());
    settle(rarely, from_rarely, from_rarely.begin());
    fetch(often, from_often);
    fetch(rarely, from_rarely);
    now_ += 1000;
    flush();
  }
  const Offset often_end = from_often.next(), rarely_end = from_rarely.next();
  expect_exact("often", often_end, 37);
  expect_exact("rarely", rarely_end, 37);
  EXPECT_GT(searches_, 10);
  EXPECT_LT(search_reads_, 12);

  // A new leader remembers less.
  const int before = searches_;
  lead();
  expect_exact("often", often_end, 97);
  expect_exact("rarely", rarely_end, 97);
  EXPECT_GT(searches_, before + 100);
}

TEST_F(GatherTranslateTest, AncestorWithoutFurtherRecords_SkipsNoneOfItsSuccessor) {
  Source source;
  const SourceKey lost{"there", "bids", {}, 0}, restored{"there", "bids", Uuid{{1}}, 0};
  source.append(batch_of("K0 d1 d2"));
  catch_up(source, add(lost, test::capitals()));
  gather_->remove(lost);
  source.append(batch_of("K3"));
  GatherSource& successor = add(restored, test::capitals());
  successor.know({{}, {}, {}, kNoLeaderEpoch, {{"there", "bids", {}, 3}}});
  catch_up(source, successor);
  for (int leaders = 0; leaders < 2; ++leaders) {
    EXPECT_EQ(translate(restored, 0), places("bids").at(0));
    EXPECT_LE(translate(restored, 1), places("bids").at(3));
    EXPECT_EQ(translate(restored, 3), places("bids").at(3));
    lead();
    add(restored, test::capitals()).know({{}, {}, {}, kNoLeaderEpoch, {{"there", "bids", {}, 3}}});
  }
}

TEST_F(GatherTranslateTest, WhatIsNotHereYet_IsAtTheEnd) {
  Source source;
  source.append(batch_of("K0 K1"));
  EXPECT_EQ(gather_->translate({"there", "bids", {}, 0}, 0), 0);
  catch_up(source, add());
  EXPECT_EQ(gather_->translate({"there", "bids", {}, 0}, 1), 2);
  EXPECT_EQ(gather_->translate({"there", "bids", {}, 0}, 2), log().end_offset());
  EXPECT_EQ(gather_->translate({"there", "bids", {}, 0}, 700), log().end_offset());
}

}  // namespace
}  // namespace tributary::link
