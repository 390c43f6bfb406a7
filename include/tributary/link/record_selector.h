// Reads the records of batches and selects those that a filter keeps. Its memory is reused from batch to
// batch, so each thread needs its own.
#pragma once
#include <forward_list>
#include <vector>

#include "tributary/link/definition.h"
#include "tributary/link/filter.h"
#include "tributary/link/tail.h"
#include "tributary/wire/inflated.h"

namespace tributary::link {

class KeyIds;

class RecordSelector {
 public:
  // The records that a placement gives to one partition.
  struct Share {
    const Placement* placement = nullptr;  // null: all records
    std::string_view topic = {};
    int32_t partition = 0;
    int32_t key_partitions = 0;  // in place of a placement; see GatherLayout::by_key
  };
  // A failback saves the records of a tail, or those before it. They get headers with their origin.
  struct Saving {
    const Tail* tail = nullptr;  // null: this is no failback
    bool takes_tail = false;
    std::string_view cluster_id = {}, topic = {};
  };
  struct Selection {
    const Filter* filter = nullptr;  // null: keeps all records
    int32_t partition = 0;           // of the source
    // For values whose fields the filter needs and cannot read. Records for a dead letter topic are not
    // kept.
    Unparsable unparsable = Unparsable::kKeep;
    Offset from = 0;  // records below it are skipped, because they were handled before
    wire::InflateTerms inflation = {};
    Offset until = INT64_MAX;  // records from there on are skipped
    TimeSpan times = {};       // records with other timestamps are seen, but not kept
    Share share = {};          // other records are skipped
    TopicSchemas schemas = {};
    // For a compacted target: keeps each tombstone that may delete a record which the filter has kept.
    bool keeps_tombstones = false;
    // For a compacted source: a value that the filter drops replaces one that it may have kept. So the record
    // becomes a tombstone, if the filter would keep that.
    bool is_table = false;
    KeyIds* key_ids = nullptr;  // null: keys stay as they are
    // For a replay: a dead letter loses the key that its share group had to make up.
    bool removes_added_keys = false;
    Saving saving = {};
    size_t most_bytes = SIZE_MAX;  // stops after the record with which it has looked at so many
  };

  // Fails with kCorruption if the records cannot be read, and with kTooLarge if they exceed the limit when
  // decompressed. Fails with kBusy if the catalog cannot tell now: then try the batch again. Pass
  // `plain` if the batch has been decompressed elsewhere, after kWouldBlock.
  Status select(const wire::BatchView& batch, const Selection& question,
                std::optional<wire::Inflated> plain = {});
  // Drops the results, and frees their memory for other threads.
  void forget();
  // The same, but returns the decompressed batch, to select from the rest of it.
  wire::Inflated release();

  // The results for the last batch. The views point into it or into this object, and are valid until the next
  // one.
  const std::vector<wire::RecordView>& kept() const { return kept_; }
  const std::vector<wire::RecordView>& dead_letters() const { return dead_letters_; }
  size_t read_bytes() const { return plain_.bytes().size(); }
  std::optional<Offset> stopped_at() const { return stopped_at_; }  // null: it has read the whole batch
  uint64_t seen() const { return seen_; }
  const UnparsableRecords& unparsable() const { return unparsable_; }
  bool keeps_all() const { return kept_.size() == seen_ && !has_changed_records(); }
  bool has_changed_records() const { return !rewritten_.empty(); }

 private:
  // Both fail if they have to wait for a schema.
  Status judge(const wire::BatchView& batch, const wire::RecordView& record, const Selection& question);
  Status keep(wire::RecordView record, Offset offset, const Selection& question);
  bool passes_as_tombstone(const Filter& filter, FilteredRecord filtered);
  wire::RecordView with_key_id(const wire::RecordView& record, int32_t id);
  wire::RecordView without_value(wire::RecordView record);
  wire::RecordView without_added_key(const wire::RecordView& record);
  wire::RecordView with_origin(const wire::RecordView& record, Offset offset, const Selection& question);
  wire::RecordView rewrite(const wire::RecordView& record, std::optional<ByteView> key,
                           std::span<const wire::Header> headers);

  Filter::Scratch scratch_;
  wire::Inflated plain_;
  std::vector<wire::RecordView> kept_;
  std::vector<wire::RecordView> dead_letters_;
  uint64_t seen_ = 0;
  std::optional<Offset> stopped_at_;
  UnparsableRecords unparsable_;
  std::forward_list<std::vector<uint8_t>> rewritten_;  // batches with one record of kept_ each
};

}  // namespace tributary::link
