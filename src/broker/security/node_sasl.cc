#include "security/node_sasl.h"

#include <spdlog/spdlog.h>

#include "security/check_sasl.h"
#include "security/node_users.h"
#include "shard/access_control.h"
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
    TRIBUTARY_TRY(check_stays_super_user(values, sasl::password_login(mechanism_, next.context)));
    const std::lock_guard lock(mutex_);
    if (next.context != login_.context) std::swap(login_, next);
    return {};
  }

  const std::string& listener() const { return listener_; }
  std::optional<sasl::PasswordLogin> password_login() const {
    const std::lock_guard lock(mutex_);
    return sasl::password_login(mechanism_, login_.context);
  }

 private:
  // The file may name the new user in super.users, but that setting counts only from the next start.
  Status check_stays_super_user(const config::Values& running,
                                const std::optional<sasl::PasswordLogin>& next) const {
    const auto authorizer = authorizer_of(running);
    const auto is_super = [&](const auto& login) {
      return authorizer->is_super_user(security::Principal::of_user(login->user));
    };
    const auto present = password_login();
    if (!authorizer || !present || !next || !is_super(present) || is_super(next)) return {};
    return fail(
        Errc::kInvalidArgument,
        fmt::format("User:{} was not in super.users when this node started; add it on all nodes, and restart "
                    "them one after the other before they log in with it",
                    next->user));
  }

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

  // Connections that are open go on, so nothing else would show this before the next restart.
  void check_own_user() {
    const auto own = std::ranges::find(clients, context.inter_broker_listener, &ReloadedClient::listener);
    const auto at = std::ranges::find(served, context.inter_broker_listener, &Served::listener);
    const auto hash = own == clients.end() ? std::nullopt : sasl::scram_hash_of((*own)->mechanism());
    const auto login = hash && at != served.end() ? (*own)->password_login() : std::nullopt;
    if (!login || login->by_token) return;
    auto stored = at->users->find(*hash, login->user);
    if (std::exchange(checked_credentials, stored) == stored) return;
    const auto fits = [&](const sasl::ScramCredential& one) {
      const std::string salted = sasl::salted_password(*hash, login->password, one.salt, one.iterations);
      return sasl::scram_credential(*hash, salted, one.salt, one.iterations) == one;
    };
    if (std::ranges::any_of(stored, fits)) return context.problems.clear(kOwnLogin);
    context.problems.raise(
        {std::string(kOwnLogin), "",
         fmt::format("this node logs in at other brokers as {0}, but {1}, so its next connections fail; run: "
                     "tributary user {2} {0}",
                     login->user, stored.empty() ? "there is no such user" : "that user has another password",
                     stored.empty() ? "create" : "passwd"),
         context.is_single_node ? HealthProblem::Severity::kWarning : HealthProblem::Severity::kUnhealthy});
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

  static constexpr std::string_view kOwnLogin = "own_login";
  static inline const control::ConfigMap kNoSettings;

  ShardContext& context;
  std::vector<Served> served = {};
  std::vector<std::shared_ptr<ReloadedClient>> clients = {};
  bool has_metadata = false;
  std::optional<std::vector<sasl::ScramCredential>> checked_credentials = {};  // of the node's own user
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
  impl.check_own_user();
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
  impl_->checked_credentials.reset();
  if (impl_->has_metadata) impl_->check_own_user();
}

void NodeSasl::report(MetricSink& sink) const {
  for (const Impl::Served& one : impl_->served) one.server->report(sink);
}

}  // namespace tributary::broker
