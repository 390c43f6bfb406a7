// This node's replica of the metadata log: how far it is committed, and how it follows the leader's. It asks
// for records or for a snapshot, and takes the answers.
#pragma once
#include <optional>
#include <string>
#include <variant>

#include "metadata_store.h"
#include "snapshot_download.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/fetch_snapshot.h"

namespace tributary::quorum {

class LogReplica {
 public:
  struct Owner {
    NodeId id = kNoNode;
    Uuid directory_id;
    std::string cluster_id;
    int32_t max_wait_ms = 500;
    int32_t max_bytes = 1 << 20;  // in one response
    bool is_controller = true;
  };
  using Request = std::variant<wire::FetchRequest, wire::FetchSnapshotRequest>;
  // Why the answer did not help. The caller asks again later.
  using RetriableError = std::optional<Error>;

  LogReplica(storage::FileSystem& fs, MetadataStore& store, Owner owner)
      : fs_(fs), store_(store), owner_(std::move(owner)) {}

  // Its views point into this object.
  Request request(LeaderEpoch epoch);
  // These take what the leader of `epoch` answered without an error. A returned error is final: the leader
  // lacks records that were committed here, or the listener did not accept a record.
  Result<RetriableError> take(const wire::FetchResponse::PartitionData& answer, LeaderEpoch epoch);
  Result<RetriableError> take(const wire::FetchSnapshotResponse::PartitionSnapshot& answer);
  // Returns where this log must be cut to match that of the leader.
  Offset common_end(const wire::FetchResponse::EpochEndOffset& diverging) const;
  bool is_downloading() const { return download_.has_value(); }
  void drop_download() { download_.reset(); }
  // Returns true if the download can continue. It stays with the same server, which has the same bytes.
  bool survives_lost_answer() { return download_ && ++lost_answers_ <= kLostAnswers; }

  Offset high_watermark() const { return high_watermark_; }  // exclusive
  // What the leader said last, which may be beyond the end of this replica. -1 before the first answer.
  Offset leader_high_watermark() const { return said_; }
  // Delivers what is committed. The high watermark never falls.
  Status commit_up_to(Offset end);
  // This node has committed records as the leader.
  void note_leading() { was_current_ = true; }

 private:
  static constexpr int kLostAnswers = 5;  // in a row

  wire::FetchRequest fetch_request(LeaderEpoch epoch) const;
  wire::FetchSnapshotRequest snapshot_request(LeaderEpoch epoch) const;
  Result<RetriableError> truncate(const wire::FetchResponse::EpochEndOffset& diverging, LeaderEpoch epoch);
  RetriableError append(ByteView records, LeaderEpoch epoch);
  Status check_records(ByteView bytes, LeaderEpoch epoch) const;
  RetriableError begin_download(const OffsetAndEpoch& id);
  Result<RetriableError> adopt_download();

  storage::FileSystem& fs_;
  MetadataStore& store_;
  Owner owner_;
  std::optional<SnapshotDownload> download_;
  int lost_answers_ = 0;
  Offset high_watermark_ = 0;
  Offset said_ = -1;
  LeaderEpoch matched_in_{-1};                       // the leader of this epoch has the same log
  std::optional<MetadataStore::BatchCrc> last_crc_;  // in the last request
  bool was_current_ = false;                         // this process has followed a leader, or has been one
};

}  // namespace tributary::quorum
