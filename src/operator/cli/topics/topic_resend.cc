#include "topics/topic_resend.h"

#include <fmt/format.h>

#include <filesystem>

#include "topics/segment_folder.h"
#include "tributary/base/parse_number.h"
#include "tributary/client/interrupt.h"
#include "tributary/control/topic_names.h"
#include "tributary/ops/batches.h"
#include "tributary/ops/topics.h"
#include "tributary/storage/truncated_records.h"
#include "tributary/wire/single_produce.h"

namespace tributary::cli {
namespace {

constexpr size_t kResendBatchBytes = 16
                                     << 10;  // the default of Kafka's producer, so that every topic takes it

// A file in the folder says how far its records were sent, so that a repeated command goes on from there.
class ResendProgress {
 public:
  ResendProgress(const std::string& folder, const Uuid& topic, int32_t partition)
      : path_(fmt::format("{}/resent-{}-{}", folder, topic.to_string(), partition)) {}

  // Returns the first offset that was not sent.
  Result<Offset> read() {
    if (!fs_->exists(path_)) return 0;
    TRIBUTARY_ASSIGN(const std::string text, storage::read_file(*fs_, path_));
    const auto offset = parse_number<Offset>(text);
    if (!offset)
      return fail(Errc::kCorruption,
                  path_ + " does not contain an offset; delete it to send all records again");
    return *offset;
  }
  Status write(Offset next) {
    Status written = storage::write_file_atomically(*fs_, path_, std::to_string(next));
    if (!written) written.error().message += "; run this command as the broker's operating system user";
    return written;
  }

 private:
  const std::unique_ptr<storage::FileSystem> fs_ = storage::make_posix_file_system();
  const std::string path_;
};

class Resender {
 public:
  // With `dry_run` it only counts.
  Resender(Cluster& cluster, PartitionId target, ResendProgress& progress, Offset from, bool dry_run)
      : cluster_(cluster), target_(std::move(target)), progress_(progress), from_(from), dry_run_(dry_run) {}

  Status add(const wire::BatchView& batch);
  Status flush();
  uint64_t sent() const { return sent_; }
  uint64_t sent_before() const { return sent_before_; }

 private:
  Status produce(ByteView batch);
  Result<wire::ErrorCode> produce_once(ByteView batch);

  Cluster& cluster_;
  const PartitionId target_;
  ResendProgress& progress_;
  const Offset from_;
  const bool dry_run_;
  int32_t leader_ = -1;
  std::optional<wire::BatchBuilder> builder_;
  Offset next_ = 0;  // after the last record in the builder
  std::vector<uint8_t> scratch_;
  uint64_t sent_ = 0;
  uint64_t sent_before_ = 0;
};

Status Resender::add(const wire::BatchView& batch) {
  TRIBUTARY_ASSIGN(const ByteView plain, wire::plain_records(batch, scratch_, kInflatedLimit));
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (offset < from_) {
      ++sent_before_;
      continue;
    }
    if (builder_ && builder_->size_so_far() + static_cast<size_t>(record->size) > kResendBatchBytes)
      TRIBUTARY_TRY(flush());
    if (!builder_) builder_.emplace(wire::BatchOptions{.codec = static_cast<wire::Codec>(batch.codec_id())});
    builder_->append(wire::timestamp_of(batch, *record), *record);
    next_ = offset + 1;
  }
  if (!records.ok())
    return fail(Errc::kCorruption, fmt::format("the batch at offset {} is malformed", batch.base_offset()));
  return {};
}

Status Resender::flush() {
  if (!builder_) return {};
  if (Interrupt::count() > 0) return fail(Errc::kCancelled, "interrupted");
  if (!dry_run_) TRIBUTARY_TRY(produce(builder_->build()));
  sent_ += static_cast<uint64_t>(builder_->count());
  builder_.reset();
  return dry_run_ ? Status{} : progress_.write(next_);
}

// Tries again only after errors which say that nothing was appended.
Status Resender::produce(ByteView batch) {
  for (const Deadline end = cluster_.deadline();; leader_ = -1) {
    TRIBUTARY_ASSIGN(const wire::ErrorCode code, produce_once(batch));
    if (code == wire::ErrorCode::kNone) return {};
    const bool may_pass =
        code == wire::ErrorCode::kLeaderNotAvailable || code == wire::ErrorCode::kNotEnoughReplicas;
    if (!may_pass || !Cluster::pause(end)) {
      return fail(Errc::kBusy,
                  fmt::format("{} partition {}: {}", target_.first, target_.second, wire::error_name(code)));
    }
  }
}

Result<wire::ErrorCode> Resender::produce_once(ByteView batch) {
  if (leader_ < 0) {
    TRIBUTARY_ASSIGN(const Metadata metadata, cluster_.metadata(std::vector{target_.first}));
    const TopicInfo* topic = metadata.find(target_.first);
    const PartitionInfo* partition = topic != nullptr ? topic->find(target_.second) : nullptr;
    if (partition == nullptr) return wire::ErrorCode::kUnknownTopicOrPartition;
    leader_ = partition->leader;
    if (leader_ < 0) return wire::ErrorCode::kLeaderNotAvailable;
  }
  const auto request = wire::single_produce(target_.first, target_.second, batch, cluster_.timeout_ms());
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster_.ask<wire::ProduceResponse>(leader_, request, wire::kLastProduceByName));
  TRIBUTARY_ASSIGN(const auto* outcome, wire::single_outcome(*answer));
  return outcome->error_code;
}

