#include "log_replica.h"

#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/quorum/rebuild.h"
#include "tributary/wire/own_tags.h"

namespace tributary::quorum {
namespace {

LogReplica::RetriableError retriable(const Status& outcome) {
  return outcome ? std::nullopt : LogReplica::RetriableError(outcome.error());
}

// Apache Kafka and version 0.1 do not compare the last batch. This finds some of the logs that differ.
Status check_alignment(ByteView records, Offset end) {
  const auto first = wire::BatchView::parse(records);
  if (!first || !first->crc_matches() || first->base_offset() >= end || end >= first->next_offset())
    return {};
  return fail(
      Errc::kUnsupported,
      fmt::format(
          "the active controller is missing committed metadata that this node has: epoch {} has different "
          "records there. A controller's disk was probably rolled back; see docs/operate/recovery.md",
          raw(first->leader_epoch())));
}

}  // namespace

LogReplica::Request LogReplica::request(LeaderEpoch epoch) {
  Request request = download_ ? Request(snapshot_request(epoch)) : Request(fetch_request(epoch));
  auto& tags = std::visit([](auto& one) -> wire::UnknownTags& { return one.unknown_tags; }, request);
  if (!owner_.is_controller) tags.add(wire::kNoControllerTag, {});
  last_crc_ = download_ || matched_in_ == epoch ? std::nullopt : store_.crc_before(store_.end().offset);
  if (last_crc_) tags.add(wire::kLastBatchTag, *last_crc_);
  return request;
}

wire::FetchRequest LogReplica::fetch_request(LeaderEpoch epoch) const {
  const OffsetAndEpoch end = store_.end();
  wire::FetchRequest request;
  request.cluster_id = owner_.cluster_id;
  request.replica_state.replica_id = raw(owner_.id);
  request.max_wait_ms = owner_.max_wait_ms;
  request.max_bytes = owner_.max_bytes;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = kMetadataTopicId;
  auto& partition = topic.partitions.emplace_back();
  partition.current_leader_epoch = raw(epoch);
  partition.fetch_offset = end.offset;
  partition.last_fetched_epoch = raw(end.epoch);
  partition.log_start_offset = store_.log().start_offset();
  partition.partition_max_bytes = owner_.max_bytes;
  partition.replica_directory_id = owner_.directory_id;
  partition.high_watermark = high_watermark_ > 0 ? high_watermark_ : -1;
  return request;
}

wire::FetchSnapshotRequest LogReplica::snapshot_request(LeaderEpoch epoch) const {
  wire::FetchSnapshotRequest request;
  request.cluster_id = owner_.cluster_id;
  request.replica_id = raw(owner_.id);
  request.max_bytes = owner_.max_bytes;
  auto& topic = request.topics.emplace_back();
  topic.name = kMetadataTopic;
  auto& partition = topic.partitions.emplace_back();
  partition.current_leader_epoch = raw(epoch);
  partition.snapshot_id.end_offset = download_->id().offset;
  partition.snapshot_id.epoch = raw(download_->id().epoch);
  partition.position = static_cast<int64_t>(download_->position());
  partition.replica_directory_id = owner_.directory_id;
  return request;
}

Result<LogReplica::RetriableError> LogReplica::take(const wire::FetchResponse::PartitionData& answer,
                                                    LeaderEpoch epoch) {
  said_ = -1;
  // A running broker deletes the logs of topics that vanish from the metadata. A start only renames them.
  if (was_current_ && is_rebuilt_between(store_.end().epoch, epoch)) {
    return fail(
        Errc::kCorruption,
        "the quorum was rebuilt while this node was running; start the node again to join the new quorum");
  }
  if (answer.diverging_epoch.end_offset >= 0) return truncate(answer.diverging_epoch, epoch);
  if (answer.snapshot_id.end_offset >= 0)
    return begin_download({answer.snapshot_id.end_offset, LeaderEpoch{answer.snapshot_id.epoch}});
  if (answer.records && !answer.records->empty()) {
    TRIBUTARY_TRY(check_alignment(*answer.records, store_.log().end_offset()));
    if (RetriableError failed = append(*answer.records, epoch)) return failed;
  }
  said_ = answer.high_watermark;
  was_current_ = true;
  matched_in_ = epoch;
  TRIBUTARY_TRY(commit_up_to(std::min(said_, store_.log().end_offset())));
  return std::nullopt;
}

Status LogReplica::commit_up_to(Offset end) {
  high_watermark_ = std::max(high_watermark_, end);
  return store_.deliver_up_to(high_watermark_);
}

Offset LogReplica::common_end(const wire::FetchResponse::EpochEndOffset& diverging) const {
  const storage::EpochEndOffset own = store_.log().end_offset_for_epoch(LeaderEpoch{diverging.epoch});
  const Offset own_end = own.end_offset < 0 ? store_.log().start_offset() : own.end_offset;
  return std::max(std::min(diverging.end_offset, own_end), store_.log().start_offset());
}

Result<LogReplica::RetriableError> LogReplica::truncate(const wire::FetchResponse::EpochEndOffset& diverging,
                                                        LeaderEpoch epoch) {
  const Offset end = common_end(diverging);
  if (end < store_.delivered()) {
    return fail(Errc::kCorruption,
                fmt::format("the controller of epoch {} is missing committed metadata: its log diverges from "
                            "this node's at offset {}, but records up to {} were committed",
                            raw(epoch), end, store_.delivered()));
  }
  return retriable(store_.log().truncate_to(end));
}

LogReplica::RetriableError LogReplica::append(ByteView records, LeaderEpoch epoch) {
  TRIBUTARY_ASSERT(!store_.log().has_staged());
  if (Status fits = check_records(records, epoch); !fits) return fits.error();
  if (Status staged = store_.log().append_as_follower(records); !staged) return staged.error();
  return retriable(store_.log().write_staged());
}

// Checks that the records continue the log without a gap and have no later epoch than the leader's.
Status LogReplica::check_records(ByteView bytes, LeaderEpoch epoch) const {
  Offset next = store_.log().end_offset();
  while (!bytes.empty()) {
    const auto batch = wire::BatchView::parse(bytes);
    if (!batch && batch.error().code == Errc::kTooLarge) return {};
    if (!batch) return tl::unexpected<Error>(batch.error());
    if (batch->base_offset() != next || batch->leader_epoch() > epoch) {
      return fail(Errc::kCorruption,
                  fmt::format("the controller sent metadata at offset {} of epoch {}, "
                              "expected offset {} of epoch {} at most",
                              batch->base_offset(), raw(batch->leader_epoch()), next, raw(epoch)));
    }
    next = batch->next_offset();
    bytes = bytes.subspan(batch->size());
  }
  return {};
}

LogReplica::RetriableError LogReplica::begin_download(const OffsetAndEpoch& id) {
  if (id.offset < store_.delivered()) {
    return Error{Errc::kCorruption, fmt::format("the controller offers a snapshot up to offset {}, but this "
                                                "node already has the metadata up to {}",
                                                id.offset, store_.delivered())};
  }
  auto begun = SnapshotDownload::begin(fs_, store_.directory(), id);
  if (!begun) return begun.error();
  download_.emplace(std::move(*begun));
  lost_answers_ = 0;
  return std::nullopt;
}

Result<LogReplica::RetriableError> LogReplica::take(
    const wire::FetchSnapshotResponse::PartitionSnapshot& answer) {
  TRIBUTARY_ASSERT(download_);
  const auto whole =
      download_->take(static_cast<uint64_t>(answer.position), static_cast<uint64_t>(answer.size),
                      answer.unaligned_records.value_or(ByteView{}));
  lost_answers_ = 0;
  if (whole && !*whole) return std::nullopt;
  Result<RetriableError> outcome = whole ? adopt_download() : Result<RetriableError>(whole.error());
  download_.reset();
  if (outcome && *outcome) (*outcome)->message.insert(0, "cannot fetch the metadata snapshot: ");
  return outcome;
}

Result<LogReplica::RetriableError> LogReplica::adopt_download() {
  const OffsetAndEpoch id = download_->id();
  const auto adopted = store_.adopt_snapshot(id);
  if (!adopted && adopted.error().code == Errc::kNoSpace) return adopted.error();
  if (!adopted) return tl::unexpected<Error>(adopted.error());
  if (!*adopted) return Error{Errc::kCorruption, "the snapshot is corrupt"};
  high_watermark_ = std::max(high_watermark_, id.offset);
  return std::nullopt;
}

}  // namespace tributary::quorum
