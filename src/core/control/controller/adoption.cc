#include "tributary/control/adoption.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "image/config_view.h"
#include "image/record_versions.h"
#include "plans/update_features.h"
#include "tributary/base/endpoint.h"
#include "tributary/control/image_builder.h"
#include "tributary/control/supported_features.h"
#include "tributary/quorum/snapshot_file.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {
namespace {

int16_t highest_level(std::string_view feature) {
  const auto known = std::ranges::find(supported_features(), feature, &SupportedFeature::name);
  return known == supported_features().end() ? int16_t{0} : known->max_level;
}

class Inquiry {
 public:
  Inquiry(const Image& image, NodeId self, std::span<const Uuid> log_directories, bool all_known)
      : image_(image), self_(self), log_directories_(log_directories), all_known_(all_known) {}

  std::vector<std::string> run_levels() {
    check_levels();
    check_metadata_level();
    return std::move(reasons_);
  }

  std::vector<std::string> run() {
    check_levels();
    check_metadata_level();
    check_brokers();
    image_.for_each_topic([&](const TopicPtr& topic) { check_replicas(*topic); });
    tell_of_replicas();
    return std::move(reasons_);
  }

 private:
  void check_levels() {
    std::string features;
    for (const auto& [name, level] : image_.features()) {
      const int16_t most = highest_level(name);
      if (name != kMetadataVersionFeature && level > most)
        features += fmt::format(" --feature {}={}", name, most);
    }
    if (features.empty()) return;
    reasons_.push_back(
        fmt::format("the cluster uses feature levels that this version does not support. While Apache Kafka "
                    "still runs it, run kafka-features.sh --bootstrap-server {} downgrade{}",
                    bootstrap_server(), features));
  }

  // Kafka lowers metadata.version only if no metadata would be lost, so a downgrade may be impossible.
  void check_metadata_level() {
    const int16_t level = metadata_version(image_);
    if (level > kMaxMetadataVersion) {
      reasons_.push_back(
          fmt::format("metadata.version is {}, but this version supports at most {}. Use a newer version of "
                      "Tributary: Kafka cannot lower metadata.version",
                      level, kMaxMetadataVersion));
    } else if (level < kMinMetadataVersion) {
      reasons_.push_back(
          fmt::format("metadata.version is {}, which is too old. While Apache Kafka still runs the cluster, "
                      "run kafka-features.sh --bootstrap-server {} upgrade --feature metadata.version={}",
                      level, bootstrap_server(), kNewClusterMetadataVersion));
    }
  }

  std::string bootstrap_server() const {
    auto broker = image_.find_broker(self_);
    if (!broker && !image_.brokers().empty()) broker = image_.brokers().begin()->second;
    if (!broker || broker->endpoints.empty()) return "HOST:PORT";
    return join_address(broker->endpoints.front().host, broker->endpoints.front().port);
  }

  void check_brokers() {
    for (const auto& [id, broker] : image_.brokers()) {
      if (id == self_ || broker->fenced) continue;
      reasons_.push_back(fmt::format(
          "broker {} still belongs to the cluster, which may have one node only. Move its replicas to broker "
          "{}, stop it and unregister it (kafka-cluster.sh unregister --id {})",
          raw(id), raw(self_), raw(id)));
    }
  }

  void check_replicas(const TopicImage& topic) {
    for (size_t i = 0; i < topic.partitions.size(); ++i) {
      const PartitionImage& partition = topic.partitions[i];
      if (partition.replicas != std::vector<NodeId>{self_}) {
        remember(elsewhere_, topic, i);
      } else if (all_known_ && !is_online(partition.directories.front(), log_directories_)) {
        remember(homeless_, topic, i);
      }
    }
  }

  struct Counted {
    std::string first;
    size_t count = 0;
  };
  static void remember(Counted& counted, const TopicImage& topic, size_t index) {
    if (counted.count++ == 0) counted.first = fmt::format("{}-{}", topic.name, index);
  }

  void tell_of_replicas() {
    if (elsewhere_.count > 0) {
      reasons_.push_back(fmt::format(
          "{} partitions have replicas on other nodes than broker {}, for example {}. The cluster may have "
          "one node only: reassign them to broker {} (kafka-reassign-partitions.sh)",
          elsewhere_.count, raw(self_), elsewhere_.first, raw(self_)));
    }
    if (homeless_.count > 0) {
      reasons_.push_back(
          fmt::format("{} partitions are in a log directory that is offline or missing from log.dirs, for "
                      "example {}. Add all directories of the node to log.dirs",
                      homeless_.count, homeless_.first));
    }
  }

