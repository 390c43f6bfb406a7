// The tagged fields that this program adds to some of Kafka's messages and records. Apache Kafka ignores
// them.
#pragma once
#include <algorithm>
#include <optional>

#include "tributary/wire/unknown_tags.h"

namespace tributary::wire {

// Its meaning depends on the message or record.
inline constexpr uint32_t kOwnTag = 10'000;
inline constexpr uint32_t kInodesTag = 10'001;  // in heartbeats
// In heartbeats, a decimal number: the broker's delays add so many ms to its timeouts.
inline constexpr uint32_t kAllowanceTag = 10'002;
// In heartbeats, two decimal numbers with a blank between: all bytes and the free bytes of the log
// directories.
inline constexpr uint32_t kSpaceTag = 10'003;
// In Fetch and ListOffsets, without a value: the client wants all that the archive has, whatever the topic's
// retention.
inline constexpr uint32_t kWholeArchiveTag = 10'010;
// In AlterUserScramCredentials, with the id of a cluster: the named users get the credentials that this
// cluster has archived.
inline constexpr uint32_t kArchivedUsersTag = 10'011;
// In the quorum's responses with INCONSISTENT_CLUSTER_ID: the id of the server's cluster.
inline constexpr uint32_t kClusterIdTag = 10'020;
// In heartbeats: recovery::LogEnds. In their responses: the number of the last one that the controller has.
inline constexpr uint32_t kLogEndsTag = 10'030;
// In the response to a dry run of ElectLeaders, for each partition: recovery::ElectionPreview.
inline constexpr uint32_t kElectionPreviewTag = 10'031;
// In a PartitionRecord of a snapshot, as a decimal number: PartitionImage::unclean_epoch.
inline constexpr uint32_t kUncleanEpochTag = 10'032;
// In heartbeats: the ids of the log directories whose disks are full, one after the other.
inline constexpr uint32_t kFullDirectoriesTag = 10'060;
// For a partition in AlterPartition, without a value: the leader would rather leave the ISR itself than
// remove the others.
inline constexpr uint32_t kHandOverTag = 10'061;
// For a partition in a follower's Fetch, without a value: its disk had no space for the last records.
inline constexpr uint32_t kLacksSpaceTag = 10'062;
// In fetches of the metadata log, without a value: the node is no controller, even if it is listed as a
// voter.
inline constexpr uint32_t kNoControllerTag = 10'040;
// In fetches of the metadata log, an int32: the follower adds so many ms to its fetch timeout, because its
// disk is slow or its machine is busy.
inline constexpr uint32_t kSlowDiskTag = 10'041;
// In Vote and in responses to the fetches of voters: how much of the metadata log each voter has stored.
inline constexpr uint32_t kStoredOffsetsTag = 10'042;
// In a response to Vote, without a value: the voter has lost records. It agrees if all other voters do.
inline constexpr uint32_t kConsentTag = 10'043;
// In responses to FindFounders. Without a value: the node has lost records of the metadata log.
inline constexpr uint32_t kShortLogTag = 10'044;
// In the same, a text: why the controllers cannot elect a leader.
inline constexpr uint32_t kNoMajorityTag = 10'045;
// In fetches of the metadata log, a uint32: the CRC of the replica's last batch.
inline constexpr uint32_t kLastBatchTag = 10'070;
// In the same, without a value: the voter may have forgotten a later epoch than that of this leader.
inline constexpr uint32_t kForgetfulTag = 10'071;
// In Fetch, ListOffsets and DeleteRecords, without a value: the client understands wire::ArchiveNotes. For a
// partition in their responses: these notes.
inline constexpr uint32_t kArchiveNotesTag = 10'090;
// For a topic in IncrementalAlterConfigs, without a value: the client has seen that the disks have all
// records that consumers can read. So remote.storage.enable may be turned off.
inline constexpr uint32_t kAllRecordsLocalTag = 10'091;
// In responses that deny CLUSTER_ACTION, a text: the principal that the server has seen.
inline constexpr uint32_t kRefusalTag = 10'100;
// For a compacted partition in a response to the Fetch of a follower or a link: replica::TombstoneNote.
inline constexpr uint32_t kTombstonesTag = 10'110;
// For a partition in a link's Fetch, an int64: storage::copy_id(). For a compacted partition in a response to
// a follower or a link: see replica::CopyNote.
inline constexpr uint32_t kCopyTag = 10'113;
// For a partition in a response to a link, an int64 and an int32: the offset and the epoch of
// replica::Partition::reopened.
inline constexpr uint32_t kReopenedTag = 10'114;
// An int64: DeleteRecords, and not retention, has removed the records below this offset. It is in responses
// to the Fetch of a follower or a link, and next to the log start in ListOffsets if archive notes are wanted.
// In Fetch, a second int64 may follow: the records below that offset had expired before. In ListOffsets, it
// says how far a short retention has purged the log, if that is further.
inline constexpr uint32_t kDeletedTag = 10'112;
// For a partition in AlterPartition, without a value: the leader has emptied its log, and needs a new epoch.
inline constexpr uint32_t kNewEpochTag = 10'111;
// For a partition in Produce, an int64: append the batch only if it gets this offset. The batch has a base
// offset other than 0, so brokers that do not know the tag refuse it.
inline constexpr uint32_t kOnlyAtOffsetTag = 10'120;
// In DescribeConfigs, a call of the schema registry, and its reply in the response
// (registry/through_brokers.h).
inline constexpr uint32_t kSchemaCallTag = 10'121;
// In DescribeConfigs, a call about erasures, and its reply in the response (reports/erasures.h).
inline constexpr uint32_t kErasureCallTag = 10'122;
// For a setting in IncrementalAlterConfigs, a checksum_of_setting(): the resource changes only if the setting
// still has that value, or already the new one. Otherwise, the error is INVALID_UPDATE_VERSION.
inline constexpr uint32_t kOnlyIfTag = 10'130;
// In OffsetCommit and in a stored offset, without a value: a link has copied it. For a group in OffsetFetch,
// it asks for this tag and the next one in the partitions of the response.
inline constexpr uint32_t kCopiedOffsetTag = 10'131;
// Without a value: the offset was committed before the last failback of its topic.
inline constexpr uint32_t kBeforeFailbackTag = 10'132;

inline std::optional<ByteView> find_own_tag(const UnknownTags& tags, uint32_t tag = kOwnTag) {
  const auto all = tags.view();
  const auto own = std::ranges::find(all, tag, &UnknownTag::tag);
  return own == all.end() ? std::nullopt : std::optional(own->value);
}

}  // namespace tributary::wire
