// What a broker tells links and `tributary` about the archived records of a partition. Kafka's responses have
// no fields for this, so the notes are in the tagged field kArchiveNotesTag, for clients that ask for them.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/wire/unknown_tags.h"

namespace tributary::wire {

struct ArchiveNotes {
  struct Gap {
    Offset from = 0, until = 0;  // `until` is exclusive
    auto operator<=>(const Gap&) const = default;
  };
  std::vector<Gap> gaps = {};  // in order; see archive/gaps.h
  // In Fetch: the archive has no records from the fetched offset up to this one. They are lost if `gaps`
  // names them. Otherwise they were removed on purpose.
  Offset continues_at = -1;
  int64_t restored_records = -1;  // the committed ones that a restore has written; -1: not known
  std::string fault = {};         // why reads fail, with store and key
  bool is_damaged = false;        // the fault lasts until somebody replaces or deletes an object
  // Transactions that a restore has aborted; see archive::RestoreReader::Part.
  std::vector<Offset> in_doubt = {};
  int64_t unended = 0;
  TimestampMs last_commit_ms = 0;  // of the restored transactions; 0: there is none, or it is not known
  // For readers of the whole archive: the owner has deleted the earlier records, or some of them.
  Offset trimmed_until = 0;
  int64_t untimed = 0;  // records without a timestamp that the restore of a time range has written
  bool operator==(const ArchiveNotes&) const = default;
};

std::string to_string(const ArchiveNotes::Gap& gap);  // "offsets 100 to 199"

std::vector<uint8_t> encode_archive_notes(const ArchiveNotes& notes);
// Returns null if the bytes are malformed. Later versions may append fields.
std::optional<ArchiveNotes> decode_archive_notes(ByteView bytes);
std::optional<ArchiveNotes> find_archive_notes(const UnknownTags& tags);

void ask_for_archive_notes(UnknownTags& request_tags);
bool asks_for_archive_notes(const UnknownTags& request_tags);

}  // namespace tributary::wire
