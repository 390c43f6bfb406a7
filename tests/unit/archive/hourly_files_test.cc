// Which records a piece of a log gives to which hourly file.
#include "tributary/archive/hourly_files.h"

#include <gtest/gtest.h>

#include "tributary/base/random.h"
#include "tributary/base/time_text.h"
#include "tributary/schema/columns.h"
#include "tributary/wire/record_batch.h"
#include "unit/formats/avro_reader.h"
#include "unit/formats/parquet_reader.h"

namespace tributary::archive {
namespace {

using formats::AvroCodec;
using formats::FileFormat;
using formats::ValueSchema;
using formats::test::AvroContent;
using formats::test::AvroCursor;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr TimestampMs kHourMs = 3'600'000;

TimestampMs at(std::string_view time) { return *parse_timestamp(time, 0); }

struct Row {
  std::string topic;
  int64_t partition = 0;
  Offset offset = 0;
  TimestampMs timestamp = 0;
  std::optional<std::string> key, value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  bool operator==(const Row&) const = default;
};

std::vector<Row> rows_of(ByteView file) {
  const AvroContent content(file);
  AvroCursor in(content.rows);
  std::vector<Row> rows;
  while (!in.at_end()) {
    Row row{in.text(), in.number(), in.number(), in.number(), in.nullable(), in.nullable(), {}};
    while (const int64_t count = in.number()) {
      for (int64_t i = 0; i < count; ++i) {
        std::string key = in.text();
        row.headers.emplace_back(std::move(key), in.nullable());
      }
    }
    rows.push_back(std::move(row));
  }
  EXPECT_EQ(static_cast<int64_t>(rows.size()), content.count);
  return rows;
}

// The same as ParquetContent has it.
std::string json_of(const Row& row) {
  const auto text = [](const std::optional<std::string>& value) {
    return value ? "\"" + *value + "\"" : std::string("null");
  };
  std::string headers;
  for (const auto& [key, value] : row.headers)
    headers +=
        fmt::format(R"({}{{"key":{},"value":{}}})", headers.empty() ? "" : ",", text(key), text(value));
  return fmt::format(
      R"({{"topic":{},"partition":{},"offset":{},"timestamp":{},"key":{},"value":{},"headers":[{}]}})",
      text(row.topic), row.partition, row.offset, row.timestamp, text(row.key), text(row.value), headers);
}

// A log that is written batch by batch.
class Batches {
 public:
  // Appends a batch with a record at each of the times.
  void add(std::initializer_list<TimestampMs> times, wire::BatchOptions options = {}) {
    options.base_offset = next_;
    wire::BatchBuilder builder(options);
    for (const TimestampMs time : times) builder.append(time, std::nullopt, as_bytes("value"));
    add(builder.build());
  }
  void add(const std::vector<uint8_t>& batch) {
    next_ = wire::BatchView::parse(batch)->next_offset();
    bytes_.insert(bytes_.end(), batch.begin(), batch.end());
  }
  LogPiece piece(Offset first = 0) const { return {"orders", 3, first, bytes_, {}}; }
  Offset next() const { return next_; }
  std::vector<uint8_t>& bytes() { return bytes_; }