// The folder's name says where its records came from.
Result<PartitionId> resend_target(const TopicResendOptions& options) {
  std::filesystem::path path = std::filesystem::path(options.folder).lexically_normal();
  if (!path.has_filename()) path = path.parent_path();
  const auto named = storage::parse_truncated_folder(path.filename().string());
  if (!named && (options.topic.empty() || options.partition < 0)) {
    return fail(
        Errc::kInvalidArgument,
        fmt::format(
            "cannot derive the topic and partition from the directory name {}; give --topic and --partition",
            path.filename().string()));
  }
  return PartitionId(options.topic.empty() ? named->partition.topic : options.topic,
                     options.partition < 0 ? named->partition.partition : options.partition);
}

}  // namespace

Status topic_resend(Session& session, const TopicResendOptions& options) {
  TRIBUTARY_ASSIGN(const PartitionId target, resend_target(options));
  if (control::is_internal_topic(target.first))
    return fail(Errc::kInvalidArgument, fmt::format("resending records to the internal topic {} would "
                                                    "restore outdated state; delete the directory instead",
                                                    target.first));
  TRIBUTARY_ASSIGN(const Metadata found, find_topics(session, {target.first}, false));
  if (found.topics.empty()) return {};
  if (found.topics.front().find(target.second) == nullptr)
    return fail(Errc::kNotFound, fmt::format("{} has no partition {}; choose one with --partition",
                                             target.first, target.second));
  ResendProgress progress(options.folder, found.topics.front().id, target.second);
  TRIBUTARY_ASSIGN(const Offset from, progress.read());
  TRIBUTARY_TRY(storage::make_posix_file_system()->list(options.folder));
  if (!options.dry_run) TRIBUTARY_TRY(progress.write(from));
  Resender resender(session.cluster(), target, progress, from, options.dry_run);
  const auto uncommitted =
      read_segment_folder(options.folder, [&](const wire::BatchView& batch) { return resender.add(batch); });
  if (const Status done = uncommitted ? resender.flush() : tl::unexpected(uncommitted.error()); !done) {
    session.report.close_with(
        fmt::format("{} records were sent; repeat the command to send the rest", resender.sent()));
    return done;
  }
  Table table({"TOPIC", "PARTITION", options.dry_run ? "TO-SEND" : "SENT", "SENT-BEFORE", "UNCOMMITTED"});
  table.add({target.first, std::to_string(target.second), std::to_string(resender.sent()),
             std::to_string(resender.sent_before()), std::to_string(*uncommitted)});
  session.out.show(table, {{"topic", target.first},
                           {"partition", target.second},
                           {"records", resender.sent()},
                           {"sent_before", resender.sent_before()},
                           {"uncommitted", *uncommitted}});
  return {};
}

}  // namespace tributary::cli
