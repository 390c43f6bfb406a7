#include "archive/hourly_settings.h"

#include <algorithm>
#include <filesystem>

#include "tributary/config/load.h"
#include "tributary/schema/columns.h"

namespace tributary::broker {

namespace {

constexpr size_t kHourlyMemory = 128 << 20;  // of the files that one thread makes at a time

struct CodecName {
  std::string_view name;
  formats::AvroCodec codec;
};
constexpr CodecName kHourlyCodecs[] = {{"uncompressed", formats::AvroCodec::kNull},
                                       {"deflate", formats::AvroCodec::kDeflate},
                                       {"snappy", formats::AvroCodec::kSnappy},
                                       {"zstandard", formats::AvroCodec::kZstandard}};

}  // namespace

Result<archive::HourlyOptions> read_hourly_options(const config::Values& values) {
  const auto setting = [&](const char* name) {
    return values.get_string(fmt::format("tributary.archive.hourly.{}", name));
  };
  archive::HourlyOptions options;
  if (setting("format") == "parquet") options.format = formats::FileFormat::kParquet;
  if (setting("layout") == "hive") options.layout = archive::HourlyLayout::kHive;
  options.codec = std::ranges::find(kHourlyCodecs, setting("codec"), &CodecName::name)->codec;
  options.memory_limit = kHourlyMemory;
  options.batch_limit =
      std::max(options.batch_limit, static_cast<size_t>(values.get_long("max.decompressed.batch.bytes")));
  const auto zone = archive::load_zone(setting("time.zone"));
  if (!zone) return fail(zone.error().code, "tributary.archive.hourly.time.zone: " + zone.error().message);
  options.zone = *zone;
  return options;
}

Result<std::optional<formats::ValueSchema>> read_value_schema(const std::string& directory,
                                                              const std::string& topic,
                                                              archive::HourlyOptions options) {
  if (directory.empty()) return std::nullopt;
  const std::string path = fmt::format("{}/{}.avsc", directory, topic);
  // Without the directory, this broker would write untyped files among the typed ones of the others. A link
  // that leads nowhere is a schema that cannot be read.
  std::error_code error;
  if (std::filesystem::is_directory(directory + "/", error)) {
    if (std::filesystem::symlink_status(path, error).type() == std::filesystem::file_type::not_found)
      return std::nullopt;
  }
  if (error)
    return fail(Errc::kIo, fmt::format("cannot look for {}: {}; check tributary.archive.hourly.schema.dir",
                                       path, error.message()));
  TRIBUTARY_ASSIGN(const std::string bytes, config::real_surroundings().read_file(path));
  const Status usable = schema::read_schema_file(bytes).and_then([&](formats::ValueSchema schema) {
    options.values = std::move(schema);
    return archive::check_schema(options);
  });
  if (!usable) return fail(usable.error().code, fmt::format("{}: {}", path, usable.error().message));
  return std::move(options.values);
}

}  // namespace tributary::broker
