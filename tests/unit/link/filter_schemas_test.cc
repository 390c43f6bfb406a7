#include "tributary/link/filter_batches.h"
#include "unit/schema/listed_catalog.h"

namespace tributary::link {
namespace {

class FilterWithSchemas : public testing::Test {
 protected:
  FilterWithSchemas() {
    catalog_.add(1, schema::Type::kAvro, R"({"type":"record","name":"Bid","fields":[
        {"name":"event","type":{"type":"enum","name":"Event","symbols":["bid","win"]}},
        {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"tags","type":["null",{"type":"map","values":"float"}]}]})");
    catalog_.add(2, schema::Type::kAvro, R"("long")");
  }

  static std::vector<uint8_t> batch_of(const std::vector<std::string>& values, const std::string& key = "k",
                                       const std::vector<wire::Header>& headers = {}) {
    wire::BatchBuilder builder({});
    for (const std::string& value : values) builder.append(0, as_bytes(key), as_bytes(value), headers);
    return builder.build();
  }
  Verdict verdict(std::string_view filter, const std::vector<uint8_t>& batch) {
    wire::RecordIterator records(wire::BatchView::parse(batch)->payload(), 1);
    const auto record = records.next();
    return Filter::compile(filter)->evaluate({.record = &*record, .schemas = {&catalog_, "bids"}}, scratch_);
  }
  std::string win() { return catalog_.value(1, R"({"event":"win","price":4.91,"tags":{"a/b":0.1}})"); }

  schema::ListedCatalog catalog_;
  Filter::Scratch scratch_;
};

TEST_F(FilterWithSchemas, ReadsFieldsOfAvro) {
  for (const char* filter :
       {R"(json("/event") == "win" and json("/price") > 4.9)", R"(json("/price") == 4.91)",
        R"(json("/tags/a~1b") == 0.1)", R"(json("") exists and not json("/tags/a~b") exists)"})
    EXPECT_EQ(verdict(filter, batch_of({win()})), Verdict::kKeep) << filter;
  EXPECT_EQ(verdict(R"(json("/event") == "bid" or json("/no") exists)", batch_of({win()})), Verdict::kDrop);
  EXPECT_EQ(verdict(R"(json("/event") == "win")", batch_of({R"({"event":"win"})"})), Verdict::kKeep);
  EXPECT_EQ(catalog_.asked, std::vector<std::string>{"bids-value"});
}

TEST_F(FilterWithSchemas, ReadsFieldsOfProtobufAndJsonSchema) {
  catalog_.add(3, schema::Type::kProtobuf,
               R"(syntax = "proto3"; message Bid { string event = 1; int64 n = 2; })");
  catalog_.add(4, schema::Type::kJson, R"({"type":"object"})");
  for (const int32_t id : {3, 4}) {
    const auto batch = batch_of({catalog_.value(id, R"({"event":"win","n":7})")});
    EXPECT_EQ(verdict(R"(json("/event") == "win" and contains("event") and json("/n") > 6)", batch),
              Verdict::kKeep);
    EXPECT_EQ(verdict(R"(json("/event") == "bid")", batch), Verdict::kDrop);
  }
}

TEST_F(FilterWithSchemas, TakesTheIdFromAHeader) {
  const std::string id = win().substr(0, 5);
  EXPECT_EQ(verdict(R"(json("/event") == "win")",
                    batch_of({win().substr(5)}, "k", {{"__value_schema_id", as_bytes(id)}})),
            Verdict::kKeep);
}

TEST_F(FilterWithSchemas, AnUnknownIdOrBadDataIsUnparsable) {
  std::string unknown = win();
  unknown[4] = 9;
  for (const std::string& value : {unknown, win().substr(0, win().size() - 1)}) {
    EXPECT_EQ(verdict(R"(json("/event") == "win")", batch_of({value})), Verdict::kUnparsable);
    EXPECT_EQ(verdict(R"(contains("win"))", batch_of({value})), Verdict::kUnparsable);
  }
}

TEST_F(FilterWithSchemas, ContainsLooksInTheDecodedKeyAndValue) {
  const auto batch = batch_of({win()}, catalog_.value(2, "4711"));
  EXPECT_EQ(verdict(R"(contains("WIN") and contains("4.91") and contains("4711"))", batch), Verdict::kKeep);
  EXPECT_EQ(verdict(R"(contains("4712"))", batch), Verdict::kDrop);
}

