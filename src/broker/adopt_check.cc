#include "tributary/broker/adopt_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cluster/node_directories.h"
#include "cluster/seeds.h"
#include "controller/quorum_settings.h"
#include "groups/group_census.h"
#include "tributary/config/resolve.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/adoption.h"
#include "tributary/control/current_settings.h"
#include "tributary/quorum/founding.h"
#include "tributary/security/rules.h"
#include "tributary/storage/overlay_file_system.h"
#include "tributary/storage/partition_survey.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::broker {
namespace {

namespace md = wire::metadata;
using storage::LogDirectory;

constexpr std::string_view kGroupTopic = "__consumer_offsets";
constexpr size_t kNamesShown = 10;

std::string bytes_text(uint64_t bytes) {
  constexpr std::string_view kUnits[] = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  size_t unit = 0;
  auto amount = static_cast<double>(bytes);
  for (; amount >= 1024 && unit + 1 < std::size(kUnits); ++unit) amount /= 1024;
  return fmt::format("{:.{}f} {}", amount, unit == 0 ? 0 : 1, kUnits[unit]);
}

std::string names_text(const std::vector<std::string>& names) {
  const size_t shown = std::min(names.size(), kNamesShown);
  std::string text =
      fmt::format("{}", fmt::join(names.begin(), names.begin() + static_cast<ptrdiff_t>(shown), ", "));
  if (shown < names.size()) text += fmt::format(" and {} more", names.size() - shown);
  return text;
}

std::string_view kept_name(uint16_t type) {
  switch (type) {
    case md::ClientQuotaRecord::kType:
      return "client quotas";
    case md::UserScramCredentialRecord::kType:
      return "SCRAM credentials";
    case md::DelegationTokenRecord::kType:
      return "delegation tokens";
    default:
      return {};
  }
}

class Check {
 public:
  Check(const config::Values& values, const Clock& clock) : values_(values), clock_(clock) {}

  AdoptCheck run() {
    if (Status looked = look(); !looked) against_.push_back(std::move(looked.error().message));
    for (const std::string& reason : against_) line("refused", reason);
    line("result",
         against_.empty() ? "the directory would be opened as it is" : "the directory would not be opened");
    return {std::move(text_), against_.empty()};
  }

 private:
  void line(std::string_view label, std::string_view what) {
    fmt::format_to(std::back_inserter(text_), "{:<14}{}\n", label, what);
  }

  Status look() {
    for (const std::string& path : config::log_dirs(values_)) TRIBUTARY_TRY(check_there(path));
    if (const std::string path = values_.get_string("metadata.log.dir"); !path.empty()) {
      TRIBUTARY_TRY(check_there(path));
    }
    TRIBUTARY_ASSIGN(directories_, NodeDirectories::open(fs_, values_, random_, is_member()));
    line("cluster", directories_.cluster_id);
    line("node", fmt::format("{}", raw(directories_.node_id)));
    for (const auto& directory : directories_.logs) tell_directory(*directory);
    quorum::RaftOptions options = voter_options();
    if (is_member()) {
      TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(values_));
      options.bootstrap = seeds.look_up().servers;
      options.knows_quorum =
          !config::is_cluster_controller(values_) || quorum::was_founded(fs_, directories_.metadata_path);
    }
    TRIBUTARY_ASSIGN(const control::FoundMetadata metadata,
                     control::read_metadata(options, {0, options.store.now}));
    image_ = metadata.image;
    tell_metadata(metadata);
    if (config::is_cluster_controller(values_) && metadata.kraft_version == 0) {
      against_.push_back(
          "the metadata log does not list its voters (kraft.version 0). While Apache Kafka still runs the "
          "controllers, run kafka-features.sh --bootstrap-server HOST:PORT upgrade --feature "
          "kraft.version=1");
    }
    TRIBUTARY_TRY(tell_partitions());
    tell_configs();
    tell_kept();
    auto reasons = is_member() ? control::reasons_against_joining(*image_)
                               : control::reasons_against(*image_, directories_.node_id, directories_.ids,
                                                          directories_.unreadable.empty());
    std::ranges::move(reasons, std::back_inserter(against_));
    return {};
  }

  // Returns whether this node belongs to a cluster with other controllers.
  bool is_member() const { return !config::is_single_node(values_); }

  // A start would begin a new cluster in an empty directory, but this check is about a directory of Kafka.
  Status check_there(const std::string& path) {
    if (disk_->exists(path + "/meta.properties")) return {};
    return fail(Errc::kInvalidArgument,
                fmt::format("{} is not a Kafka data directory: it has no meta.properties", path));
  }

  void tell_directory(const LogDirectory& directory) {
    const std::string epoch = directory.clean_broker_epoch()
                                  ? fmt::format(" (broker epoch {})", *directory.clean_broker_epoch())
                                  : "";
    line("directory",
         fmt::format("{}, id {}, {}", directory.path(), directory.identity()->directory_id.to_string(),
                     directory.was_clean() ? "stopped cleanly" + epoch
                                           : "not stopped cleanly: the next start recovers its logs"));
  }

