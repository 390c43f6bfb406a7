#include "segment/compacted_segments.h"

#include <fmt/format.h>

#include "fs/checkpoint_text.h"
#include "fs/segment_name.h"
#include "tributary/base/parse_number.h"

namespace tributary::storage {

namespace {

std::optional<CompactedSegment> parse_compacted_segment(std::string_view line) {
  const auto words = split_words(line, 4);
  if (words.empty()) return std::nullopt;
  const auto base = parse_number<Offset>(words[0]);
  const auto end = parse_number<Offset>(words[1]);
  const auto next = parse_number<Offset>(words[2]);
  const auto file_id = parse_number<uint64_t>(words[3]);
  if (!base || !end || !next || !file_id || *base < 0 || *end < *base || *next < *end) return std::nullopt;
  return CompactedSegment{*base, *end, *next, *file_id};
}

}  // namespace

Result<CompactedSegments> read_compacted_segments(FileSystem& fs, const std::string& directory) {
  const auto text = read_file(fs, join_path(directory, kCompactedSegmentsFile));
  if (!text && text.error().code == Errc::kNotFound) return CompactedSegments{};
  if (!text) return tl::unexpected<Error>(text.error());
  const auto lines = parse_checkpoint(*text);
  CompactedSegments segments;
  if (!lines) return segments;
  for (const std::string_view line : *lines) {
    const auto segment = parse_compacted_segment(line);
    if (!segment) return CompactedSegments{};
    segments.push_back(*segment);
  }
  return segments;
}

Status write_compacted_segments(FileSystem& fs, const std::string& directory,
                                const CompactedSegments& segments) {
  std::string text = checkpoint_head(segments.size());
  for (const CompactedSegment& one : segments)
    fmt::format_to(std::back_inserter(text), "{} {} {} {}\n", one.base, one.end, one.next, one.file_id);
  return write_file_atomically(fs, join_path(directory, kCompactedSegmentsFile), text);
}

}  // namespace tributary::storage