 private:
  std::vector<uint8_t> bytes_;
  Offset next_ = 0;
};

std::vector<std::string> names_of(const LogPiece& piece, const HourlyOptions& options = {}) {
  std::vector<std::string> names;
  const auto made = make_hourly_files(piece, options);
  EXPECT_TRUE(made) << made.error().message;
  if (!made) return names;
  for (const HourlyFiles::File& file : made->files) names.push_back(file.name);
  return names;
}

TEST(HourlyFiles, Names_HaveHourAndOffsets) {
  Batches log;
  log.add({at("2024-05-01T09:59:59.999Z"), at("2024-05-01T10:00:00Z")});
  log.add({at("2024-05-01T09:00:00Z")});
  EXPECT_THAT(names_of(log.piece()), ElementsAre("orders/hourly/2024/05/01/09/orders.3.0.2.00000000.avro",
                                                 "orders/hourly/2024/05/01/10/orders.3.0.2.00000000.avro"));
  HourlyOptions hive;
  hive.layout = HourlyLayout::kHive;
  EXPECT_THAT(names_of(log.piece(2), hive),
              ElementsAre("orders/dt=2024-05-01/hr=09/orders.3.2.2.00000000.avro"));
}

TEST(HourlyFiles, TimesThatAreMistakes_CountForTheFirstAndLastHour) {
  Batches log;
  log.add({kNoTimestamp, 0, at("2024-05-01T10:00:00Z") * 1000, INT64_MAX - 1});
  EXPECT_THAT(names_of(log.piece()), ElementsAre("orders/hourly/1970/01/01/00/orders.3.0.3.00000000.avro",
                                                 "orders/hourly/9999/12/30/00/orders.3.0.3.00000000.avro"));
}

TEST(HourlyFiles, Records_KeepAllTheyHave) {
  wire::BatchBuilder builder({});
  const wire::Header headers[] = {{"trace", as_bytes("1")}, {"", std::nullopt}, {"gr\xfc\xdf", as_bytes("")}};
  builder.append(1000, as_bytes("k"), as_bytes(""), headers);
  builder.append(2000, std::nullopt, std::nullopt);
  Batches log;
  log.add(builder.build());
  const auto made = make_hourly_files(log.piece(), {});
  ASSERT_TRUE(made);
  ASSERT_EQ(made->files.size(), 1);
  EXPECT_THAT(
      rows_of(made->files[0].content),
      ElementsAre(Row{"orders", 3, 0, 1000, "k", "", {{"trace", "1"}, {"", std::nullopt}, {"grüß", ""}}},
                  Row{"orders", 3, 1, 2000, std::nullopt, std::nullopt, {}}));
}

wire::BatchOptions in_transaction(int64_t producer, bool is_control) {
  wire::BatchOptions options;
  options.producer_id = ProducerId{producer};
  options.transactional = true;
  options.control = is_control;
  return options;
}

TEST(HourlyFiles, AbortedAndControlBatches_AreLeftOut) {
  Batches log;
  log.add({0}, in_transaction(1, false));  // began before this piece and is aborted
  log.add({0}, in_transaction(2, false));
  log.add({0});
  log.add({0}, in_transaction(1, true));
  log.add({0}, in_transaction(1, false));  // the next transaction, which is committed
  log.add({0}, in_transaction(2, true));
  log.add({0}, in_transaction(1, true));
  const storage::AbortedTransaction aborted[] = {{ProducerId{1}, -5, 3, 3}};
  LogPiece piece = log.piece();
  piece.aborted = aborted;
  const auto made = make_hourly_files(piece, {});
  ASSERT_TRUE(made);
  EXPECT_EQ(made->next, 7);
  std::vector<Offset> offsets;
  for (const Row& row : rows_of(made->files.at(0).content)) offsets.push_back(row.offset);
  EXPECT_THAT(offsets, ElementsAre(1, 2, 4));
}

// They come in the order in which they ended, and some twice: from two objects.
TEST(HourlyFiles, AbortedTransactionsInAnyOrder_SpareWhatWasCommitted) {
  Batches log;
  log.add({0}, in_transaction(1, false));
  log.add({0}, in_transaction(2, false));
  log.add({0}, in_transaction(2, true));
  log.add({0}, in_transaction(1, true));
  log.add({0},
          in_transaction(3, false));  // its transaction before this piece was aborted; this one is committed
  const storage::AbortedTransaction aborted[] = {{ProducerId{3}, -9, -2, -2},
                                                 {ProducerId{2}, 1, 2, 0},
                                                 {ProducerId{1}, 0, 3, 3},
                                                 {ProducerId{2}, 1, 2, 0}};
  LogPiece piece = log.piece();
  piece.aborted = aborted;
  const auto made = make_hourly_files(piece, {});
  ASSERT_TRUE(made);
  ASSERT_EQ(made->files.size(), 1);
  const std::vector<Row> rows = rows_of(made->files[0].content);
  ASSERT_EQ(rows.size(), 1);
  EXPECT_EQ(rows[0].offset, 4);
}

TEST(HourlyFiles, ValuesOfASchema_AreTyped) {
  wire::BatchBuilder builder({});
  for (const char* value : {R"({"id": 7})", "no JSON"}) builder.append(0, std::nullopt, as_bytes(value));
  builder.append(0, std::nullopt, std::nullopt);
  constexpr std::string_view kWider = R"({"note": "kept", "id": 8})";
  builder.append(0, std::nullopt, as_bytes(kWider));
  Batches log;
  log.add(builder.build());
  HourlyOptions options;
  options.values = *schema::read_schema_file(
      R"({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]})");
  const auto made = make_hourly_files(log.piece(), options);
  ASSERT_TRUE(made);
  EXPECT_EQ(made->unparsed, 1);
  const AvroContent content(made->files.at(0).content);
  EXPECT_THAT(content.metadata.at("avro.schema"),
              HasSubstr(R"({"name":"value","type":["null",{"type":"record","name":"Order")"));
  AvroCursor in(content.rows);
  const std::optional<int64_t> ids[] = {7, std::nullopt, std::nullopt, 8};
  const std::optional<std::string> unparsed[] = {std::nullopt, "no JSON", std::nullopt, std::nullopt};
  for (int i = 0; i < 4; ++i) {
    EXPECT_EQ(in.text(), "orders");
    for (const int64_t expected : {3, i, 0, 0})
      EXPECT_EQ(in.number(), expected);  // up to the key, which is null
    EXPECT_EQ(in.number() == 0 ? std::nullopt : std::optional(in.number()), ids[i]);
    EXPECT_EQ(in.number(), 0) << "no headers";
    EXPECT_EQ(in.nullable(), unparsed[i]);
    EXPECT_EQ(in.nullable(), i == 3 ? std::optional<std::string>(kWider) : std::nullopt) << "the original";
  }
}

// Each hour has all columns, which take memory even with few records.
TEST(HourlyFiles, ManyHoursInParquet_StayWithinTheLimit) {
  std::string type = R"({"type": "record", "name": "R", "fields": [)";
  for (int i = 0; i < 100; ++i)
    type += fmt::format(R"({}{{"name": "f{}", "type": ["null", "int"]}})", i > 0 ? "," : "", i);
  HourlyOptions options;
  options.format = FileFormat::kParquet;
  options.values = *schema::read_schema_file(type + "]}");
  options.memory_limit = 1 << 20;
  wire::BatchBuilder builder({});
  for (int i = 0; i < 1000; ++i) builder.append(TimestampMs{i} * 3'600'000, std::nullopt, as_bytes("{}"));
  const std::vector<uint8_t> log = builder.build();
  const auto made = make_hourly_files({"t", 1, 0, log, {}}, options);
  ASSERT_TRUE(made);
  EXPECT_GT(made->files.size(), 5);
  EXPECT_LT(made->files.size(), 50);
  EXPECT_EQ(made->next, made->files.size());
}

TEST(HourlyFiles, Damage_IsNamedWithItsOffset) {
  Batches log;
  log.add({0, 0});
  const size_t good = log.bytes().size();
  log.add({0, 0});
  log.bytes().back() ^= 1;
  const auto flipped = make_hourly_files(log.piece(), {});
  ASSERT_FALSE(flipped);
  EXPECT_EQ(flipped.error().code, Errc::kCorruption);
  EXPECT_EQ(flipped.error().message,
            "the batch at offset 2 of orders-3 cannot be read: its checksum is wrong");
  log.bytes().resize(good + 70);
  EXPECT_FALSE(make_hourly_files(log.piece(), {}));
}

TEST(HourlyFiles, BatchThatInflatesTooMuch_IsRefused) {
  wire::BatchBuilder builder({.codec = wire::Codec::kZstd});
  builder.append(0, std::nullopt, std::vector<uint8_t>(1 << 20));
  Batches log;
  log.add(builder.build());
  HourlyOptions options;
  options.batch_limit = 1 << 19;
  const auto made = make_hourly_files(log.piece(), options);
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().code, Errc::kTooLarge);
}

// Random records in random batches, in pieces that the limit cuts anywhere.
class RandomHourlyFiles : public testing::TestWithParam<uint64_t> {
 protected:
  void SetUp() override {
    for (int i = 0; i < 100; ++i) add_batch();
    options_.codec = static_cast<AvroCodec>(random_.below(4));
    options_.memory_limit = random_.one_in(2) ? 1 << 20 : 10'000 + random_.below(20'000);
  }
  std::string text() {
    return std::string(random_.below(random_.one_in(50) ? 1000 : 50), static_cast<char>(random_.next()));
  }
  std::optional<std::string> nullable() { return random_.one_in(5) ? std::nullopt : std::optional(text()); }
  static std::optional<ByteView> view(const std::optional<std::string>& text) {
    return text ? std::optional(as_bytes(*text)) : std::nullopt;
  }
  void add_batch() {
    wire::BatchOptions options;
    options.base_offset = log_.next() + static_cast<Offset>(random_.below(3));
    options.codec = static_cast<wire::Codec>(random_.below(5));
    wire::BatchBuilder builder(options);
    Offset offset = options.base_offset;
    for (uint64_t i = 0; i <= random_.below(20); ++i, offset += 1 + static_cast<Offset>(random_.below(2))) {
      Row row{"orders",   3,          offset, static_cast<TimestampMs>(random_.below(5 * kHourMs)),
              nullable(), nullable(), {}};
      std::vector<wire::Header> headers;
      for (uint64_t h = random_.below(3); h > 0; --h)
        row.headers.emplace_back("h" + std::to_string(h), nullable());
      for (const auto& [key, value] : row.headers) headers.push_back({key, view(value)});
      builder.append(row.timestamp, view(row.key), view(row.value), headers, offset);
      expected_.push_back(std::move(row));
    }
    log_.add(builder.build());
  }

