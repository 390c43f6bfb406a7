// join_cluster --bootstrap HOST:PORT --cluster-id ID --node N --dir DIR [--seconds S] [--port P]: a broker
// that holds nothing, under the controllers of another: follows the metadata log, registers, is unfenced,
// leaves after S seconds (10) by a controlled shutdown. Prints what it sees, one line each.
#include <fmt/core.h>

#include <cstring>
#include <map>
#include <string>

#include "broker/cluster/cluster_member.h"
#include "broker/cluster/observer_source.h"
#include "tributary/config/load.h"

namespace {

using namespace tributary;

std::string_view name_of(control::BrokerLife life) {
  constexpr std::string_view kNames[] = {"starting", "recovery", "running", "shutting-down", "gone"};
  return kNames[static_cast<size_t>(life)];
}

class Joiner {
 public:
  explicit Joiner(std::map<std::string, std::string> options) : options_(std::move(options)) {}

  int run() {
    loaded_ = config::load({}, config::real_surroundings());
    broker::ClusterMemberOptions options = member_options();
    broker::ObserverSource source({context_, {}}, observer_options(options.life), {}, clock_);
    member_.emplace(net::Peers{context_, {}}, std::move(options), source, events());
    if (Status opened = member_->open(); !opened) return tell(opened);
    member_->start();
    context_.run();
    if (Status closed = member_->close(); !closed) return tell(closed);
    return tell(outcome_);
  }

 private:
  std::string option(const std::string& name, const std::string& otherwise) const {
    const auto at = options_.find(name);
    return at == options_.end() ? otherwise : at->second;
  }

  quorum::ObserverOptions observer_options(const control::BrokerLifecycleOptions& life) {
    const std::string bootstrap = option("bootstrap", "127.0.0.1:9093");
    const size_t colon = bootstrap.rfind(':');
    quorum::ObserverOptions made;
    made.store = {.fs = fs_.get(), .log_dir = option("dir", "."), .now = clock_.wall_ms()};
    made.self = life.node;
    made.directory_id = life.log_directories.front();
    made.cluster_id = life.cluster_id;
    made.bootstrap = {
        {"", bootstrap.substr(0, colon), static_cast<uint16_t>(std::stoi(bootstrap.substr(colon + 1)))}};
    made.listener = "CONTROLLER";
    made.random = &random_;
    return made;
  }

  broker::ClusterMemberOptions member_options() {
    broker::ClusterMemberOptions made;
    made.life.node = NodeId{std::stoi(option("node", "10"))};
    made.life.cluster_id = option("cluster-id", "");
    made.life.incarnation = Uuid::generate(random_);
    made.life.endpoints = {
        {"PLAINTEXT", "127.0.0.1", static_cast<uint16_t>(std::stoi(option("port", "9092"))), 0}};
    made.life.rack = "r10";
    made.life.log_directories = {Uuid::generate(random_)};
    made.life.random = &random_;
    made.values = std::make_shared<const config::Values>(loaded_.values);
    made.clock = &clock_;
    return made;
  }

  broker::ClusterMember::Events events() {
    return {[this](const control::ImagePtr& image) { on_image(image); },
            [this](control::BrokerLife life) { on_life(life); },
            [](int64_t) {},
            [](int64_t) {},
            [] {},
            [] {},
            [](const auto&) {},
            [this](Status why) {
              outcome_ = std::move(why);
              context_.stop();
            }};
  }

  void on_image(const control::ImagePtr& image) {
    const auto self = image->find_broker(NodeId{std::stoi(option("node", "10"))});
    fmt::print("image offset={} topics={} brokers={} self={}\n", image->offset(), image->topic_count(),
               image->brokers().size(),
               !self          ? "unknown"
               : self->fenced ? "fenced"
                              : "unfenced");
    std::fflush(stdout);
  }

  void on_life(control::BrokerLife life) {
    fmt::print("life {} epoch={}\n", name_of(life), member_->life().epoch());
    std::fflush(stdout);
    if (life == control::BrokerLife::kRecovery) {
      boost::asio::post(context_, [this] { member_->set_ready(); });
    } else if (life == control::BrokerLife::kRunning) {
      leave_.expires_after(std::chrono::seconds(std::stoi(option("seconds", "10"))));
      leave_.async_wait([this](const boost::system::error_code&) { member_->begin_shutdown(); });
    }
  }

  static int tell(const Status& status) {
    fmt::print("end {}\n", status ? "ok" : status.error().message);
    return status ? 0 : 1;
  }

  std::map<std::string, std::string> options_;
  boost::asio::io_context context_;
  boost::asio::steady_timer leave_{context_};
  std::unique_ptr<storage::FileSystem> fs_ = storage::make_posix_file_system();
  SystemClock clock_;
  Random random_ = Random::from_system();
  config::LoadResult loaded_;
  std::optional<broker::ClusterMember> member_;
  Status outcome_;
};

}  // namespace

int main(int argc, char** argv) {
  std::map<std::string, std::string> options;
  for (int i = 1; i + 1 < argc; i += 2) {
    if (std::strncmp(argv[i], "--", 2) != 0) return 2;
    options.emplace(argv[i] + 2, argv[i + 1]);
  }
  return Joiner(std::move(options)).run();
}
