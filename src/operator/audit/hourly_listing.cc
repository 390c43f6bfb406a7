#include "hourly_listing.h"

#include <re2/re2.h>

#include <ranges>

#include "tributary/ops/archives.h"

namespace tributary::audit {
namespace {

Result<reports::Page> list_page(Side& side, const std::string& prefix, const std::string& after) {
  return side.ask_store(
      [&] { return ops::ask_archive(side.session(), reports::kListObjects, {prefix, after}); });
}

}  // namespace

std::optional<HourlyFile> parse_hourly_file(std::string_view path, std::string_view topic) {
  static const re2::RE2 kHidden(R"((?:^|/)[_.][^/]*/|/[_.][^/]*$|/$)");
  static const re2::RE2 kFolder(R"((?:hourly/|dt=)(\d{4})[/-](\d\d)[/-](\d\d)/(?:hr=)?(\d\d)/(.*))");
  static const re2::RE2 kName(R"((.*)\.(\d{1,9})\.(\d{1,18})\.(\d{1,18})\.([0-9a-f]{8})\.(?:avro|parquet))");
  HourlyFile file;
  int year = 0, month = 0, day = 0, hour = 0;
  std::string name, named_topic;
  const re2::StringPiece whole(path.data(), path.size());
  if (!re2::RE2::FullMatch(whole, kFolder, &year, &month, &day, &hour, &name) ||
      re2::RE2::PartialMatch(whole, kHidden))
    return std::nullopt;
  file.hour = archive::Hour(year, month, day, hour);
  Offset last = 0;
  uint32_t tag = 0;
  if (re2::RE2::FullMatch(name, kName, &named_topic, &file.partition, &file.offsets.from, &last,
                          re2::RE2::Hex(&tag)) &&
      named_topic == topic) {
    file.offsets.until = last + 1;
    file.tag = tag;
  } else {
    file.partition = -1;
  }
  return file;
}

// A tag is the beginning of the topic's id, plus all offsets that had files and were cut. So after a cut it
// rises by the overlap of the files, and by the offsets around it that have no file. Tags of other topics are
// far away; the files of this topic's first log would have had the tag of its id.
void find_cuts(std::span<HourlyFile> files, const Uuid& topic_id) {
  constexpr Offset kMostWithoutFile = 1 << 24;
  struct FiledLog {
    Offset from = INT64_MAX, until = 0, cut_at = INT64_MAX;
  };
  std::map<uint32_t, FiledLog> logs;
  for (const HourlyFile& file : files) {
    if (!file.tag) continue;
    FiledLog& log = logs[*file.tag];
    log.from = std::min(log.from, file.offsets.from);
    log.until = std::max(log.until, file.offsets.until);
  }
  const auto own = load_be<uint32_t>(topic_id.bytes.data());
  for (auto& [tag, log] : std::views::reverse(logs)) {
    for (const auto& [later_tag, later] : logs) {
      const Offset most = std::max<Offset>(log.until - later.from, 0) + kMostWithoutFile;
      const auto is_cut = [most](uint32_t rise) { return rise > 0 && rise <= most; };
      if (is_cut(later_tag - tag) || (is_cut(later_tag - own) && !is_cut(tag - own)))
        log.cut_at = std::min({log.cut_at, later.from, later.cut_at});
    }
  }
  for (HourlyFile& file : files) {
    if (file.tag) file.cut_at = logs.at(*file.tag).cut_at;
  }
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
      TRIBUTARY_ASSIGN(const auto page, list_page(side, prefix, after));
      for (const auto& [key, size] : page.items) {
        auto file = parse_hourly_file(std::string_view(key).substr(base.size()), topic);
        if (!file) continue;
        file->key = key;
        file->size = size;
        files.push_back(std::move(*file));
      }
      after = page.next;
    } while (!after.empty());
  }
  return files;
}

// The listing begins with the last group.
Result<std::vector<archive::FilesNote>> list_file_notes(Side& side, const std::string& folder, Offset from) {
  std::vector<archive::FilesNote> notes;
  std::string after;
  do {
    TRIBUTARY_ASSIGN(const auto page, list_page(side, folder, after));
    const size_t before = notes.size();
    for (const auto& [key, size] : page.items) {
      auto note = archive::FilesNote::parse(key);
      if (note && note->until <= from) return notes;
      if (note) notes.push_back(std::move(*note));
    }
    after = notes.size() > before ? page.next : "";  // the others are those of earlier versions
  } while (!after.empty());
  return notes;
}

Result<FileContent> read_hourly_file(Side& side, const HourlyFile& file, Range offsets,
                                     const std::function<void(Offset, TimestampMs)>& visit) {
  const reports::SomeRows asked{file.key, file.size, file.partition, offsets.from, offsets.until};
  TRIBUTARY_ASSIGN(const auto rows, side.ask_store([&] {
    return ops::ask_archive(side.session(), reports::kFileRows, asked);
  }));
  FileContent content{rows.damage, {}};
  for (const auto& [partition, span] : rows.spans)
    content.spans[partition] = {span.from, std::min(span.until, INT64_MAX - 1) + 1};
  uint64_t offset = 0, time = 0;
  for (const auto& numbers : rows.items) {
    for (size_t i = 1; i < numbers.size(); i += 2) {
      offset += static_cast<uint64_t>(numbers[i - 1]);
      time += static_cast<uint64_t>(numbers[i]);
      visit(static_cast<Offset>(offset), static_cast<TimestampMs>(time));
    }
  }
  return content;
}

}  // namespace tributary::audit
