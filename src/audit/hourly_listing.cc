#include "hourly_listing.h"

#include <re2/re2.h>

#include "tributary/ops/archives.h"

namespace tributary::audit {

std::optional<HourlyFile> parse_hourly_file(std::string_view path, std::string_view topic) {
  static const re2::RE2 kHidden(R"((?:^|/)[_.][^/]*/|/[_.][^/]*$|/$)");
  static const re2::RE2 kFolder(R"((?:hourly/|dt=)(\d{4})[/-](\d\d)[/-](\d\d)/(?:hr=)?(\d\d)/(.*))");
  static const re2::RE2 kName(R"((.*)\.(\d{1,9})\.(\d{1,18})\.(\d{1,18})\.[0-9a-f]{8}\.(?:avro|parquet))");
  HourlyFile file;
  int year = 0, month = 0, day = 0, hour = 0;
  std::string name, named_topic;
  if (!re2::RE2::FullMatch(path, kFolder, &year, &month, &day, &hour, &name) ||
      re2::RE2::PartialMatch(path, kHidden))
    return std::nullopt;
  file.hour = archive::Hour(year, month, day, hour);
  Offset last = 0;
  if (re2::RE2::FullMatch(name, kName, &named_topic, &file.partition, &file.offsets.from, &last) &&
      named_topic == topic) {
    file.offsets.until = last + 1;
  } else {
    file.partition = -1;
  }
  return file;
}

// The layout may have been changed.
Result<std::vector<HourlyFile>> list_hourly_files(Side& side, const std::string& folder,
                                                  const std::string& topic,
                                                  std::optional<archive::Hour> first) {
  const std::string base = folder + topic + "/";
  std::vector<HourlyFile> files;
  for (const auto layout : {archive::HourlyLayout::kHive, archive::HourlyLayout::kCamus}) {
    const std::string prefix = base + (layout == archive::HourlyLayout::kHive ? "dt=" : "hourly/");
    std::string after = first ? folder + archive::hour_folder(topic, *first, layout) : "";
    do {
      TRIBUTARY_ASSIGN(
          const auto page,
          ops::ask_archive(side.session(), {{"ask", "list"}, {"prefix", prefix}, {"after", after}}));
      for (const ops::Json& row : page.rows) {
        const std::string key = row.at(0);
        auto file = parse_hourly_file(std::string_view(key).substr(base.size()), topic);
        if (!file) continue;
        file->key = key;
        file->size = row.at(1);
        files.push_back(std::move(*file));
      }
      after = page.head.value("next", "");
    } while (!after.empty());
  }
  return files;
}

Result<FileContent> read_hourly_file(Side& side, const HourlyFile& file, Range offsets,
                                     const std::function<void(Offset, TimestampMs)>& visit) {
  const ops::Json question = {{"ask", "rows"},        {"key", file.key},
                              {"size", file.size},    {"partition", file.partition},
                              {"from", offsets.from}, {"until", offsets.until}};
  TRIBUTARY_ASSIGN(const auto answer, ops::ask_archive(side.session(), question));
  FileContent content{answer.head.value("damage", ""), {}};
  for (const ops::Json& span : answer.head.value("spans", ops::Json::array()))
    content.spans[span.at(0)] = {span.at(1).at(0),
                                 std::min(span.at(1).at(1).get<Offset>(), INT64_MAX - 1) + 1};
  uint64_t offset = 0, time = 0;
  for (const ops::Json& numbers : answer.rows) {
    for (size_t i = 1; i < numbers.size(); i += 2) {
      offset += numbers[i - 1].get<uint64_t>();
      time += numbers[i].get<uint64_t>();
      visit(static_cast<Offset>(offset), static_cast<TimestampMs>(time));
    }
  }
  return content;
}

}  // namespace tributary::audit