  Random random_{GetParam()};
  Batches log_;
  HourlyOptions options_;
  std::vector<Row> expected_;
};

TEST_P(RandomHourlyFiles, EachRecord_IsInOneFileOfItsHour) {
  std::vector<Row> found;
  std::set<std::string> names;
  for (LogPiece piece = log_.piece(); piece.first < log_.next();) {
    const auto made = make_hourly_files(piece, options_);
    ASSERT_TRUE(made) << made.error().message;
    const auto again = make_hourly_files(piece, options_);
    ASSERT_GT(made->next, piece.first);
    for (size_t i = 0; i < made->files.size(); ++i) {
      const auto& [name, content, hour] = made->files[i];
      EXPECT_TRUE(names.insert(name).second) << name;
      EXPECT_EQ(name, again->files.at(i).name);
      EXPECT_EQ(content, again->files.at(i).content);
      for (Row& row : rows_of(content)) {
        EXPECT_THAT(name, HasSubstr(fmt::format("/1970/01/01/{:02}/", row.timestamp / kHourMs)));
        found.push_back(std::move(row));
      }
    }
    piece.first = made->next;
  }
  std::ranges::sort(found, {}, &Row::offset);
  EXPECT_TRUE(found == expected_);
}

TEST_P(RandomHourlyFiles, Parquet_HasTheSameRows) {
  options_.format = FileFormat::kParquet;
  std::set<std::string> found, expected;
  for (const Row& row : expected_) expected.insert(json_of(row));
  for (LogPiece piece = log_.piece(); piece.first < log_.next();) {
    const auto made = make_hourly_files(piece, options_);
    ASSERT_TRUE(made) << made.error().message;
    ASSERT_GT(made->next, piece.first);
    for (const auto& [name, content, hour] : made->files) {
      EXPECT_TRUE(name.ends_with(".parquet"));
      const formats::test::ParquetContent parquet(content);
      for (const std::string& row : parquet.rows) EXPECT_TRUE(found.insert(row).second) << row;
    }
    piece.first = made->next;
  }
  EXPECT_TRUE(found == expected);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomHourlyFiles, testing::Range<uint64_t>(0, 50));

}  // namespace
}  // namespace tributary::archive
