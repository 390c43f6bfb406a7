#include "tributary/formats/row_places.h"

#include <gtest/gtest.h>

#include "tributary/formats/row_format.h"
#include "tributary/formats/row_writer.h"
#include "tributary/schema/columns.h"

namespace tributary::formats {
namespace {

constexpr size_t kPlacesLimit = 16 << 20;
constexpr std::string_view kEveryType = R"({"type":"record","name":"V","fields":[
  {"name":"offset","type":"long"},{"name":"b","type":"boolean"},{"name":"f","type":"float"},
  {"name":"d","type":"double"},{"name":"e","type":{"type":"enum","name":"E","symbols":["A","B"]}},
  {"name":"x","type":{"type":"fixed","name":"X","size":2}},{"name":"u","type":["null","int","string"]},
  {"name":"m","type":{"type":"map","values":{"type":"array","items":["string","null"]}}}]})";
constexpr std::array<std::string_view, 3> kSomeValues = {
    R"({"offset":-5,"b":true,"f":1.5,"d":2.5,"e":"B","x":"ab","u":"text","m":{"k":["a",null],"l":[]}})",
    R"({"offset":7,"b":false,"f":0,"d":0,"e":"A","x":"cd","u":null,"m":{}})", "no JSON"};

struct PlacedFile {
  std::vector<uint8_t> bytes;
  std::vector<RowPlace> places;
};

// The seed also chooses the format, the codec and the schema. Few timestamps give a dictionary, many none.
PlacedFile placed_file(uint64_t seed, uint64_t most_rows) {
  std::mt19937_64 random(seed);
  const auto schema =
      seed / 8 % 2 == 0 ? std::nullopt : std::optional(schema::read_schema_file(kEveryType).value());
  const ValueSchema* values = schema ? &*schema : nullptr;
  const auto format =
      RowFormat::make(static_cast<FileFormat>(seed % 2), static_cast<AvroCodec>(seed / 2 % 4), values)
          .value();
  const auto file = format->open("t");
  const auto partition = static_cast<int32_t>(random() % 1000);
  const uint64_t times = uint64_t{1} << (random() % 16);
  RowWriter writer("t", partition, values);
  PlacedFile made;
  auto offset = static_cast<Offset>(random() >> 4);
  for (uint64_t rows = 1 + random() % most_rows; rows > 0; --rows) {
    const RowPlace& place =
        made.places.emplace_back(RowPlace{partition, offset += 1 + static_cast<Offset>(random() % 3),
                                          static_cast<TimestampMs>(random() % times) - 1});
    wire::BatchBuilder builder({.base_offset = place.offset});
    const std::vector<wire::Header> headers(random() % 3, {"name", as_bytes("value")});
    builder.append(place.timestamp, std::nullopt, as_bytes(kSomeValues[random() % kSomeValues.size()]),
                   headers);
    const std::vector<uint8_t> bytes = builder.build();
    const wire::BatchView batch = wire::BatchView::parse(bytes).value();
    std::vector<uint8_t> row;
    writer.write(batch, wire::RecordIterator(batch.payload(), 1).next().value(), row);
    file->add_row(row);
  }
  made.bytes = std::move(*file).finish();
  return made;
}

Result<std::vector<RowPlace>> places_in(ByteView file, size_t limit = kPlacesLimit) {
  std::vector<RowPlace> places;
  TRIBUTARY_TRY(read_row_places(file, limit, schema::read_file_head,
                                [&](const RowPlace& place) { places.push_back(place); }));
  return places;
}

TEST(RowPlaces, AnyWrittenFile_LosesExactlyTheErasedRows) {
  for (uint64_t seed = 0; seed < 64; ++seed) {
    SCOPED_TRACE(seed);
    PlacedFile file = placed_file(seed, seed < 16 ? 10'000 : 50);
    const auto is_erased = [&](const RowPlace& row) {
      return row.offset % static_cast<Offset>(1 + seed % 5) == 0;
    };
    const auto rest = without_rows(file.bytes, "t", kPlacesLimit, schema::read_file_head, is_erased);
    ASSERT_TRUE(rest) << rest.error().message;
    ASSERT_EQ(rest->has_value(), std::erase_if(file.places, is_erased) > 0);
    if (*rest) ASSERT_TRUE(places_in(**rest) == file.places);
  }
}

TEST(RowPlaces, OfAnyWrittenFile_AreThoseOfItsRecords) {
  for (uint64_t seed = 0; seed < 96; ++seed) {
    const PlacedFile file = placed_file(seed, seed < 48 ? 30'000 : 50);
    const auto places = places_in(file.bytes);
    ASSERT_TRUE(places) << "seed " << seed << ": " << places.error().message;
    ASSERT_TRUE(*places == file.places) << "seed " << seed;
  }
}

TEST(RowPlaces, OfAFileThatIsCutOff_AreNeverAll) {
  for (uint64_t seed = 0; seed < 16; ++seed) {
    const PlacedFile file = placed_file(seed, 20);
    for (size_t size = 0; size < file.bytes.size(); ++size) {
      const auto places = places_in(ByteView(file.bytes).first(size));
      ASSERT_TRUE(!places || places->empty()) << "seed " << seed << ", size " << size;
    }
  }
}

TEST(RowPlaces, OfAFileWithChangedBytes_AreAnErrorOrNoMoreThanItHad) {
  for (uint64_t seed = 0; seed < 64; ++seed) {
    const PlacedFile file = placed_file(seed, 100);
    std::mt19937_64 random(seed);
    for (int round = 0; round < 100; ++round) {
      std::vector<uint8_t> bytes = file.bytes;
      bytes[random() % bytes.size()] = static_cast<uint8_t>(random());
      const auto places = places_in(bytes);
      ASSERT_TRUE(!places || places->size() <= file.places.size()) << "seed " << seed << ", round " << round;
    }
  }
}

TEST(RowPlaces, OfAnotherProgramsParquet_AreNotGuessed) {
  PlacedFile file = placed_file(static_cast<uint64_t>(FileFormat::kParquet), 20);
  file.bytes.at(as_text(file.bytes).rfind("tributary version")) = 'x';
  EXPECT_EQ(places_in(file.bytes).error().code, Errc::kUnsupported);
}

TEST(RowPlaces, ThatNeedTooMuchMemory_AreRefused) {
  constexpr uint64_t kSnappySeed = 2 * static_cast<uint64_t>(AvroCodec::kSnappy);
  for (const uint64_t seed : {kSnappySeed, kSnappySeed + 1})
    EXPECT_EQ(places_in(placed_file(seed, 30'000).bytes, 100).error().code, Errc::kTooLarge);
}

}  // namespace
}  // namespace tributary::formats
