#include "security/node_sasl.h"

#include <spdlog/spdlog.h>

#include "security/check_sasl.h"
#include "security/node_users.h"
#include "tributary/control/scram_users.h"

namespace tributary::broker {
namespace {

// The node's login at one listener. A reload may give it another password.
class ReloadedClient final : public sasl::Client {
 public:
  ReloadedClient(std::string listener, bool of_controllers, OwnLogin login)
      : listener_(std::move(listener)),
        of_controllers_(of_controllers),
        mechanism_(login.mechanism),
        login_(std::move(login)) {}

  std::string_view mechanism() const override { return mechanism_; }
  Result<std::unique_ptr<sasl::ClientExchange>> begin(const std::string& host,
                                                      bool may_block) const override {
    std::unique_lock lock(mutex_);
    const auto client = login_.client;
    lock.unlock();
    return client->begin(host, may_block);
  }

  Status reload(const config::Values& values) {
    TRIBUTARY_ASSIGN(OwnLogin next, own_login(values, listener_, of_controllers_));
    const std::lock_guard lock(mutex_);
    if (next.context != login_.context) std::swap(login_, next);
    return {};
  }

 private:
  const std::string listener_;
  const bool of_controllers_;
  const std::string mechanism_;
  mutable std::mutex mutex_;
  OwnLogin login_;
};

}  // namespace

struct NodeSasl::Impl {
  struct Served {
    std::string listener;
    bool for_controllers;
    std::shared_ptr<NodeUsers> users;
    std::shared_ptr<sasl::ListenerServer> server;
  };

  void warn_of_missing_users(const control::Image& image) const {
    std::vector<std::string> missing;
    for (const auto& [name, password] : initial_users(*context.values).value_or(sasl::JaasOptions{})) {
      if (!control::find_scram_user(image, static_cast<int8_t>(sasl::ScramHash::kSha256), name) &&
          !control::find_scram_user(image, static_cast<int8_t>(sasl::ScramHash::kSha512), name))
        missing.push_back(name);
    }
    if (missing.empty()) return;
    spdlog::warn(
        "{} counts only when a cluster is founded, and this one has no user {}: create it with tributary "
        "user, "
        "or remove it from the setting",
        kInitialUsers, fmt::join(missing, ", "));
  }

  // Apache Kafka's controllers may have stored them.
  void warn_of_dynamic_settings(const control::Image& image) {
    const auto* settings =
        image.find_config(control::ResourceType::kBroker, std::to_string(raw(context.node_id)));
    std::vector<std::string> names;
    for (const auto& [name, value] : settings != nullptr ? *settings : kNoSettings)
      if (name.find("sasl.") != std::string::npos) names.push_back(name);
    if (std::exchange(dynamic_names, names) == names || names.empty()) return;
    spdlog::warn(
        "the cluster's metadata sets {}, but this broker reads SASL settings only from its files: set them "
        "there",
        fmt::join(names, ", "));
  }

  static inline const control::ConfigMap kNoSettings;

  ShardContext& context;
  std::vector<Served> served = {};
  std::vector<std::shared_ptr<ReloadedClient>> clients = {};
  bool has_metadata = false;
  std::vector<std::string> dynamic_names = {};
};

NodeSasl::NodeSasl(ShardContext& context) : impl_(std::make_unique<Impl>(Impl{context})) {}
NodeSasl::~NodeSasl() = default;

Result<std::shared_ptr<const sasl::Server>> NodeSasl::server(const config::Listener& listener) {
  const config::Values& values = *impl_->context.values;
  TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(values));
  Impl::Served served{listener.name, std::ranges::count(listeners.controller, listener.name) > 0,
                      std::make_shared<NodeUsers>(values), nullptr};
  if (served.for_controllers) TRIBUTARY_TRY(served.users->read_logins(values, listener.name));
  const auto warn = [name = listener.name](const std::string& text) {
    spdlog::warn("listener {}: {}", name, text);
  };
  TRIBUTARY_ASSIGN(served.server,
                   sasl::make_server(values, listener.name, {impl_->context.clock, served.users, warn}));
  return impl_->served.emplace_back(std::move(served)).server;
}

Result<std::shared_ptr<const sasl::Client>> NodeSasl::client(const std::string& listener,
                                                             bool of_controllers) {
  TRIBUTARY_ASSIGN(OwnLogin login, own_login(*impl_->context.values, listener, of_controllers));
  return impl_->clients.emplace_back(
      std::make_shared<ReloadedClient>(listener, of_controllers, std::move(login)));
}

void NodeSasl::reconfigure(const control::ImagePtr& image) {
  Impl& impl = *impl_;
  if (impl.served.empty() || image->features().empty()) return;
  for (const Impl::Served& one : impl.served) one.users->set_image(image, impl.context.cluster_id);
  if (!std::exchange(impl.has_metadata, true)) impl.warn_of_missing_users(*image);
  impl.warn_of_dynamic_settings(*image);
}

void NodeSasl::reload() {
  const config::Values& values = *impl_->context.values;
  const auto note = [](const Status& done) {
    if (!done) spdlog::error("cannot reload logins, so the previous ones stay: {}", done.error().message);
  };
  for (const Impl::Served& one : impl_->served) {
    Status done = one.server->reload(values);
    if (done && one.for_controllers) done = one.users->read_logins(values, one.listener);
    note(done);
  }
  for (const auto& client : impl_->clients) note(client->reload(values));
}

void NodeSasl::report(MetricSink& sink) const {
  for (const Impl::Served& one : impl_->served) one.server->report(sink);
}

}  // namespace tributary::broker
