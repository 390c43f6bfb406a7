// The partitions of a fetch that belong to one shard. They are read there, and watched there while the fetch
// waits. Created by the fetch's own shard, and then used only on the partitions' shard. It also serves the
// next fetch, if that repeats this one (fetch_list.h).
#pragma once
#include <atomic>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "api/fetch_filter.h"
#include "shard/request.h"
#include "tributary/net/buffer.h"
#include "tributary/replica/fetch_watch.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/messages/fetch.h"

namespace tributary::broker {

// A partition of a fetch, and the result of the last read.
struct FetchItem {
  replica::FetchedPartition* of;
  wire::FetchResponse::PartitionData answer{};
  net::FilePart file{};                      // has the records if the answer leaves them to be added
  std::optional<storage::ReadPlan> later{};  // for the disk pool: not in the page cache, or to be filtered
  size_t limit = 0;                          // for the last read
  Offset bound = 0;                          // the end of what that read may see
  size_t inflated_limit = 0;                 // for a batch that is filtered
  std::string filtered_topic = {};           // its name chooses among schemas
  bool has_old_records = false;              // below the log start, in the archive
  bool hides_positions = false;              // the read may meet some, and the client must not get them

  wire::FetchResponse::PartitionData take_answer(std::vector<net::FilePart>& files) {
    if (wire::are_to_add(*answer.records)) files.push_back(std::move(file));
    return std::move(answer);
  }
};

// The memory for the records of a response.
struct FetchBuffers {
  std::vector<net::BufferPtr> slabs;
  size_t used_of_last = 0;
  size_t held = 0;
  net::MemoryShare share;

  MutableBytes allocate(size_t bytes);
  MutableBytes copy(ByteView bytes);
};

// Returns the error if a consumer may not fetch from this topic, which `terms` names by its name or by its
// id.
wire::ErrorCode reading_error(const Access& access, const replica::FetchTerms& terms, std::string_view topic,
                              const Uuid& topic_id);

class FetchPart final : public std::enable_shared_from_this<FetchPart> {
 public:
  // The fetch, which is called on the home shard.
  class Reader {
   public:
    virtual ~Reader() = default;
    virtual void on_read(const FetchPart& part) = 0;
    virtual void on_gain() = 0;  // more data has become visible since the read
  };
  using Watch = std::shared_ptr<replica::FetchWatch>;
  using Filter = std::shared_ptr<const FetchFilter>;

  // `watch` belongs to the session. Without a filter, all records are sent.
  FetchPart(const Request& request, size_t shard, replica::FetchTerms terms, Watch watch, Filter filter)
      : home_(request.shard()),
        shard_(shard),
        listener_(request.connection().listener().name),
        terms_(std::move(terms)),
        watch_(std::move(watch)),
        filter_(std::move(filter)) {}

  // For a fetch without a session, which has about so many partitions here.
  FetchPart(const Request& request, size_t shard, replica::FetchTerms terms, size_t partitions,
            Filter filter);

  size_t shard() const { return shard_; }
  // The request lives until each read for it is done.
  void begin_fetch(const Request& request, std::weak_ptr<Reader> reader);
  // To be called before the first read, with the partitions that this fetch adds, changes or removes.
  void ask(replica::FetchKey key, const replica::FetchedPartition::Ask& ask) {
    changes_.emplace_back(std::move(key), ask);
  }
  void forget(replica::FetchKey key) { changes_.emplace_back(std::move(key), std::nullopt); }

  // The partitions that may have something to report, after a read.
  std::vector<FetchItem>& items() { return items_; }
  // Without a session: what the last read has found for each partition, in the order of the first calls of
  // ask().
  struct Member {
    const replica::FetchedPartition* of;
    size_t item = 0;
    Offset high_watermark = -1, last_stable_offset = -1, log_start_offset = -1;
  };
  const std::vector<Member>& members() const { return members_; }
  // Returns null if the partition has rested. Only its bounds are to be reported then.
  FetchItem* item_of(const Member& member) {
    return member.item < items_.size() && items_[member.item].of == member.of ? &items_[member.item]
                                                                              : nullptr;
  }
  size_t bytes_read() const { return bytes_read_; }
  // Counts for min_bytes. If a limit has cut a read short, this includes the whole limit.
  size_t bytes_there() const { return bytes_there_; }
  bool answer_now() const { return answer_now_; }  // an error, a divergence or a full response: do not wait
  // True if a partition now belongs to another shard, because its topic was deleted and created again.
  bool has_strays() const { return has_strays_; }
  // True if a consumer waits for records that another broker may be getting.
  bool waits_in_vain() const { return waits_in_vain_; }
  size_t partitions() const { return partitions_; }  // including those that were not read
  // What the filter has cost, in all reads.
  struct Scan {
    size_t bytes = 0;
    int64_t ns = 0;
  };
  const Scan& scan() const { return scan_; }
  size_t wanted_bytes() const { return wanted_bytes_; }
  std::shared_ptr<FetchBuffers> take_buffers() { return std::move(buffers_); }  // null: it needs none

