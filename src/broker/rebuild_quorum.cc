#include "tributary/broker/rebuild_quorum.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "cluster/node_directories.h"
#include "cluster/seeds.h"
#include "controller/quorum_settings.h"
#include "controller/seed_survey.h"
#include "security/node_security.h"
#include "tributary/config/resolve.h"
#include "tributary/control/metadata_follower.h"
#include "tributary/control/rebuilt_metadata.h"
#include "tributary/quorum/rebuild.h"
#include "tributary/storage/overlay_file_system.h"

namespace tributary::broker {
namespace {

// Replays the survivor's log, and remembers when its last record was written.
class SurvivorLog final : public quorum::Listener {
 public:
  Status publish() { return follower_.publish(); }
  const control::ImagePtr& image() const { return follower_.image(); }

  Status on_snapshot(const quorum::SnapshotContent& snapshot) override {
    written_ = snapshot.last_contained_timestamp;
    return follower_.on_snapshot(snapshot);
  }
  Status on_commit(const quorum::CommittedBatch& batch) override {
    written_ = batch.timestamp;
    return follower_.on_commit(batch);
  }
  Status on_leader(quorum::LeaderAndEpoch) override { return {}; }
  std::string last_write() const { return fmt::format("{:%F %T} UTC", fmt::gmtime(written_ / 1000)); }

 private:
  control::MetadataFollower follower_{control::ReplayOptions{true}, 0};
  TimestampMs written_ = 0;
};

class Rebuild {
 public:
  Rebuild(const config::Values& values, const Clock& clock) : values_(values) {
    store_ = raft_options(values).store;
    store_.fs = &overlay_;
    store_.now = clock.wall_ms();
  }

  Status run(bool dry_run) {
    TRIBUTARY_TRY(read());
    tell_metadata();
    TRIBUTARY_TRY(tell_unknown_logs());
    if (remains_.voters.size() == 1 && remains_.voters[0].directory_id == directories_.metadata_id &&
        remains_.loss.empty()) {
      line("result", "this node is already the only voter; start it");
      return {};
    }
    TRIBUTARY_TRY(check_stopped());
    TRIBUTARY_ASSIGN(const quorum::Voter self, own_voter());
    TRIBUTARY_ASSIGN(const control::ImagePtr image, control::rebuilt_metadata(*log_.image()));
    if (!dry_run) store_.fs = disk_.get();
    TRIBUTARY_TRY(quorum::rebuild_quorum(store_, remains_, self, control::snapshot_source(*image)));
    line("result", dry_run ? "this node would become the only voter; nothing was changed"
                           : "this node is now the only voter. Start it, and then start all other nodes");
    if (!dry_run)
      line("then", "when all brokers are running, elect leaders: tributary topic elect --all --unclean");
    return {};
  }

  std::string take_text() { return std::move(text_); }

 private:
  void line(std::string_view label, std::string_view what) {
    fmt::format_to(std::back_inserter(text_), "{:<14}{}\n", label, what);
  }

  Status read() {
    std::string path = values_.get_string("metadata.log.dir");
    if (path.empty()) path = config::log_dirs(values_).front();
    const auto no_metadata = [&] {
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} has no metadata; run this on a node that has kept its disk", path));
    };
    if (!disk_->exists(fmt::format("{}/{}", path, quorum::kMetadataDirectory))) return no_metadata();
    auto opened = NodeDirectories::open(overlay_, values_, random_, true);
    if (!opened && opened.error().code == Errc::kBusy) opened.error().message += "; stop this node first";
    TRIBUTARY_ASSIGN(directories_, std::move(opened));
    store_.log_dir = directories_.metadata_path;
    TRIBUTARY_ASSIGN(remains_, quorum::read_remains(store_, directories_.metadata_id, log_));
    TRIBUTARY_TRY(log_.publish());
    if (log_.image()->features().empty()) return no_metadata();
    return {};
  }

