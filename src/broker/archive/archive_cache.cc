#include "archive/archive_cache.h"

#include <algorithm>

#include "tributary/archive/object_checks.h"
#include "tributary/base/assert.h"

namespace tributary::broker {

namespace {

// Removes a directory when nobody needs it any more.
class CachedFiles {
 public:
  CachedFiles(std::shared_ptr<storage::FileSystem> fs, std::string directory)
      : fs_(std::move(fs)), directory_(std::move(directory)) {}
  CachedFiles(const CachedFiles&) = delete;
  CachedFiles& operator=(const CachedFiles&) = delete;
  ~CachedFiles() { (void)fs_->remove_all(directory_); }

 private:
  const std::shared_ptr<storage::FileSystem> fs_;
  const std::string directory_;
};

// The key changes whenever a transaction of the piece may have got another outcome.
std::string key_of(const archive::PartitionAddress& address, const ArchiveCache::History& history,
                   const archive::Piece& piece) {
  const archive::Timeline& timeline = history.old->timeline();
  return fmt::format("{}{}:{}:{}:{}:{}", address.prefix(), piece.object.name(), piece.until,
                     raw(timeline.leader()), archive::witnesses_of(timeline, piece).pieces.size(),
                     std::min(history.open_from, piece.until));
}

// Returns the whole batches before `end`.
ByteView cut_at(ByteView batches, Offset end) {
  size_t size = 0;
  while (size < batches.size()) {
    const auto batch = wire::BatchView::parse(batches.subspan(size));
    if (!batch || batch->last_offset() >= end) break;
    size += batch->size();
  }
  return batches.first(size);
}

// A restored log can begin within a batch, which then is the last one that it inherits.
Offset end_of_piece(const archive::Piece& piece, ByteView batches) {
  if (!piece.object.folder) return piece.until;
  const auto next = wire::BatchView::parse(batches.subspan(cut_at(batches, piece.until).size()));
  return next && next->base_offset() < piece.until ? next->next_offset() : piece.until;
}

// The leader epochs of another topic would look to clients as if this one had gone back.
void erase_epochs(MutableBytes batches) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    const size_t size = batch->size();
    wire::stamp_leader_epoch(batches, kNoLeaderEpoch);
    batches = batches.subspan(size);
  }
}

}  // namespace

ArchiveCache::ArchiveCache(ArchiveCacheOptions options, archive::ObjectStore& store)
    : options_(std::move(options)),
      store_(store),
      fs_(storage::make_posix_file_system()),
      pool_(options_.threads) {}

ArchiveCache::~ArchiveCache() { drop_handlers(); }

Status ArchiveCache::open() {
  TRIBUTARY_TRY(fs_->remove_all(options_.directory));
  return fs_->create_directories(options_.directory);
}

uint64_t ArchiveCache::size_bytes() const {
  const Lock lock(mutex_);
  return bytes_;
}

// Returns the piece if it is loaded, and makes it the most recently used one.
ArchiveCache::SegmentPtr ArchiveCache::touch(const std::string& key) {
  const auto at = entries_.find(key);
  if (at == entries_.end() || !at->second.segment) return nullptr;
  uses_.splice(uses_.end(), uses_, at->second.use);
  return at->second.segment;
}

ArchiveCache::SegmentPtr ArchiveCache::find(const archive::PartitionAddress& address, const History& history,
                                            const archive::Piece& piece, Loaded loaded) {
  std::string key = key_of(address, history, piece);
  {
    const Lock lock(mutex_);
    if (auto segment = touch(key)) return segment;
    const auto [at, is_new] = entries_.try_emplace(key);
    at->second.waiting.push_back(std::move(loaded));
    if (!is_new) return nullptr;
    at->second.use = uses_.end();
  }
  run([this, address, history, piece, key = std::move(key)] {
    uint64_t bytes = 0;
    const auto outcome = fetch(address, history, piece, bytes);
    keep(key, outcome, bytes);
  });
  return nullptr;
}

Result<ArchiveCache::SegmentPtr> ArchiveCache::load(const archive::PartitionAddress& address,
                                                    const History& history, const archive::Piece& piece) {
  const std::string key = key_of(address, history, piece);
  {
    const Lock lock(mutex_);
    if (auto segment = touch(key)) return segment;
  }
  uint64_t bytes = 0;
  auto segment = fetch(address, history, piece, bytes);
  if (!segment) probe_.errors.add();
  return segment;
}

