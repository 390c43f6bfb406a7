// Topic settings and the broker settings that give them their defaults.
#include "tributary/config/setting.h"

namespace tributary::config {
namespace {

using enum ValueType;
using enum Unit;

constexpr int64_t kMinute = 60'000;
constexpr int64_t kHour = 60 * kMinute;

constexpr Synonym kCleanupPolicy[] = {{"log.cleanup.policy"}};
constexpr Synonym kCompressionGzipLevel[] = {{"compression.gzip.level"}};
constexpr Synonym kCompressionLz4Level[] = {{"compression.lz4.level"}};
constexpr Synonym kCompressionType[] = {{"compression.type"}};
constexpr Synonym kCompressionZstdLevel[] = {{"compression.zstd.level"}};
constexpr Synonym kDeleteRetentionMs[] = {{"log.cleaner.delete.retention.ms"}};
constexpr Synonym kFileDeleteDelayMs[] = {{"log.segment.delete.delay.ms"}};
constexpr Synonym kFlushMessages[] = {{"log.flush.interval.messages"}};
constexpr Synonym kFlushMs[] = {{"log.flush.interval.ms"}, {"log.flush.scheduler.interval.ms"}};
constexpr Synonym kIndexIntervalBytes[] = {{"log.index.interval.bytes"}};
constexpr Synonym kLocalRetentionBytes[] = {{"log.local.retention.bytes"}};
constexpr Synonym kLocalRetentionMs[] = {{"log.local.retention.ms"}};
constexpr Synonym kMaxCompactionLagMs[] = {{"log.cleaner.max.compaction.lag.ms"}};
constexpr Synonym kMaxDecompressedMessageBytes[] = {{"max.decompressed.message.bytes"}};
constexpr Synonym kMaxMessageBytes[] = {{"message.max.bytes"}};
constexpr Synonym kMessageTimestampAfterMaxMs[] = {{"log.message.timestamp.after.max.ms"}};
constexpr Synonym kMessageTimestampBeforeMaxMs[] = {{"log.message.timestamp.before.max.ms"}};
constexpr Synonym kMessageTimestampType[] = {{"log.message.timestamp.type"}};
constexpr Synonym kMinCleanableDirtyRatio[] = {{"log.cleaner.min.cleanable.ratio"}};
constexpr Synonym kMinCompactionLagMs[] = {{"log.cleaner.min.compaction.lag.ms"}};
constexpr Synonym kMinInsyncReplicas[] = {{"min.insync.replicas"}};
constexpr Synonym kPreallocate[] = {{"log.preallocate"}};
constexpr Synonym kRemoteCopyLagBytes[] = {{"log.remote.copy.lag.bytes"}};
constexpr Synonym kRemoteCopyLagMs[] = {{"log.remote.copy.lag.ms"}};
constexpr Synonym kRetentionBytes[] = {{"log.retention.bytes"}};
constexpr Synonym kRetentionMs[] = {
    {"log.retention.ms"}, {"log.retention.minutes", kMinute}, {"log.retention.hours", kHour}};
constexpr Synonym kSegmentBytes[] = {{"log.segment.bytes"}};
constexpr Synonym kSegmentIndexBytes[] = {{"log.index.size.max.bytes"}};
constexpr Synonym kSegmentJitterMs[] = {{"log.roll.jitter.ms"}, {"log.roll.jitter.hours", kHour}};
constexpr Synonym kSegmentMs[] = {{"log.roll.ms"}, {"log.roll.hours", kHour}};
constexpr Synonym kUncleanLeaderElectionEnable[] = {{"unclean.leader.election.enable"}};

// clang-format off: one row of the table takes few lines
constexpr TopicSetting kRows[] = {
    {.name = "cleanup.policy", .type = kList, .default_value = "delete", .allowed = "compact|delete",
     .synonyms = kCleanupPolicy,
     .doc = "How old records are removed: `delete`, `compact`, both, or not at all if empty."},
    {.name = "compression.gzip.level", .type = kInt, .default_value = "-1", .allowed = "-1|1|2|3|4|5|6|7|8|9",
     .synonyms = kCompressionGzipLevel,
     .doc = "Level for topics compressed with gzip; -1 is the codec's default."},
    {.name = "compression.lz4.level", .type = kInt, .default_value = "9", .allowed = "[1,17]",
     .synonyms = kCompressionLz4Level,
     .doc = "Level for topics compressed with lz4."},
    {.name = "compression.type", .type = kString, .default_value = "producer",
     .allowed = "uncompressed|zstd|lz4|snappy|gzip|producer", .synonyms = kCompressionType,
     .doc = "Codec of stored batches. `producer` keeps the producer's; `uncompressed` stores without compression."},
    {.name = "compression.zstd.level", .type = kInt, .default_value = "3", .allowed = "[-131072,22]",
     .synonyms = kCompressionZstdLevel,
     .doc = "Level for topics compressed with zstd."},
    {.name = "delete.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "86400000",
     .allowed = "[0,]", .synonyms = kDeleteRetentionMs,
     .doc = "How long tombstones and transaction markers stay after a compaction."},
    {.name = "errors.deadletterqueue.group.enable", .type = kBoolean, .default_value = "false",
     .doc = "Allow share groups to use this topic as their dead-letter topic."},
    {.name = "file.delete.delay.ms", .type = kLong, .unit = kMilliseconds, .default_value = "60000",
     .allowed = "[0,]", .synonyms = kFileDeleteDelayMs,
     .doc = "Delay between the removal of a segment from the log and the deletion of its files."},
    {.name = "flush.messages", .type = kLong, .default_value = "9223372036854775807", .allowed = "[1,]",
     .synonyms = kFlushMessages,
     .doc = "Number of records after which the log is synced to disk. 1 syncs every write before it is "
            "acknowledged."},
    {.name = "flush.ms", .type = kLong, .unit = kMilliseconds, .default_value = "9223372036854775807",
     .allowed = "[0,]", .synonyms = kFlushMs,
     .doc = "Maximum time until a record is synced to disk."},
    {.name = "follower.replication.throttled.replicas", .type = kList, .default_value = "",
     .allowed = "@replicas",
     .doc = "Replicas whose followers are throttled, as partition:broker pairs, or `*`."},
    {.name = "index.interval.bytes", .type = kInt, .unit = kBytes, .default_value = "4096", .allowed = "[0,]",
     .synonyms = kIndexIntervalBytes,
     .doc = "Bytes of records between entries of the offset index."},
    {.name = "internal.segment.bytes", .type = kInt, .unit = kBytes, .listed = false,
     .doc = "Segment size without a lower bound, for tests."},
    {.name = "leader.replication.throttled.replicas", .type = kList, .default_value = "",
     .allowed = "@replicas",
     .doc = "Replicas whose leaders are throttled, as partition:broker pairs, or `*`."},
    {.name = "local.retention.bytes", .type = kLong, .unit = kBytes, .default_value = "-2",
     .allowed = "[-2,]", .synonyms = kLocalRetentionBytes,
     .doc = "Bytes of a tiered partition that stay on local disk; -2 uses `retention.bytes`."},
    {.name = "local.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "-2",
     .allowed = "[-2,]", .synonyms = kLocalRetentionMs,
     .doc = "How long records of a tiered partition stay on local disk; -2 uses `retention.ms`."},
    {.name = "max.compaction.lag.ms", .type = kLong, .unit = kMilliseconds,
     .default_value = "9223372036854775807", .allowed = "[1,]", .synonyms = kMaxCompactionLagMs,
     .doc = "Maximum time that a record stays uncompacted."},
    {.name = "max.decompressed.message.bytes", .type = kInt, .unit = kBytes, .default_value = "2147483639",
     .allowed = "[1,2147483639]", .synonyms = kMaxDecompressedMessageBytes,
     .doc = "Maximum size of one record in a compressed batch of a producer, after decompression."},
    {.name = "max.message.bytes", .type = kInt, .unit = kBytes, .default_value = "1048588", .allowed = "[0,]",
     .synonyms = kMaxMessageBytes,
     .doc = "Maximum size of a batch of records, after compression."},
    {.name = "message.timestamp.after.max.ms", .type = kLong, .unit = kMilliseconds,
     .default_value = "3600000", .allowed = "[0,]", .synonyms = kMessageTimestampAfterMaxMs,
     .doc = "How far a record's timestamp may be ahead of the broker's clock."},
    {.name = "message.timestamp.before.max.ms", .type = kLong, .unit = kMilliseconds,
     .default_value = "9223372036854775807", .allowed = "[0,]", .synonyms = kMessageTimestampBeforeMaxMs,
     .doc = "How far a record's timestamp may be behind the broker's clock."},
    {.name = "message.timestamp.type", .type = kString, .default_value = "CreateTime",
     .allowed = "CreateTime|LogAppendTime", .synonyms = kMessageTimestampType,
     .doc = "Whether records keep the producer's timestamp or get the time at which the broker appends them."},
    {.name = "min.cleanable.dirty.ratio", .type = kDouble, .default_value = "0.5", .allowed = "[0,1]",
     .synonyms = kMinCleanableDirtyRatio,
     .doc = "Minimum fraction of uncompacted bytes at which the log is compacted."},
    {.name = "min.compaction.lag.ms", .type = kLong, .unit = kMilliseconds, .default_value = "0",
     .allowed = "[0,]", .synonyms = kMinCompactionLagMs,
     .doc = "Minimum time that a record stays uncompacted."},
    {.name = "min.insync.replicas", .type = kInt, .default_value = "1", .allowed = "[1,]",
     .synonyms = kMinInsyncReplicas,
     .doc = "Number of in-sync replicas that writes with acks=all require."},
    {.name = "preallocate", .type = kBoolean, .default_value = "false", .synonyms = kPreallocate,
     .doc = "Has no effect: the files of this broker grow as records arrive."},
    {.name = "remote.copy.lag.bytes", .type = kLong, .unit = kBytes, .default_value = "-1", .allowed = "[-1,]",
     .synonyms = kRemoteCopyLagBytes,
     .doc = "Has no effect: the archive is also a backup, so uploads are not delayed."},
    {.name = "remote.copy.lag.ms", .type = kLong, .unit = kMilliseconds, .default_value = "0", .allowed = "[-1,]",
     .synonyms = kRemoteCopyLagMs,
     .doc = "Has no effect, like `remote.copy.lag.bytes`."},
    {.name = "remote.log.copy.disable", .type = kBoolean, .default_value = "false",
     .doc = "Stop copying to tiered storage. Consumers can still read what is there."},
    {.name = "remote.log.delete.on.disable", .type = kBoolean, .default_value = "false",
     .doc = "Delete the records in tiered storage when it is disabled, unless the topic is also backed up."},
    {.name = "remote.storage.enable", .type = kBoolean, .default_value = "false",
     .doc = "Copy old segments to tiered storage."},
    {.name = "retention.bytes", .type = kLong, .unit = kBytes, .default_value = "-1",
     .synonyms = kRetentionBytes,
     .doc = "Maximum size of a partition, beyond which its oldest segments are deleted; -1 means no limit."},
    {.name = "retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "604800000",
     .allowed = "[-1,]", .synonyms = kRetentionMs,
     .doc = "Age at which segments are deleted; -1 means never."},
    {.name = "schema.validation.key", .type = kString, .default_value = "none", .allowed = "none|registered|subject",
     .listed = false, .doc = "Like `schema.validation.value`, for keys and the subject TOPIC-key."},
    {.name = "schema.validation.value", .type = kString, .default_value = "none", .allowed = "none|registered|subject",
     .listed = false,
     .doc = "Validates the schema ID of each value. `registered` requires a registered schema, and `subject` "
            "requires a schema of the subject TOPIC-value. Null values are accepted. This setting is specific to "
            "Tributary, and only brokers with `schema.registry.listen` enforce it."},
    {.name = "segment.bytes", .type = kInt, .unit = kBytes, .default_value = "1073741824",
     .allowed = "[1048576,]", .synonyms = kSegmentBytes,
     .doc = "Maximum size of a segment."},
    {.name = "segment.index.bytes", .type = kInt, .unit = kBytes, .default_value = "10485760",
     .allowed = "[4,]", .synonyms = kSegmentIndexBytes,
     .doc = "Maximum size of an offset index. When the index is full, a new segment starts."},
    {.name = "segment.jitter.ms", .type = kLong, .unit = kMilliseconds, .default_value = "0",
     .allowed = "[0,]", .synonyms = kSegmentJitterMs,
     .doc = "Maximum random time by which a new segment starts earlier, so that not all start at once."},
    {.name = "segment.ms", .type = kLong, .unit = kMilliseconds, .default_value = "604800000",
     .allowed = "[1,]", .synonyms = kSegmentMs,
     .doc = "Age at which a new segment starts, even if the old one is not full."},
    {.name = "tributary.protected", .type = kBoolean, .default_value = "false", .listed = false,
     .doc = "Refuse to delete the topic, and refuse DeleteRecords. Retention still applies. Internal topics are protected "
            "unless you set this to `false`."},
    {.name = "tributary.table", .type = kString, .default_value = "none", .allowed = "none|records|latest", .listed = false,
     .doc = "Keep an Iceberg table of the topic in the archive's object store: `records` has a row for each record, and "
            "`latest` one for each key. The topic is then archived too."},
    {.name = "unclean.leader.election.enable", .type = kBoolean, .default_value = "false",
     .synonyms = kUncleanLeaderElectionEnable,
     .doc = "Allow a replica outside the ISR to become leader if no in-sync replica is available. This loses records."},
};
// clang-format on

}  // namespace

std::span<const TopicSetting> topic_settings() { return kRows; }

}  // namespace tributary::config