  void tell_metadata() {
    const control::Image& image = *log_.image();
    std::vector<int32_t> voters;
    voters.reserve(remains_.voters.size());
    for (const quorum::Voter& voter : remains_.voters) voters.push_back(raw(voter.id));
    line("node", fmt::format("{} of cluster {}", raw(directories_.node_id), directories_.cluster_id));
    line("voters", fmt::format("{}", fmt::join(voters, ", ")));
    line("metadata", fmt::format("epoch {}, offset {}, last changed {}", raw(remains_.end.epoch),
                                 remains_.end.offset, log_.last_write()));
    line("kept", fmt::format("{} topics with {} partitions, {} brokers", image.topic_count(),
                             image.partition_count(), image.brokers().size()));
    line("may be lost", "changes of topics, settings and replicas that were made after " + log_.last_write());
    if (!remains_.loss.empty()) line("lost", remains_.loss);
  }

  Status tell_unknown_logs() {
    std::set<std::string> topics;
    for (const auto& directory : directories_.logs) {
      TRIBUTARY_ASSIGN(const auto contents, directory->scan());
      for (const auto& log : contents.logs) {
        const auto topic = log_.image()->find_topic(log.name.topic);
        const bool is_known = topic && static_cast<size_t>(log.name.partition) < topic->partitions.size();
        if (!is_known && log.name.topic != "__cluster_metadata") topics.insert(log.name.topic);
      }
    }
    if (!topics.empty()) {
      line("lost", fmt::format("the metadata lacks partitions of {}; their logs will be renamed to *-stray",
                               fmt::join(topics, ", ")));
    }
    return {};
  }

  // A controller that runs may belong to a working majority, or to a quorum that was rebuilt elsewhere.
  Status check_stopped() const {
    TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(values_));
    const SystemClock clock;
    const ApiTable no_apis({});
    Node node({values_, no_apis, no_apis, clock, {}, 0, 1});
    NodeSecurity security(node);
    TRIBUTARY_ASSIGN(const auto listeners, config::resolve_listeners(values_));
    TRIBUTARY_TRY(security.open(listeners));
    boost::asio::io_context context;
    SeedSurvey survey({context, node.to_controllers}, directories_.cluster_id, directories_.node_id);
    std::vector<std::string> running;
    survey.ask(addresses_of(remains_.voters, seeds.look_up().servers), [&](const auto& answers) {
      for (const PeerAnswer& answer : answers)
        running.push_back(join_address(answer.asked.host, answer.asked.port));
      context.stop();
    });
    context.run();
    if (running.empty()) return {};
    return fail(Errc::kInvalidArgument,
                fmt::format("a controller is running at {}; stop all nodes of the cluster first",
                            fmt::join(running, " and ")));
  }

  // The node writes its present address when it leads.
  Result<quorum::Voter> own_voter() const {
    if (!config::is_cluster_controller(values_)) {
      return fail(Errc::kInvalidArgument,
                  "this node is not a controller; set process.roles=broker,controller, a controller listener "
                  "and controller.quorum.bootstrap.servers");
    }
    TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(values_));
    quorum::Voter self{directories_.node_id, directories_.metadata_id, {}};
    for (const config::Listener& one : listeners.controller_advertised)
      self.endpoints.push_back({one.name, one.host.empty() ? "localhost" : one.host, one.port});
    return self;
  }

  const config::Values& values_;
  const std::unique_ptr<storage::FileSystem> disk_ = storage::make_posix_file_system();
  storage::OverlayFileSystem overlay_{*disk_};
  Random random_ = Random::from_system();
  quorum::MetadataStoreOptions store_;
  NodeDirectories directories_;
  SurvivorLog log_;
  quorum::Remains remains_;
  std::string text_;
};

}  // namespace

RebuildReport rebuild_quorum(const config::Values& values, const Clock& clock, bool dry_run) {
  Rebuild rebuild(values, clock);
  Status outcome = rebuild.run(dry_run);
  return {rebuild.take_text(), std::move(outcome)};
}

}  // namespace tributary::broker
