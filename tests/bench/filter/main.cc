// filter_cost: nanoseconds of CPU that a filter takes for a bid, as JSON of about 250 bytes and as Avro with
// a schema's id. The two take turns, and the fastest of 200 rounds counts. Prints JSON, a line for each
// filter.
#include <fmt/format.h>

#include <ctime>

#include "tributary/base/assert.h"
#include "tributary/base/random.h"
#include "tributary/link/record_selector.h"
#include "tributary/schema/catalog.h"

namespace tributary {
namespace {

constexpr int kRecords = 1000, kRounds = 200;
constexpr std::string_view kBid = R"({"type":"record","name":"Bid","fields":[{"name":"id","type":"string"},
  {"name":"event","type":"string"},{"name":"ts","type":"long"},{"name":"price","type":"double"},
  {"name":"device","type":{"type":"record","name":"Device","fields":[{"name":"os","type":"string"},
    {"name":"geo","type":["null",{"type":"record","name":"Geo","fields":[{"name":"country","type":"string"},
      {"name":"lat","type":"float"},{"name":"lon","type":"float"}]}]}]}},
  {"name":"page","type":["null","string"]},{"name":"user","type":["null","string"]},
  {"name":"sizes","type":{"type":"array","items":"int"}},{"name":"latency_ms","type":"int"}]})";
constexpr std::pair<std::string_view, std::string_view> kFilters[] = {
    {"one field", R"(json("/event") == "win")"},
    {"the last field", R"(json("/latency_ms") < 9)"},
    {"three fields",
     R"(json("/device/geo/country") == "US" and json("/price") > 4.9 or json("/event") == "win")"},
    {"a float", R"(json("/device/geo/lat") > 45)"},
};

struct OneSchema final : schema::Catalog {
  Result<schema::SchemaPtr> find(const schema::SchemaName&, std::string_view) override { return bid; }
  schema::SchemaPtr bid = schema::parse(schema::Type::kAvro, kBid, {}).value();
};

std::string json_bid(Random& random) {
  const auto fraction = [&](uint64_t most) { return static_cast<double>(random.below(most * 10'000)) / 1e4; };
  return fmt::format(
      R"({{"id":"{:016x}{:016x}","event":"{}","ts":1700000000000,"price":{:.4f},"device":{{"os":"android","geo":)"
      R"({{"country":"{}","lat":{:.4f},"lon":{:.4f}}}}},"page":"/a/{}","user":"{:016x}","sizes":[300,250],)"
      R"("latency_ms":{}}})",
      random.next(), random.next(), random.one_in(10) ? "win" : "bid", fraction(7),
      random.one_in(3) ? "US" : "DE", fraction(90), fraction(180), random.below(100'000), random.next(),
      random.below(90));
}

double cpu_nanoseconds() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e9 + static_cast<double>(now.tv_nsec);
}

// One batch, and the least time that it has taken.
struct Side {
  const std::vector<uint8_t>& batch;
  link::RecordSelector::Selection selection;
  link::RecordSelector selector = {};
  double least = 1e18;

  void run() {
    const double begin = cpu_nanoseconds();
    TRIBUTARY_ASSERT(selector.select(*wire::BatchView::parse(batch), selection));
    least = std::min(least, (cpu_nanoseconds() - begin) / kRecords);
  }
};

void compare() {
  OneSchema catalog;
  Random random(1);
  wire::BatchBuilder json_builder({}), avro_builder({});
  for (int i = 0; i < kRecords; ++i) {
    const std::string json = json_bid(random);
    std::vector<uint8_t> avro;
    schema::append_id(1, avro);
    TRIBUTARY_ASSERT(catalog.bid->from_json(json, "", avro));
    json_builder.append(0, as_bytes("key"), as_bytes(json));
    avro_builder.append(0, as_bytes("key"), ByteView(avro));
  }
  const std::vector<uint8_t> json_batch = json_builder.build(), avro_batch = avro_builder.build();
  for (const auto& [name, text] : kFilters) {
    const link::Filter filter = link::Filter::compile(text).value();
    Side json{json_batch, {.filter = &filter}},
        avro{avro_batch, {.filter = &filter, .schemas = {&catalog, "bids"}}};
    for (int round = 0; round < kRounds; ++round) {
      json.run();
      avro.run();
    }
    TRIBUTARY_ASSERT(avro.selector.unparsable().count == 0 &&
                     avro.selector.kept().size() == json.selector.kept().size());
    fmt::print("{{\"filter\":\"{}\",\"json_ns\":{:.0f},\"avro_ns\":{:.0f}}}\n", name, json.least, avro.least);
  }
}

}  // namespace
}  // namespace tributary

int main() { tributary::compare(); }
