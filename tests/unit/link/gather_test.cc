#include "gather_support.h"
#include "tributary/wire/batch_rewrite.h"
#include "unit/schema/listed_catalog.h"

namespace tributary::link {
namespace {

using storage::test::kNow;
using storage::test::make_batch;
using test::batch_of;
using test::capitals;
using test::from;
using test::Kind;
using test::Source;
using test::Texts;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class GatherTest : public test::GatherFixture {};

TEST_F(GatherTest, CompressedBacklog_IsTakenInTurnsAndLargeBatchesElsewhere) {
  wire::InflationAllowance allowance([] {});
  tools_.allowance = &allowance;
  start({});
  Source source;
  const wire::BatchOptions zstd{.codec = wire::Codec::kZstd};
  for (const char* keys : {"A b", "C d"}) source.append(batch_of(keys, zstd, wire::kOrdinaryBytes / 3));
  source.append(batch_of("E f", zstd, wire::kOrdinaryBytes));
  source.append(batch_of("G"));
  GatherSource& target = add("bids", capitals());
  ASSERT_EQ(catch_up(source, target).kind, Kind::kYield);
  EXPECT_THAT(keys(), ElementsAre("A"));
  allowance.renew();
  ASSERT_EQ(target.go_on().kind, Kind::kYield);
  allowance.renew();
  ASSERT_EQ(target.go_on().kind, Kind::kInflate);
  auto plain = wire::Inflated::of(*wire::BatchView::parse(target.large_batch()), {.limit = 64 << 20});
  EXPECT_GT(wire::inflated_bytes_in_use(), 0u);
  EXPECT_EQ(target.go_on(std::move(plain)).kind, Kind::kYield);
  EXPECT_EQ(target.go_on().kind, Kind::kFetch);
  EXPECT_EQ(wire::inflated_bytes_in_use(), 0u);
  flush();
  EXPECT_THAT(keys(), ElementsAre("A", "C", "E", "G"));
}

TEST_F(GatherTest, LargeBatch_IsFilteredInPartsAndContinuedAtAnyOfThem) {
  wire::InflationAllowance allowance([] {});
  tools_.allowance = &allowance;
  start({});
  Source source;
  source.append(batch_of("A b C d e f G H", {.codec = wire::Codec::kZstd}, wire::kOrdinaryBytes / 2));
  const auto take_first_part = [&](GatherSource& target) {
    allowance.renew();
    ASSERT_EQ(catch_up(source, target).kind, Kind::kInflate);
    const auto batch = wire::BatchView::parse(target.large_batch());
    ASSERT_EQ(target.go_on(wire::Inflated::of(*batch, {.limit = 64 << 20})).kind, Kind::kYield);
  };
  GatherSource& first = add("bids", capitals());
  take_first_part(first);
  flush();
  EXPECT_THAT(keys(), ElementsAre("A"));
  const SourceKey key = first.key();
  gather_->remove(key);
  EXPECT_EQ(wire::inflated_bytes_in_use(), 0u);
  GatherSource& second = add(key, capitals());
  take_first_part(second);
  EXPECT_EQ(second.next(), 4);
  EXPECT_EQ(second.go_on().kind, Kind::kYield);
  EXPECT_EQ(second.go_on().kind, Kind::kFetch);
  flush();
  EXPECT_THAT(keys(), ElementsAre("A", "C", "G", "H"));
  EXPECT_EQ(wire::inflated_bytes_in_use(), 0u);
}

// The source may trim what the flow has passed, as soon as that is reported.
TEST_F(GatherTest, SourceThatIsAddedAgain_KeepsItsUnwrittenProgress) {
  Source source;
  source.append(batch_of("A"));
  GatherSource& first = add("bids", capitals());
  catch_up(source, first);
  source.append(batch_of("b c"));
  catch_up(source, first);
  const SourceKey key = first.key();
  gather_->remove(key);
  EXPECT_EQ(add(key, capitals()).next(), 3);
}

TEST_F(GatherTest, Records_StandBehindTheirPosition) {
  Source source;
  source.append(batch_of("a b"));
  source.append(batch_of("c"));
  EXPECT_EQ(catch_up(source, add()).kind, Kind::kFetch);
  EXPECT_THAT(shown(), ElementsAre("bids:3", "a b c", "[bids:3]"));
  EXPECT_EQ(counters_.kept.value(), 3u);
}

TEST_F(GatherTest, OnlyWhatTheFilterKeeps_IsWritten) {
  Source source;
  source.append(batch_of("a B c D"));
  source.append(batch_of("e f"));
  catch_up(source, add("bids", capitals()));
  EXPECT_THAT(keys(), ElementsAre("B", "D"));
  EXPECT_EQ(counters_.scanned.value(), 6u);
  EXPECT_EQ(counters_.dropped.value(), 4u);
}

TEST_F(GatherTest, LargeBatchKeptWhole_HasTheSameBody) {
  Random random(1);
  std::string noise(20'000, 0);
  for (char& letter : noise) letter = static_cast<char>(random.below(256));
  for (const wire::Codec codec : {wire::Codec::kNone, wire::Codec::kZstd}) {
    wire::BatchBuilder builder(
        {.codec = codec, .producer_id = ProducerId{7}, .producer_epoch = 1, .base_sequence = 0});
    for (size_t at = 0; at < noise.size(); at += 1000)
      builder.append(kNow, as_bytes("k"), as_bytes(std::string_view(noise).substr(at, 1000)));
    const auto original = builder.build();
    Source source;
    source.append(original);
    const Offset before = log().end_offset();
    catch_up(source, add("bids" + std::to_string(static_cast<int>(codec))));
    const auto written = storage::test::read_from(log(), before + 1);
    const auto batch = wire::BatchView::parse(written->bytes);
    EXPECT_TRUE(std::ranges::equal(batch->payload(), wire::BatchView::parse(original)->payload()));
    EXPECT_EQ(batch->codec_id(), static_cast<int>(codec));
    EXPECT_FALSE(batch->has_producer());
    EXPECT_EQ(batch->leader_epoch(), LeaderEpoch{9});
  }
}

TEST_F(GatherTest, SmallSources_ShareABatch) {
  Source east, west;
  east.append(batch_of("e1 e2"));
  west.append(batch_of("w1"));
  east.append(batch_of("e3"));
  GatherSource& to_east = add("east");
  GatherSource& to_west = add("west");
  settle(east, to_east, to_east.begin());
  settle(west, to_west, to_west.begin());
  fetch(east, to_east, 1);
  fetch(west, to_west);
  fetch(east, to_east);
  flush();
  EXPECT_THAT(shown(), ElementsAre("east:2 west:1 east:3", "e1 e2 w1 e3", "[east:3 west:1]"));
}

TEST_F(GatherTest, ClientsRecords_KeepTheirPlace) {
  Source source;
  source.append(batch_of("a"));
  GatherSource& target = add();
  settle(source, target, target.begin());
  EXPECT_EQ(append(1, replica::Acks::kLeader), wire::ErrorCode::kNone);
  fetch(source, target);
  flush();
  EXPECT_THAT(answers(), ElementsAre(replica::test::Answer{1, wire::ErrorCode::kNone, 0}));
  EXPECT_THAT(shown(), ElementsAre("k0", "bids:1", "a", "[bids:1]"));
}

TEST_F(GatherTest, Transactions_AreResolvedBeforeTheFilter) {
  Source source;
  const auto in_transaction = [](std::string_view words, int64_t producer, int32_t sequence) {
    return batch_of(words, {.producer_id = ProducerId{producer},
                            .producer_epoch = 0,
                            .base_sequence = sequence,
                            .transactional = true});
  };
  source.append(in_transaction("gone", 7, 0));
  source.append(in_transaction("stays", 8, 0));
  source.append(batch_of("plain"));
  source.mark(7, true);
  source.mark(8, false);
  source.append(in_transaction("later", 7, 1));
  source.mark(7, false);
  source.append(in_transaction("open", 7, 2));
  source.append(batch_of("behind"));
  for (const size_t size : {size_t{1}, size_t{1} << 20}) {
    lead();
    GatherSource& target = add("bids" + std::to_string(size));
    catch_up(source, target, size);
    EXPECT_EQ(target.next(), 7);
    EXPECT_EQ(target.source_end(), 9);
    EXPECT_TRUE(target.awaits_transaction());
  }
  EXPECT_THAT(keys(), ElementsAre("stays", "plain", "later", "stays", "plain", "later"));
}

TEST_F(GatherTest, SecondFlowOfTheSameSource_IsRefused) {
  add();
  const auto again = gather_->add({"there", "bids", {}, 0}, std::make_shared<const GatherFlow>(), counters_);
  EXPECT_EQ(again.error().code, Errc::kExists);
}

TEST_F(GatherTest, AnotherFilter_GoesOnWhereTheOldOneWas) {
  Source source;
  source.append(batch_of("a B"));
  GatherSource& before = add("bids", capitals());
  settle(source, before, before.begin());
  fetch(source, before);
  gather_->remove(before.key());
  source.append(batch_of("c D"));
  catch_up(source, add());
  EXPECT_THAT(keys(), ElementsAre("B", "c", "D"));
}

// ---- what cannot be used

TEST_F(GatherTest, ValuesThatAreNoJson_GoWhereTheFlowSays) {
  Source source;
  source.append(batch_of("a ?x B"));
  FlowDefinition flow = capitals();
  flow.unparsable = Unparsable::kDrop;
  catch_up(source, add("dropped", flow));
  flow.unparsable = Unparsable::kKeep;
  catch_up(source, add("kept", flow));
  EXPECT_THAT(keys(), ElementsAre("B", "?x", "B"));
  EXPECT_EQ(counters_.unparsable.value(), 2u);
}

TEST_F(GatherTest, DeadLetters_AreWrittenBeforeTheSourceGoesOn) {
  Source source;
  source.append(batch_of("A"));
  source.append(batch_of("?x B ?y"));
  source.append(batch_of("?z"));
  source.append(batch_of("C"));
  FlowDefinition flow = capitals();
  flow.unparsable = Unparsable::kDeadLetter;
  GatherSource& target = add("bids", flow);
  settle(source, target, target.begin());
  EXPECT_EQ(target.on_answer(source.fetch(target.position(), 1 << 20, true)).kind, Kind::kDeadLetter);
  flush();
  EXPECT_THAT(keys(), ElementsAre("A"));
  EXPECT_EQ(target.next(), 1);
  EXPECT_EQ(target.begin().kind, Kind::kDeadLetter);
  EXPECT_EQ(settle(source, target, target.begin()).kind, Kind::kFetch);
  flush();
  EXPECT_THAT(keys(), ElementsAre("A", "B", "C"));
  ASSERT_EQ(letters_.size(), 2u);
  const auto batch = wire::BatchView::parse(letters_[0]);
  EXPECT_THAT(keys_of(*batch), ElementsAre("?x", "?y"));
  wire::RecordIterator records(batch->payload(), 2);
  records.next();
  const auto headers = *wire::decode_headers(*records.next());
  ASSERT_EQ(headers.size(), 4u);
  EXPECT_EQ(headers[2].key, "__connect.errors.offset");
  EXPECT_EQ(as_text(*headers[2].value), "3");
}

TEST_F(GatherTest, BatchesOverTheTopicsLimit_AreSplit) {
  storage::LogConfig config;
  config.max_message_bytes = 20'000;
  start(config);
  Source source;
  source.append(make_batch({.records = 300, .value_size = 300}));
  catch_up(source, add());
  int batches = 0, records = 0;
  for_each_batch([&](const wire::BatchView& batch) {
    if (batch.is_control()) return;
    ++batches;
    records += batch.record_count();
    EXPECT_LE(batch.size(), 20'000u);
  });
  EXPECT_GE(batches, 5);
  EXPECT_EQ(records, 300);
}

TEST_F(GatherTest, RecordOverTheTopicsLimit_StopsItsSourceOrIsADeadLetter) {
  storage::LogConfig config;
  config.max_message_bytes = 1000;
  start(config);
  Source source;
  source.append(batch_of("small"));
  source.append(batch_of("large", {}, 2000));
  source.append(batch_of("behind"));
  GatherSource& target = add();
  EXPECT_EQ(catch_up(source, target).kind, Kind::kStop);
  EXPECT_THAT(target.reason(), HasSubstr("cannot write the source's record at offset 1: it has 2"));
  EXPECT_EQ(target.state(), GatherState::kFailed);
  EXPECT_THAT(keys(), ElementsAre("small"));
  FlowDefinition flow;
  flow.unparsable = Unparsable::kDeadLetter;
  EXPECT_EQ(catch_up(source, add("other", flow)).kind, Kind::kFetch);
  EXPECT_THAT(keys(), ElementsAre("small", "small", "behind"));
  EXPECT_EQ(letters_.size(), 1u);
}

TEST_F(GatherTest, LargeRecordThatIsSmallOnceCompressed_GoesAlone) {
  storage::LogConfig config;
  config.max_message_bytes = 1000;
  start(config);
  Source source;
  source.append(batch_of("a large b", {.codec = wire::Codec::kZstd}, 2000));
  EXPECT_EQ(catch_up(source, add()).kind, Kind::kFetch);
  EXPECT_THAT(shown(), ElementsAre("bids:1", "a", "bids:2", "large", "bids:3", "b", "[bids:3]"));
}

TEST_F(GatherTest, RecordWithoutKey_IsNotForACompactedTopic) {
  storage::LogConfig config;
  config.compact_policy = true;
  start(config);
  Source source;
  source.append({.records = 300, .value_size = 100, .with_key = false});
  GatherSource& target = add();
  EXPECT_EQ(catch_up(source, target).kind, Kind::kStop);
  EXPECT_THAT(target.reason(), HasSubstr("it has no key"));
}

TEST_F(GatherTest, TopicsCodecAndTimes_AreThoseOfItsConfig) {
  storage::LogConfig config;
  config.codec = wire::Codec::kLz4;
  config.timestamp_type = wire::TimestampType::kLogAppendTime;
  start(config);
  Source source;
  source.append(make_batch({.records = 300, .value_size = 100, .codec = wire::Codec::kZstd}));
  now_ += 5000;
  catch_up(source, add());
  for_each_batch([&](const wire::BatchView& batch) {
    if (batch.is_control()) return;
    EXPECT_EQ(batch.codec_id(), static_cast<int>(wire::Codec::kLz4));
    EXPECT_EQ(batch.timestamp_type(), wire::TimestampType::kLogAppendTime);
    EXPECT_EQ(batch.max_timestamp(), now_);
  });
  EXPECT_EQ(keys().size(), 300u);
}

TEST_F(GatherTest, BadBatch_IsAskedForAgain) {
  Source source;
  source.append(batch_of("a"));
  GatherSource& target = add();
  settle(source, target, target.begin());
  auto bytes = source.content();
  bytes.back() ^= 1;
  wire::FetchResponse::PartitionData answer;
  answer.records = ByteView(bytes);
  EXPECT_EQ(target.on_answer(answer).kind, Kind::kBackOff);
  EXPECT_EQ(counters_.bad_batches.value(), 1u);
  EXPECT_EQ(target.next(), 0);
}

// ---- where it begins, and what its source has lost

TEST_F(GatherTest, BeginsWhereItIsTold_AndHoldsToThat) {
  Source source;
  source.append(batch_of("a b"));
  GatherSource& target = add("bids", from({StartAt::Kind::kLatest, 0}));
  settle(source, target, target.begin());
  flush();
  source.append(batch_of("c"));
  lead();
  catch_up(source, add("bids", from({StartAt::Kind::kLatest, 0})));
  EXPECT_THAT(keys(), ElementsAre("c"));
}

TEST_F(GatherTest, BeginsWithinABatch) {
  Source source;
  source.append(batch_of("a b c d"));
  GatherSource& target = add("bids", from({StartAt::Kind::kTime, 123}));
  settle(source, target, target.begin(), 2);
  catch_up(source, target);
  EXPECT_THAT(keys(), ElementsAre("c", "d"));
}

TEST_F(GatherTest, BeginsWithinWhatTheSourceHasFilteredOut_GoesOnBehindIt) {
  Source source;
  for (const char* word : {"a", "b", "c", "d", "e"}) source.append(batch_of(word));
  GatherSource& target = add("bids", from({StartAt::Kind::kTime, 123}));
  settle(source, target, target.begin(), 3);
  std::vector<uint8_t> gap;
  wire::write_gap(1, 4, LeaderEpoch{4}, gap);
  wire::FetchResponse::PartitionData answer;
  answer.high_watermark = answer.last_stable_offset = 5;
  answer.log_start_offset = 0;
  answer.records = gap;
  EXPECT_EQ(target.on_answer(answer).kind, Kind::kFetch);
  EXPECT_EQ(target.position().offset, 5);
}

TEST_F(GatherTest, SourceThatBeginsWithinABatch_IsReadFromThere) {
  Source source;
  source.append(batch_of("a"));
  source.append(batch_of("b c d"));
  ASSERT_TRUE(source.log().advance_start_offset(2, 4));
  catch_up(source, add());
  EXPECT_THAT(keys(), ElementsAre("c", "d"));
}

TEST_F(GatherTest, RetentionOvertookUs_StopsOrGoesOnAsTold) {
  Source source;
  source.append(batch_of("a"));
  catch_up(source, add());
  for (const char* word : {"b", "c", "d"}) source.append(batch_of(word));
  ASSERT_TRUE(source.log().advance_start_offset(3, 4));
  lead();
  GatherSource& stops = add();
  EXPECT_EQ(catch_up(source, stops).kind, Kind::kStop);
  EXPECT_EQ(stops.reason(), "the source deleted offsets 1 to 2 before they were read");
  lead();
  FlowDefinition gap;
  gap.lost = Lost::kGap;
  GatherSource& target = add("bids", gap);
  EXPECT_EQ(catch_up(source, target).kind, Kind::kBackOff);
  EXPECT_EQ(catch_up(source, target).kind, Kind::kFetch);
  EXPECT_THAT(keys(), ElementsAre("a", "d"));
  EXPECT_EQ(counters_.lost_offsets.value(), 2u);
}

// Whoever led the source before may tell so for a while.
TEST_F(GatherTest, SourceSaidToEndBelowWhatWasRead_IsBelievedOnceThatIsCertain) {
  Source source;
  source.append(batch_of("a b c"));
  FlowDefinition flow;
  flow.lost = Lost::kGap;
  GatherSource& target = add("bids", flow);
  catch_up(source, target);
  for (int i = 1; i < TruncationDetector::kAnswers; ++i) {
    ASSERT_EQ(target.on_source_offsets(0, 1, -1).kind, Kind::kBackOff);
    ASSERT_EQ(target.next(), 3);
  }
  EXPECT_EQ(target.on_source_offsets(0, 1, -1).kind, Kind::kBackOff);
  EXPECT_EQ(target.next(), 1);
  EXPECT_EQ(counters_.orphans.value(), 2u);
}

TEST_F(GatherTest, Source_IsAskedAsTheLeaderItIs) {
  GatherSource& target = add();
  target.know({.start = {}, .rewind = {}, .origins = {}, .leader = LeaderEpoch{4}});
  EXPECT_EQ(target.position().leader_epoch, LeaderEpoch{4});
}

TEST_F(GatherTest, SourceThatLostRecords_GoesOnWhereTheLogsPart) {
  Source source, elected;
  source.append(batch_of("a b"));
  source.append(batch_of("lost"));
  elected.append(batch_of("a b"));
  elected.append(batch_of("new1"), LeaderEpoch{6});
  elected.append(batch_of("new2"), LeaderEpoch{6});
  GatherSource& target = add();
  catch_up(source, target);
  EXPECT_EQ(fetch(elected, target).kind, Kind::kBackOff);
  EXPECT_EQ(counters_.orphans.value(), 1u);
  catch_up(elected, target);
  EXPECT_THAT(keys(), ElementsAre("a", "b", "lost", "new1", "new2"));
}

// What is looked at for its origins may have been written after a cut.
TEST_F(GatherTest, SourceThatLostRecordsBeforeTheBatchWasReadToItsEnd_GoesOnWhereTheLogsPart) {
  Source source, elected;
  source.append(batch_of("a"));
  source.append(batch_of("lost1 lost2 lost3"));
  elected.append(batch_of("a"));
  elected.append(batch_of("new1"), LeaderEpoch{6});
  elected.append(batch_of("new2 new3 new4"), LeaderEpoch{6});
  GatherSource& target = add();
  settle(source, target, target.begin());
  target.resume_from(3, LeaderEpoch{5}, 0, 0);
  EXPECT_EQ(fetch(source, target).kind, Kind::kFetch);
  ASSERT_EQ(target.position().offset, 0) << "it reads from before the batch";
  EXPECT_EQ(fetch(elected, target).kind, Kind::kBackOff);
  EXPECT_EQ(target.next(), 1);
  catch_up(elected, target);
  EXPECT_THAT(keys(), ElementsAre("new1", "new2", "new3", "new4"));
}

TEST_F(GatherTest, SourceThatGoesBackWithinATurn_HasTwoPositions) {
  Source source, elected;
  source.append(batch_of("a b"));
  source.append(batch_of("lost"));
  elected.append(batch_of("a b"));
  elected.append(batch_of("new"), LeaderEpoch{6});
  GatherSource& target = add();
  settle(source, target, target.begin());
  fetch(source, target);
  fetch(elected, target);
  fetch(elected, target);
  flush();
  EXPECT_THAT(shown(), ElementsAre("bids:3 bids:3", "a b lost new", "[bids:3]"));
}

TEST_F(GatherTest, TopicMadeAnew_BeginsAnew_AndTheOldOneIsRemembered) {
  Source old, anew;
  old.append(batch_of("a b"));
  anew.append(batch_of("c"));
  const SourceKey first{"there", "bids", Uuid{{1}}, 0}, second{"there", "bids", Uuid{{2}}, 0};
  catch_up(old, add(first));
  gather_->remove(first);
  catch_up(anew, add(second));
  lead();
  EXPECT_EQ(add(first).next(), 2);
  EXPECT_EQ(add(second).next(), 1);
  EXPECT_THAT(keys(), ElementsAre("a", "b", "c"));
}

// ---- loops

TEST_F(GatherTest, Rewind_ReadsOnceMoreFromThere) {
  Source source;
  for (const char* word : {"a", "b", "c"}) source.append(batch_of(word));
  catch_up(source, add());
  const auto again = [&](int64_t number, const StartAt& to, Offset at_time = -1) {
    lead();
    GatherSource& target = add();
    target.know({{}, {number, to}, {}});
    settle(source, target, target.begin(), at_time);
    catch_up(source, target);
  };
  again(5, {.kind = StartAt::Kind::kTime, .time_ms = 1}, 1);
  EXPECT_THAT(keys(), ElementsAre("a", "b", "c", "b", "c"));
  again(5, {.kind = StartAt::Kind::kTime, .time_ms = 1}, 1);
  EXPECT_THAT(keys(), ElementsAre("a", "b", "c", "b", "c")) << "each is carried out once";
  again(0, {});
  again(5, {});
  EXPECT_EQ(keys().size(), 5u) << "even where nothing was known of it for a while";
  again(6, {});
  EXPECT_THAT(keys(), ElementsAre("a", "b", "c", "b", "c", "a", "b", "c"));
}

TEST_F(GatherTest, RewindOfWhatNeverBegan_ChangesNothing) {
  Source source;
  for (const char* word : {"a", "b"}) source.append(batch_of(word));
  GatherSource& target = add();
  target.know({{.kind = StartAt::Kind::kOffset, .offset = 1}, {5, {}}, {}});
  catch_up(source, target);
  EXPECT_THAT(keys(), ElementsAre("b"));
}

TEST_F(GatherTest, DeadLetterThatFailsAgain_TellsOfTheLastFailure) {
  wire::BatchBuilder builder({});
  const std::vector<wire::Header> headers{{"own", as_bytes("1")},
                                          {"__connect.errors.topic", as_bytes("old")}};
  builder.append(kNow, as_bytes("k"), as_bytes("?"), headers);
  Source source;
  source.append(builder.build());
  FlowDefinition flow = capitals();
  flow.unparsable = Unparsable::kDeadLetter;
  catch_up(source, add("bids", flow));
  wire::RecordIterator records(wire::BatchView::parse(letters_.at(0))->payload(), 1);
  const auto told = *wire::decode_headers(*records.next());
  ASSERT_EQ(told.size(), 6u);
  EXPECT_EQ(told[0].key, "own");
  EXPECT_EQ(told[1].key, "__tributary.errors.earlier.topic");
  EXPECT_EQ(as_text(*told[1].value), "old");
  EXPECT_EQ(as_text(*told[2].value), "bids");
}

TEST_F(GatherTest, DeadLetterWithASchemaId_TellsWhatIsWrongWithIt) {
  schema::ListedCatalog catalog;
  catalog.add(1, schema::Type::kAvro,
              R"({"type":"record","name":"Bid","fields":[{"name":"price","type":"int"}]})");
  wire::BatchBuilder builder({});
  for (const std::string& value :
       {std::string("?"), std::string("\0\0\0\0\7x", 6), std::string("\0\0\0\0\1", 5)})
    builder.append(kNow, as_bytes("k"), as_bytes(value));
  Source source;
  source.append(builder.build());
  FlowDefinition flow = capitals();
  flow.unparsable = Unparsable::kDeadLetter;
  GatherSource& target = add("bids", flow);
  target.know({.start = flow.start, .rewind = {}, .origins = {}, .catalog = &catalog});
  catch_up(source, target);
  std::vector<std::string> reasons;
  wire::RecordIterator records(wire::BatchView::parse(letters_.at(0))->payload(), 3);
  while (const auto record = records.next())
    reasons.emplace_back(as_text(*wire::decode_headers(*record)->back().value));
  EXPECT_THAT(
      reasons,
      ElementsAre("the value is not valid JSON",
                  "the value refers to schema 7, which is unknown: there is no schema 7",
                  "the value refers to schema 1, which does not decode it: /price: the data ends too early"));
}

class GatherLoopTest : public GatherTest {
 protected:
  // What clients of the cluster between wrote, and what it gathered itself.
  void SetUp() override {
    GatherTest::SetUp();
    put(batch_of("own"));
    put_gathered("from-here-1 from-here-2 from-third", {{"here", 2, {}}, {"third", 1, {}}});
    put_gathered("round-about", {{"third", 1, {"here"}}});
    put(batch_of("own2"));
  }
  struct From {
    std::string cluster;
    int count;
    Texts origins;
  };
  void put(std::vector<uint8_t> batch) {
    wire::stamp_base_offset(batch, between_.log().end_offset());
    wire::stamp_leader_epoch(batch, LeaderEpoch{5});
    ASSERT_TRUE(between_.log().append_as_follower(batch));
    ASSERT_TRUE(between_.log().write_staged());
  }
  void put_gathered(std::string_view words, const std::vector<From>& from) {
    const auto data = batch_of(words);
    const auto batch = wire::BatchView::parse(data);
    PositionBatch position{batch->record_count(), batch->stored_crc(), {}};
    for (const From& one : from)
      position.sources.push_back(
          {{one.cluster, "t", {}, 0}, 0, one.count, {}, 0, {{0, one.count}}, one.origins});
    put(encode_position(position, 0, {}, 0));
    put(data);
  }
  Source between_;
};

TEST_F(GatherLoopTest, WhatCameFromHere_DoesNotComeBack) {
  for (const size_t size : {size_t{1}, size_t{1} << 20}) {
    lead();
    catch_up(between_, add("bids" + std::to_string(size)), size);
  }
  EXPECT_THAT(keys(), ElementsAre("own", "from-third", "own2", "own", "from-third", "own2"));
  EXPECT_EQ(counters_.dropped.value(), 6u);
}

TEST_F(GatherLoopTest, OwnRecordsCopiedOnceMore_AllCome) {
  catch_up(between_, add(SourceKey{"here", "bids", {}, 0}));
  EXPECT_THAT(keys(), ElementsAre("own", "from-here-1", "from-here-2", "from-third", "round-about", "own2"));
}

TEST_F(GatherLoopTest, WaysOfRecords_AreWrittenDown) {
  catch_up(between_, add());
  std::vector<Texts> ways;
  for_each_batch([&](const wire::BatchView& batch) {
    const auto position = *decode_position(batch);
    if (!position || position->is_complete()) return;
    for (const SourcePosition& source : position->sources) ways.push_back(source.origins);
  });
  EXPECT_THAT(ways, ElementsAre(IsEmpty(), ElementsAre("third"), IsEmpty()));
}

TEST_F(GatherLoopTest, SourceThatIsAMirror_AddsItsOwnWay) {
  GatherSource& target = add();
  target.know({{}, {}, {"fourth"}});
  catch_up(between_, target);
  std::vector<Texts> ways;
  for_each_batch([&](const wire::BatchView& batch) {
    const auto position = *decode_position(batch);
    if (!position || position->is_complete()) return;
    for (const SourcePosition& source : position->sources) ways.push_back(source.origins);
  });
  EXPECT_THAT(ways,
              ElementsAre(ElementsAre("fourth"), ElementsAre("third", "fourth"), ElementsAre("fourth")));
}

TEST_F(GatherLoopTest, NewLeaderBetweenPositionAndRecords_StillKnowsTheWay) {
  GatherSource& target = add();
  settle(between_, target, target.begin());
  while (target.next() < 2) fetch(between_, target, 1);
  flush();
  lead();
  EXPECT_EQ(add().next(), 1) << "the position is read again";
}

TEST_F(GatherLoopTest, WhoBeginsWithinABatch_LooksAtWhatStandsBefore) {
  GatherSource& target = add("bids", from({StartAt::Kind::kTime, 123}));
  settle(between_, target, target.begin(), 3);
  catch_up(between_, target);
  EXPECT_THAT(keys(), ElementsAre("from-third", "own2"));
}

}  // namespace
}  // namespace tributary::link