TEST_F(FilterWithSchemas, NoRecordIsDroppedWhileTheCatalogCannotTell) {
  const auto batch = batch_of({win(), catalog_.value(1, R"({"event":"bid","price":1})")});
  const Filter filter = Filter::compile(R"(json("/event") == "win")").value();
  const RecordSelector::Selection selection{.filter = &filter, .schemas = {&catalog_, "bids"}};
  RecordSelector selector;
  catalog_.outage = "the registry is loading";
  EXPECT_EQ(verdict(R"(not contains("win"))", batch), Verdict::kUndecided);
  const Status status = selector.select(*wire::BatchView::parse(batch), selection);
  EXPECT_EQ(status.error().code, Errc::kBusy);
  EXPECT_THAT(status.error().message, testing::HasSubstr(catalog_.outage));
  std::vector<uint8_t> out;
  filter_batches(batch, filter, 0, 0, selector, out, selection.schemas);
  EXPECT_EQ(out, batch);
  catalog_.outage.clear();
  ASSERT_TRUE(selector.select(*wire::BatchView::parse(batch), selection));
  EXPECT_EQ(selector.kept().size(), 1);
}

TEST_F(FilterWithSchemas, ASourceWithoutARegistryPassesOnWhatItCannotDecode) {
  const auto batch = batch_of({"{}"}, catalog_.value(2, "4711"));
  RecordSelector selector;
  std::vector<uint8_t> out;
  filter_batches(batch, Filter::compile(R"(key == "4711")").value(), 0, 0, selector, out);
  EXPECT_EQ(out, batch);
}

TEST_F(FilterWithSchemas, ALargeBinaryIntegerIsNoUnknownSchema) {
  const auto batch = batch_of({std::string("\0\0\0\0\x40\0\0\0", 8)});
  EXPECT_EQ(verdict(R"(value == "1073741824")", batch), Verdict::kKeep);
  EXPECT_EQ(verdict(R"(value == "7")", batch), Verdict::kDrop);
}

TEST_F(FilterWithSchemas, ComparesKeysAsTheirSchemaDecodesThem) {
  catalog_.add(3, schema::Type::kAvro, R"("string")");
  const auto batch = batch_of({win()}, catalog_.value(3, R"("eu-1")"));
  for (const char* filter :
       {R"(key == "eu-1")", R"(key starts_with "eu-")", R"(key =~ "^eu-\d$")", R"(value contains "WIN")"})
    EXPECT_EQ(verdict(filter, batch), Verdict::kKeep) << filter;
  for (const char* filter : {R"(key != "eu-1")", R"(value =~ "event")"})
    EXPECT_EQ(verdict(filter, batch), Verdict::kDrop) << filter;
}

TEST_F(FilterWithSchemas, TheSourcePassesOnAKeyWhoseSchemaItHasNotReadYet) {
  const auto kept_bytes = [&](const std::string& key) {
    RecordSelector selector;
    std::vector<uint8_t> out;
    return filter_batches(batch_of({win()}, key), Filter::compile(R"(key == "eu-1")").value(), 0, 1 << 20,
                          selector, out, {&catalog_, "bids"});
  };
  EXPECT_GT(kept_bytes(std::string("\0\0\0\0\x09\x08", 6) + "eu-1"), 0);
  EXPECT_EQ(kept_bytes(std::string("\0\0\0\0\0\0\0\7", 8)), 0);
}

TEST_F(FilterWithSchemas, ATombstoneIsKeptWhileTheSchemaOfItsKeyIsMissing) {
  catalog_.add(3, schema::Type::kAvro, R"("string")");
  const std::string key = catalog_.value(3, R"("us-1")");
  wire::RecordView tombstone;
  tombstone.key = as_bytes(key);
  const Filter filter = Filter::compile(R"(key == "eu-1")").value();
  catalog_.outage = "_schemas has no leader";
  EXPECT_TRUE(filter.may_concern({.record = &tombstone, .schemas = {&catalog_, "bids"}}, scratch_));
  catalog_.outage.clear();
  EXPECT_FALSE(filter.may_concern({.record = &tombstone, .schemas = {&catalog_, "bids"}}, scratch_));
}

TEST_F(FilterWithSchemas, LongDecimalsOfAvroAreExact) {
  catalog_.add(3, schema::Type::kAvro,
               R"({"type":"bytes","logicalType":"decimal","precision":30,"scale":2})");
  const auto batch = batch_of({catalog_.value(3, "99999999999999.99")});
  EXPECT_EQ(verdict(R"(json("") == 99999999999999.99 and json("") > 99999999999999.98)", batch),
            Verdict::kKeep);
}

}  // namespace
}  // namespace tributary::link