Result<std::shared_ptr<const ArchiveCache::Recorded>> ArchiveCache::recorded(const std::string& cluster_id) {
  constexpr std::chrono::seconds kSharedFor{2};
  {
    const Lock lock(recorded_mutex_);
    if (recorded_.cluster_id == cluster_id && std::chrono::steady_clock::now() < recorded_.valid_until)
      return recorded_.content;
  }
  TRIBUTARY_ASSIGN(archive::RecordedEnds ends, archive::read_recorded_ends(store_, cluster_id));
  TRIBUTARY_ASSIGN(archive::RecordedLogs logs, archive::read_recorded_logs(store_, cluster_id));
  const Lock lock(recorded_mutex_);
  recorded_ = {cluster_id, std::chrono::steady_clock::now() + kSharedFor,
               std::make_shared<const Recorded>(Recorded{std::move(ends), std::move(logs)})};
  return recorded_.content;
}

bool ArchiveCache::forget(const std::string& prefix) {
  std::vector<SegmentPtr> removed;  // their files go when the lock is free again
  const Lock lock(mutex_);
  bool has_all = true;
  for (auto at = entries_.lower_bound(prefix); at != entries_.end() && at->first.starts_with(prefix);) {
    const auto entry = at++;
    has_all &= entry->second.segment != nullptr;
    if (!entry->second.segment) continue;
    bytes_ -= entry->second.bytes;
    uses_.erase(entry->second.use);
    removed.push_back(std::move(entries_.extract(entry).mapped().segment));
  }
  return has_all;
}

Error ArchiveCache::silence() const {
  const std::string delay = store_.delay();
  return {Errc::kIo, delay.empty() ? "the request to the object store timed out" : delay};
}

Result<ArchiveCache::SegmentPtr> ArchiveCache::fetch(const archive::PartitionAddress& address,
                                                     const History& history, const archive::Piece& piece,
                                                     uint64_t& bytes) {
  const std::string prefix = address.prefix();
  probe_.requests.add();
  TRIBUTARY_ASSIGN(auto content, archive::get_in_ranges(store_, piece.object.key(prefix), piece.object.size));
  std::vector<uint8_t> txn_index;
  if (piece.object.has_txn_index) {
    TRIBUTARY_ASSIGN(txn_index, store_.get(piece.object.txn_index_key(prefix), 0, UINT64_MAX));
  }
  bytes = content.size() + txn_index.size();
  probe_.bytes.add(bytes);
  TRIBUTARY_TRY(archive::check_length(piece.object.key(prefix), piece.object, content));
  const archive::Timeline& timeline = history.old->timeline();
  const archive::AbortedTransactions indexed = storage::decode_txn_index(txn_index);
  TRIBUTARY_TRY(archive::check_txn_index(store_, prefix, timeline, piece, content, indexed));
  const Offset until = end_of_piece(piece, content);
  const ByteView batches = cut_at(content, until);
  TRIBUTARY_ASSIGN(const auto aborted,
                   archive::find_aborted(store_, address, timeline, piece, batches, indexed, &history.log));
  if (piece.object.folder) erase_epochs(content);
  std::string directory;
  {
    const Lock lock(mutex_);
    directory = fmt::format("{}/{}", options_.directory, ++directories_);
  }
  auto files = std::make_shared<const CachedFiles>(fs_, directory);
  auto segment = storage::StoredSegment::create(*fs_, directory, batches, until,
                                                storage::encode_txn_index(aborted), std::move(files));
  if (!segment)
    return fail(segment.error().code,
                fmt::format("cannot use {}: {}", piece.object.key(prefix), segment.error().message));
  return segment;
}

void ArchiveCache::keep(const std::string& key, const Result<SegmentPtr>& outcome, uint64_t bytes) {
  std::vector<Loaded> waiting;
  std::vector<SegmentPtr> removed;  // their files go when the lock is free again
  {
    const Lock lock(mutex_);
    const auto at = entries_.find(key);
    TRIBUTARY_ASSERT(at != entries_.end() && !at->second.segment, "{} was loaded twice", key);
    waiting = std::move(at->second.waiting);
    if (outcome) {
      at->second = {*outcome, bytes, {}, uses_.insert(uses_.end(), key)};
      bytes_ += bytes;
    } else {
      entries_.erase(at);
    }
    while (bytes_ > options_.max_bytes && uses_.size() > 1) {
      const auto oldest = entries_.extract(uses_.front());
      uses_.pop_front();
      TRIBUTARY_ASSERT(oldest && oldest.mapped().bytes <= bytes_);
      bytes_ -= oldest.mapped().bytes;
      removed.push_back(std::move(oldest.mapped().segment));
    }
  }
  if (!outcome) probe_.errors.add();
  const Status status = outcome ? Status{} : tl::unexpected<Error>(outcome.error());
  for (const Loaded& loaded : waiting) loaded(status);
}

}  // namespace tributary::broker