  // Reads on the partitions' shard, which watches them from then on. Reads at most `max_bytes`; with
  // `min_one_batch` the first batch may be larger.
  void read(size_t max_bytes, bool min_one_batch, std::shared_ptr<Reader> reader);
  // The bytes that have become visible since the last read, as far as the home shard knows.
  uint64_t gained() const { return gained_told_; }
  // Returns whether another read would give a different result.
  bool has_news() const { return has_news_; }
  // True if the last read has found nothing, and nothing has happened since.
  bool is_at_rest() const { return items_.empty() && changes_.empty() && gained_told_ == 0 && !has_news_; }
  // Ends the wait. To be called on the home shard, before the last pointer there is released.
  void release();

 private:
  void begin(Shard& here, const Access& access);
  void read_here(Shard& here);
  PartitionLocation place_of(Shard& here, const FetchItem& item) const;
  void read_item(Shard& here, const Access& access, FetchItem& item);
  bool send_elsewhere(Shard& here, const replica::Partition& partition, FetchItem& item) const;
  void read_records(Shard& here, replica::Partition& partition, FetchItem& item);
  bool read_newest(Shard& here, replica::Partition& partition, FetchItem& item);
  Offset start_of_old_records(const FetchItem& item) const;
  void remember(const FetchItem& item);
  std::optional<storage::ReadPlan> plan_read(Shard& here, const replica::Partition& partition,
                                             const storage::ReadRequest& request, FetchItem& item);
  std::optional<storage::ReadPlan> plan_old_read(Shard& here, const replica::Partition& partition,
                                                 const storage::ReadRequest& request, FetchItem& item);
  void refuse(FetchItem& item, const Error& error);
  void add_notes_for_copies(replica::Partition& partition, FetchItem& item);
  void add_notes(FetchItem& item, const wire::ArchiveNotes& notes);
  Result<size_t> take_records(FetchItem& item, storage::ReadPlan& plan, size_t size, storage::ReadMode mode);
  void read_later(Shard& here);
  void read_blocking(Shard& here, FetchItem& item);
  void filter_here(Shard& here, replica::Partition& partition, FetchItem& item, size_t size);
  Result<size_t> take_filtered(Shard& here, FetchItem& item, size_t size, storage::ReadMode mode);
  void check_still_leads(const PartitionLocation& place, FetchItem& item) const;
  void finish(Shard& here);
  void note_sent(Shard& here, replica::Partition& partition, size_t bytes) const;
  void take_result(FetchItem& item, const storage::ReadPlan::Outcome& outcome, ByteView records, size_t asked,
                   size_t worth);
  void tell_gain();
  void take_gain(uint64_t gained);
  FetchBuffers& memory();

  const Request* request_ = nullptr;
  Shard& home_;
  const size_t shard_;
  const std::string& listener_;
  replica::FetchTerms terms_;
  Watch watch_;
  const Filter filter_;
  // The partitions of which the filter has dropped everything so far. Later reads of this fetch do not read
  // the same records again. A batch without records says how far this goes.
  struct Passed {
    Offset next;
    std::vector<uint8_t> gap;
  };
  std::unordered_map<const replica::FetchedPartition*, Passed> passed_;
  std::vector<std::pair<replica::FetchKey, std::optional<replica::FetchedPartition::Ask>>> changes_;
  std::vector<FetchItem> items_;
  const bool has_session_ = true;
  std::vector<Member> members_;
  Scan scan_;
  size_t partitions_ = 0;
  size_t wanted_bytes_ = 0;
  std::shared_ptr<FetchBuffers> buffers_;
  size_t bytes_left_ = 0;
  size_t memory_left_ = 0;    // for records that are copied
  size_t filtered_here_ = 0;  // bytes, in this read
  size_t bytes_read_ = 0;
  size_t bytes_there_ = 0;
  bool nothing_yet_ = true;  // the first batch is returned whole, whatever its size
  bool answer_now_ = false;
  bool has_strays_ = false;
  bool waits_in_vain_ = false;
  bool gain_told_ = false;
  bool read_before_ = false;
  uint64_t gained_ = 0;
  uint64_t gained_told_ = 0;
  std::atomic<bool> has_news_ = false;  // read on the home shard
  std::shared_ptr<Reader> reading_;     // until the read is done
  std::weak_ptr<Reader> waiting_;       // for the home shard
};

}  // namespace tributary::broker
