// Writes the hourly Parquet files of one topic whose values name registered schemas:
//
//   write_registered_files FOLDER < INPUT
//
// The input is JSON: {"type": "AVRO", "schemas": [TEXT, ...], "hours": [[VALUE, ...], ...]}. The ids of the
// schemas count from 1, and the values are in hex. The offsets count from 0.
#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <iostream>

#include "tributary/archive/hourly_columns.h"
#include "tributary/base/hex.h"
#include "tributary/base/json.h"
#include "unit/archive/memory_store.h"

namespace {

using namespace tributary;

template <typename T>
T must(Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

struct NumberedSchemas final : schema::Catalog {
  Result<schema::SchemaPtr> find(const schema::SchemaName& name, std::string_view) override {
    return all.at(static_cast<size_t>(std::get<int32_t>(name)) - 1);
  }
  std::vector<schema::SchemaPtr> all;
};

void write_files(const nlohmann::json& input, const std::filesystem::path& folder) {
  NumberedSchemas catalog;
  const schema::Type type = schema::type_named(input.at("type").get<std::string>()).value();
  for (const std::string text : input.at("schemas"))
    catalog.all.push_back(must(schema::parse(type, text, {})));
  archive::test::MemoryStore store;
  archive::HourlyTarget target{store, store, ""};
  target.options.format = formats::FileFormat::kParquet;
  target.options.catalog = &catalog;
  Offset next = 0;
  TimestampMs time = 0;
  for (const nlohmann::json& values : input.at("hours")) {
    wire::BatchBuilder builder({.base_offset = next});
    for (const std::string hex : values) builder.append(time, std::nullopt, as_bytes(from_hex(hex).value()));
    const std::vector<uint8_t> batch = builder.build();
    archive::RegisteredColumns columns;
    must(columns.find(target, {"cluster", "topic", {}}, batch, target.options));
    const auto made =
        must(archive::make_hourly_files({"topic", 0, next, batch, {}}, target.options, &columns));
    std::ofstream(folder / fmt::format("{:06}.parquet", next), std::ios::binary)
        << as_text(made.files.at(0).content);
    next = made.next;
    time += 3'600'000;
  }
}

}  // namespace

int main(int count, char** arguments) try {
  if (count != 2) throw std::runtime_error("usage: write_registered_files FOLDER < INPUT");
  write_files(nlohmann::json::parse(std::cin), arguments[1]);
} catch (const std::exception& failure) {
  fmt::print(stderr, "{}\n", failure.what());
  return 1;
}