  const Image& image_;
  NodeId self_;
  std::span<const Uuid> log_directories_;
  const bool all_known_;
  std::vector<std::string> reasons_;
  Counted elsewhere_;
  Counted homeless_;
};

// Kafka keeps the first records of a cluster here until 4.3.
std::string bootstrap_path(const std::string& directory) { return directory + "/bootstrap.checkpoint"; }

// From 4.4 on, they are in the snapshot before the first offset (KIP-1170).
std::string first_snapshot_path(const std::string& directory) {
  return fmt::format("{}/{}/{:020}-{:010}.checkpoint", directory, quorum::kMetadataDirectory, 0, 0);
}

// If the directory was formatted but never started, adds the feature levels that it was formatted with.
Result<ImagePtr> with_formatted_levels(ImagePtr image, const quorum::MetadataStoreOptions& store) {
  if (!image->features().empty()) return image;
  TRIBUTARY_ASSIGN(const auto formatted, read_formatted_records(*store.fs, store.log_dir));
  ImageBuilder builder(ReplayOptions{true}, *image);
  for (const std::string& value : formatted) TRIBUTARY_TRY(builder.apply(as_bytes(value)));
  return builder.publish(image->offset(), image->epoch());
}

// Reads the metadata in the directory. Then on_read() fails on purpose, so that the quorum does not start.
class Reader final : public quorum::Listener {
 public:
  Status on_snapshot(const quorum::SnapshotContent& snapshot) override {
    builder_.reset();
    for (const ByteView value : snapshot.values) TRIBUTARY_TRY(builder_.apply(value));
    last_offset_ = snapshot.end.offset - 1;
    last_epoch_ = snapshot.end.epoch;
    return {};
  }
  Status on_commit(const quorum::CommittedBatch& batch) override {
    for (const ByteView value : batch.values) TRIBUTARY_TRY(builder_.apply(value));
    last_offset_ = batch.last_offset;
    last_epoch_ = batch.epoch;
    return {};
  }
  Status on_read(int16_t kraft_version) override {
    found_.kraft_version = kraft_version;
    TRIBUTARY_ASSIGN(found_.image, builder_.publish(last_offset_, last_epoch_));
    read_ = true;
    return fail(Errc::kBusy, "only read");
  }
  Status on_leader(quorum::LeaderAndEpoch) override { return {}; }

  bool read() const { return read_; }
  FoundMetadata take() { return std::move(found_); }

 private:
  ImageBuilder builder_{ReplayOptions{true}};
  FoundMetadata found_;
  Offset last_offset_ = -1;
  LeaderEpoch last_epoch_ = kNoLeaderEpoch;
  bool read_ = false;
};

}  // namespace

Result<FoundMetadata> read_metadata(quorum::RaftOptions options, quorum::Moment now) {
  Reader reader;
  options.only_reads = true;
  const auto opened = quorum::open_raft_node(options, now, reader);
  if (!reader.read()) return tl::unexpected<Error>(opened.error());
  FoundMetadata found = reader.take();
  TRIBUTARY_ASSIGN(found.image, with_formatted_levels(found.image, options.store));
  return found;
}

Result<std::vector<std::string>> read_formatted_records(storage::FileSystem& fs,
                                                        const std::string& directory) {
  const std::string path =
      fs.exists(bootstrap_path(directory)) ? bootstrap_path(directory) : first_snapshot_path(directory);
  std::vector<std::string> records;
  if (!fs.exists(path)) return records;
  TRIBUTARY_ASSIGN(const auto file, quorum::read_snapshot_file(fs, path));
  for (const ByteView value : file->values) {
    TRIBUTARY_ASSIGN(const RecordFrame frame, parse_frame(value));
    if (frame.type != wire::metadata::FeatureLevelRecord::kType) {
      records.emplace_back(as_text(value));
      continue;
    }
    TRIBUTARY_ASSIGN(auto level, decode_record<wire::metadata::FeatureLevelRecord>(frame));
    level.feature_level = std::min(level.feature_level, highest_level(level.name));
    if (level.feature_level > 0) records.emplace_back(as_text(encode_record(level)));
  }
  return records;
}

Status move_formatted_records(storage::FileSystem& fs, const std::string& directory) {
  const std::string snapshot = first_snapshot_path(directory);
  if (!fs.exists(snapshot)) return {};
  const std::string folder = fmt::format("{}/{}", directory, quorum::kMetadataDirectory);
  TRIBUTARY_ASSIGN(const auto entries, fs.list(folder));
  if (entries.size() > 1) return {};
  // Opening the log reports a damaged file.
  if (const auto file = quorum::read_snapshot_file(fs, snapshot); !file || (*file)->voters) return {};
  TRIBUTARY_TRY(fs.rename(snapshot, bootstrap_path(directory)));
  TRIBUTARY_TRY(fs.remove_all(folder));
  return fs.sync_directory(directory);
}

std::vector<std::string> reasons_against(const Image& image, NodeId self,
                                         std::span<const Uuid> log_directories,
                                         bool all_directories_readable) {
  return Inquiry(image, self, log_directories, all_directories_readable).run();
}

Status check_serving_alone(ImagePtr image, const quorum::RaftOptions& voter,
                           std::span<const Uuid> log_directories, bool all_directories_readable) {
  TRIBUTARY_ASSIGN(image, with_formatted_levels(image, voter.store));
  const auto reasons = reasons_against(*image, voter.self.id, log_directories, all_directories_readable);
  if (reasons.empty()) return {};
  return fail(Errc::kUnsupported,
              fmt::format("cannot start on {}: {}", voter.store.log_dir, fmt::join(reasons, "; ")));
}

std::vector<std::string> reasons_against_joining(const Image& image) {
  return Inquiry(image, kNoNode, {}, true).run_levels();
}

std::string overruled_min_insync(const Image& image, const config::Values& values) {
  const std::string* valid = find_value(image.find_config(ResourceType::kBroker, ""), kMinInsyncReplicas);
  const std::string own = values.get_string(kMinInsyncReplicas);
  if (valid == nullptr || !values.is_set(kMinInsyncReplicas) || *valid == own) return "";
  return fmt::format(
      "{0} is {1} in this broker's configuration, but the cluster-wide value {2} takes precedence. To change "
      "that, run tributary config set --broker-defaults {0}={1}",
      kMinInsyncReplicas, own, *valid);
}

}  // namespace tributary::control