  quorum::RaftOptions voter_options() {
    quorum::RaftOptions options = raft_options(values_);
    options.store.fs = &fs_;
    options.store.log_dir = directories_.metadata_path;
    options.store.now = clock_.wall_ms();
    options.self = {directories_.node_id, directories_.metadata_id, {}};
    options.founders = {options.self};
    options.cluster_id = directories_.cluster_id;
    options.random = &random_;
    return options;
  }

  void tell_metadata(const control::FoundMetadata& metadata) {
    const control::Image& image = *metadata.image;
    line("metadata", fmt::format("in {}, up to offset {} of epoch {}", directories_.metadata_path,
                                 image.offset(), raw(image.epoch())));
    std::string levels = fmt::format("kraft.version={}", metadata.kraft_version);
    for (const auto& [name, level] : image.features()) levels += fmt::format(", {}={}", name, level);
    line("levels", levels);
    for (const auto& [id, broker] : image.brokers()) {
      if (id == directories_.node_id) continue;
      line("other broker", fmt::format("{}, {}", raw(id), broker->fenced ? "fenced" : "not fenced"));
    }
  }

  // ---- partitions

  Status tell_partitions() {
    for (const auto& directory : directories_.logs) {
      TRIBUTARY_ASSIGN(const auto contents, directory->scan());
      deleted_ += contents.deleted.size();
      for (const auto& log : contents.logs) TRIBUTARY_TRY(survey(log));
    }
    line("topics", fmt::format("{} with {} partitions, {} on disk", image_->topic_count(),
                               image_->partition_count(), bytes_text(bytes_)));
    tell_compacted();
    line("groups", fmt::format("{}", groups_.groups()));
    if (!unfinished_.empty()) {
      line("transactions", fmt::format("open in {}: they continue, or are aborted when they time out",
                                       names_text(unfinished_)));
    }
    if (deleted_ > 0)
      line("deleted", fmt::format("{} partitions of deleted topics will be removed", deleted_));
    if (!strays_.empty())
      line("strays",
           fmt::format("belong to no topic and will be renamed to *-stray: {}", names_text(strays_)));
    return {};
  }

  Status survey(const storage::FoundLog& log) {
    if (log.name.topic == "__cluster_metadata") return {};
    const std::string name = fmt::format("{}-{}", log.name.topic, log.name.partition);
    const auto topic = image_->find_topic(log.name.topic);
    if (!topic || static_cast<size_t>(log.name.partition) >= topic->partitions.size()) {
      strays_.push_back(name);
      return {};
    }
    TRIBUTARY_ASSIGN(const auto found, storage::survey_partition(fs_, log.directory));
    bytes_ += found.bytes;
    if (found.open_transactions > 0) unfinished_.push_back(name);
    if (log.name.topic != kGroupTopic) return {};
    return storage::visit_batches(fs_, log.directory, [&](ByteView batch) { groups_.add(batch); });
  }

  void tell_compacted() {
    std::vector<std::string> compacted;
    image_->for_each_topic([&](const control::TopicPtr& topic) {
      const auto config = control::resolve_log_config(*image_, values_, directories_.node_id, topic->name);
      if (config.compact_policy) compacted.push_back(topic->name);
    });
    if (!compacted.empty()) line("compacted", names_text(compacted));
  }

  // ---- what is kept

  void tell_configs() {
    for (const auto& [resource, configs] : image_->configs()) {
      if (resource.type != control::ResourceType::kBroker) continue;
      for (const auto& [name, value] : *configs) {
        const config::Setting* setting = config::find_setting(name);
        const bool active = setting != nullptr && setting->standing == config::Standing::kActive;
        const bool secret = setting == nullptr || setting->secret();
        line("dynamic",
             fmt::format("{}: {}={}{}", resource.name.empty() ? "all brokers" : "broker " + resource.name,
                         name, secret ? "(hidden)" : value, active ? "" : ", kept without effect"));
      }
    }
  }

  void tell_kept() {
    std::map<std::string_view, size_t> counts;
    for (const auto& [key, value] : image_->kept_records()) {
      if (const auto name = kept_name(key.type); !name.empty()) ++counts[name];
    }
    for (const auto& [name, count] : counts) line("enforced", fmt::format("{} {}, kept", count, name));
    const size_t rules = image_->rules().size();
    if (rules == 0) return;
    const bool enforces = control::has_authorizer(values_);
    line(enforces ? "enforced" : "not enforced", fmt::format("{} access control entries, kept", rules));
    if (!control::accepts_rules(values_)) {
      against_.push_back(
          "the cluster has ACLs, which this node would not enforce; set authorizer.class.name and "
          "super.users, or "
          "set allow_unenforced_acls: true to start anyway");
    }
  }

  const config::Values& values_;
  const Clock& clock_;
  std::unique_ptr<storage::FileSystem> disk_ = storage::make_posix_file_system();
  storage::OverlayFileSystem fs_{*disk_};
  Random random_ = Random::from_system();
  NodeDirectories directories_;
  control::ImagePtr image_;
  GroupCensus groups_;
  uint64_t bytes_ = 0;
  size_t deleted_ = 0;
  std::vector<std::string> unfinished_;
  std::vector<std::string> strays_;
  std::vector<std::string> against_;
  std::string text_;
};

}  // namespace

AdoptCheck check_adoption(const config::Values& values, const Clock& clock) {
  return Check(values, clock).run();
}

}  // namespace tributary::broker
