#include "tributary/wire/archive_notes.h"

#include <fmt/format.h>

#include "tributary/wire/own_tags.h"
#include "tributary/wire/reader.h"

namespace tributary::wire {

std::string to_string(const ArchiveNotes::Gap& gap) {
  return fmt::format("offsets {} to {}", gap.from, gap.until - 1);
}

std::vector<uint8_t> encode_archive_notes(const ArchiveNotes& notes) {
  std::vector<uint8_t> bytes;
  const auto add = [&bytes]<typename Number>(Number number) {
    bytes.resize(bytes.size() + sizeof number);
    store_be(&bytes[bytes.size() - sizeof number], number);
  };
  add(static_cast<int32_t>(notes.gaps.size()));
  for (const ArchiveNotes::Gap& gap : notes.gaps) {
    add(gap.from);
    add(gap.until);
  }
  add(notes.continues_at);
  add(notes.restored_records);
  add(static_cast<int32_t>(notes.fault.size()));
  bytes.insert(bytes.end(), notes.fault.begin(), notes.fault.end());
  bytes.push_back(notes.is_damaged ? 1 : 0);
  add(static_cast<int32_t>(notes.in_doubt.size()));
  for (const Offset first : notes.in_doubt) add(first);
  add(notes.unended);
  const bool has_more = notes.trimmed_until != 0 || notes.untimed != 0;
  if (has_more || notes.last_commit_ms != 0) add(notes.last_commit_ms);
  if (has_more) {
    add(notes.trimmed_until);
    add(notes.untimed);
  }
  return bytes;
}

std::optional<ArchiveNotes> decode_archive_notes(ByteView bytes) {
  Reader in(bytes);
  ArchiveNotes notes;
  notes.gaps.resize(in.read_array_size(false, 2 * sizeof(Offset)));
  for (ArchiveNotes::Gap& gap : notes.gaps) {
    gap = {in.read_int64(), in.read_int64()};
    if (gap.from < 0 || gap.until <= gap.from) return std::nullopt;
  }
  notes.continues_at = in.read_int64();
  notes.restored_records = in.read_int64();
  notes.fault = as_text(in.read_bytes(false));
  notes.is_damaged = in.read_bool();
  notes.in_doubt.resize(in.read_array_size(false, sizeof(Offset)));
  for (Offset& first : notes.in_doubt) first = in.read_int64();
  notes.unended = in.read_int64();
  if (in.ok() && in.remaining() >= sizeof(TimestampMs)) notes.last_commit_ms = in.read_int64();
  if (in.ok() && in.remaining() >= 2 * sizeof(int64_t)) {
    notes.trimmed_until = in.read_int64();
    notes.untimed = in.read_int64();
  }
  return in.ok() ? std::optional(std::move(notes)) : std::nullopt;
}

std::optional<ArchiveNotes> find_archive_notes(const UnknownTags& tags) {
  const auto bytes = find_own_tag(tags, kArchiveNotesTag);
  return bytes ? decode_archive_notes(*bytes) : std::nullopt;
}

void ask_for_archive_notes(UnknownTags& request_tags) { request_tags.add(kArchiveNotesTag, {}); }

bool asks_for_archive_notes(const UnknownTags& request_tags) {
  return find_own_tag(request_tags, kArchiveNotesTag).has_value();
}

}  // namespace tributary::wire
