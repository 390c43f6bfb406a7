// What the log of a gathered partition says about its sources: where each flow continues, and where the
// records that it kept last are here. One thread.
#pragma once
#include <map>
#include <tuple>

#include "tributary/link/position.h"

namespace tributary::link {

// The kept records of one source, as far back as there is room.
class KeptOffsets {
 public:
  explicit KeptOffsets(Offset since) : since_(since) {}

  // The kept records were written from `here` on. Remembers at most `most` runs.
  void add(std::span<const KeptRun> kept, Offset here, size_t most);
  // Returns where the first kept record at or after `source` is. Returns `otherwise` if there is none yet,
  // and null if it is too old to be remembered.
  std::optional<Offset> find(Offset source, Offset otherwise) const;
  // Returns the offset of the first remembered record here; older ones are below it. Null if there is none.
  std::optional<Offset> begins_here() const;

 private:
  struct Run {
    Offset source;
    Offset here;
    int64_t count;
    Offset source_end() const { return source + count; }
  };
  Offset since_;  // at the source; everything kept from there on is remembered
  std::vector<Run> runs_;
};

class PositionTable {
 public:
  struct Stream {
    Uuid topic_id;
    Offset next;
    LeaderEpoch epoch;
    KeptOffsets kept;
    int64_t rewind = 0;
    TimestampMs done_until = 0;
    Omissions omitted = {};
    int64_t kept_count = 0;  // since the first position that counted them
    Witnesses witnesses = {};
  };

  // The records that the position describes begin at `here`.
  void apply(const PositionBatch& position, Offset here);
  const Stream* find(const SourceKey& source) const;
  // Returns a position that names all sources and describes no records.
  PositionBatch complete() const;
  bool empty() const { return streams_.empty(); }
  size_t size() const { return streams_.size(); }
  const std::vector<KeySchema>& key_schemas() const { return key_schemas_; }

 private:
  struct Name {
    std::string cluster_id;
    std::string topic;
    int32_t partition;
    auto operator<=>(const Name&) const = default;
  };
  static Name name_of(const SourceKey& source) { return {source.cluster_id, source.topic, source.partition}; }
  Stream& stream_of(const SourcePosition& position);

  // If a topic was deleted and created again, its predecessors are kept, because old metadata may still ask
  // for them, and a restored topic continues one of them. Oldest first.
  std::map<Name, std::vector<Stream>> streams_;
  std::vector<KeySchema> key_schemas_;
};

}  // namespace tributary::link
