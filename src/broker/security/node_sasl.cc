#include "security/node_sasl.h"

#include <spdlog/spdlog.h>

#include "security/check_sasl.h"
#include "security/login_watch.h"
#include "security/node_users.h"
#include "shard/access_control.h"
#include "shard/shard.h"
#include "shard/state_directory.h"
#include "tributary/base/mutex.h"
#include "tributary/control/delegation_tokens.h"

namespace tributary::broker {

// The node's login at one listener. A reload may give it another password.
class ReloadedClient final : public sasl::Client {
 public:
  ReloadedClient(std::string listener, bool of_controllers, OwnLogin login)
      : listener_(std::move(listener)),
        of_controllers_(of_controllers),
        mechanism_(login.mechanism),
        first_(login.context),
        login_(std::move(login)) {}

  std::string_view mechanism() const override { return mechanism_; }
  Result<std::unique_ptr<sasl::ClientExchange>> begin(const std::string& host,
                                                      bool may_block) const override {
    Lock lock(mutex_);
    const auto client = login_.client;
    lock.unlock();
    return client->begin(host, may_block);
  }

  Status reload(const config::Values& values) {
    TRIBUTARY_ASSIGN(OwnLogin next, own_login(values, listener_, of_controllers_));
    TRIBUTARY_TRY(check_stays_super_user(values, sasl::password_login(mechanism_, next.context)));
    const Lock lock(mutex_);
    if (next.context != login_.context) std::swap(login_, next);
    return {};
  }

  // Returns the login that reload() would take.
  Result<std::unique_ptr<ReloadedClient>> successor(const config::Values& values) const {
    TRIBUTARY_ASSIGN(OwnLogin next, own_login(values, listener_, of_controllers_));
    TRIBUTARY_TRY(check_stays_super_user(values, sasl::password_login(mechanism_, next.context)));
    return std::make_unique<ReloadedClient>(listener_, of_controllers_, std::move(next));
  }

  const std::string& listener() const { return listener_; }
  std::optional<sasl::PasswordLogin> password_login() const {
    const Lock lock(mutex_);
    return sasl::password_login(mechanism_, login_.context);
  }
  bool is_of_controllers() const { return of_controllers_; }
  bool has_changed() const {
    const Lock lock(mutex_);
    return login_.context != first_;
  }
  bool contradicts_plain_users() const {
    const auto login = password_login();
    const Lock lock(mutex_);
    const sasl::JaasModule* plain = login_.context.find(sasl::kPlainModule);
    if (!login || mechanism_ != "PLAIN" || plain == nullptr) return false;
    const auto admitted = plain->options.find("user_" + login->user);
    if (admitted != plain->options.end()) return admitted->second != login->password;
    return std::ranges::any_of(plain->options,
                               [](const auto& one) { return one.first.starts_with("user_"); });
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
    return fail(Errc::kInvalidArgument,
                fmt::format("User:{} was not in super.users when this node started; add it on all nodes, and "
                            "do a rolling restart before the nodes authenticate as that user",
                            next->user));
  }

  const std::string listener_;
  const bool of_controllers_;
  const std::string mechanism_;
  const sasl::LoginContext first_;
  mutable Mutex mutex_;
  OwnLogin login_ GUARDED_BY(mutex_);
};

namespace {

bool has_lost_logins(const control::Image& before, const control::Image& after) {
  bool has = false;
  control::KeptRecords::for_each_difference(
      before.kept_records(), after.kept_records(), [&](const auto* was, const auto* is) {
        has |= was != nullptr && (is == nullptr || was->first.type == control::TokenRecord::kType);
      });
  return has;
}

void close_revoked_connections(Shard& shard) {
  std::vector<std::shared_ptr<net::Connection>> revoked;
  shard.for_each_connection([&](net::Connection& connection) {
    if (connection.has_revoked_login()) revoked.push_back(connection.shared_from_this());
  });
  for (const auto& connection : revoked) connection->close("its user or its token was deleted");
  if (!revoked.empty()) spdlog::info("closed {} connection(s) of deleted users or tokens", revoked.size());
}

void close_revoked_connections(Node& node) {
  for (auto& shard : node.shards) shard->post([&shard = *shard] { close_revoked_connections(shard); });
}

}  // namespace

struct NodeSasl::Impl {
  struct Served {
    std::string listener;
    bool for_controllers;
    std::shared_ptr<NodeUsers> users;
    std::shared_ptr<sasl::ListenerServer> server;
    sasl::LoginContext plain = {};  // as the server has read it

    void note_plain_users(const config::Values& values) {
      plain = sasl::server_context(values, listener, "PLAIN").value_or(sasl::LoginContext{});
    }
  };

  enum class Match { kNoUser, kOtherPassword, kSame };

  // Hashing a password takes milliseconds, so it is repeated only if the user has changed.
  Match compare(crypto::Hash hash, const std::string& user, const std::string& password) {
    const auto stored = stored_credential(newest, hash, user);
    if (!stored) return Match::kNoUser;
    crypto::ScramCredential& hashed = hashed_passwords[{hash, user, password}];
    if (hashed.salt != stored->salt || hashed.iterations != stored->iterations) {
      const std::string salted = crypto::salted_password(hash, password, stored->salt, stored->iterations);
      hashed = crypto::scram_credential(hash, salted, stored->salt, stored->iterations);
    }
    return hashed == *stored ? Match::kSame : Match::kOtherPassword;
  }

  void check_initial_users() {
    std::vector<std::string> outdated;
    for (const auto& [name, password] : initial_users(*node.values).value_or(sasl::JaasOptions{})) {
      if (compare(crypto::Hash::kSha256, name, password) != Match::kSame &&
          compare(crypto::Hash::kSha512, name, password) != Match::kSame)
        outdated.push_back(name);
    }
    if (outdated.empty()) return node.problems.clear(kOutdatedUsers);
    node.problems.raise(
        {std::string(kOutdatedUsers), "",
         fmt::format("{} applies only when a cluster is bootstrapped. This cluster has no user {} with that "
                     "password, but a controller would still accept the password during startup; remove the "
                     "user from the setting and restart this node",
                     kInitialUsers, fmt::join(outdated, ", ")),
         HealthProblem::Severity::kWarning});
  }

  // Returns why other nodes would refuse this login, or an empty text.
  std::string fault_of(const ReloadedClient& own) {
    const auto login = own.password_login();
    if (!login || login->by_token) return "";
    if (own.contradicts_plain_users())
      return fmt::format(
          "its option user_{} is missing or has a different password; correct this node's configuration file",
          login->user);
    const auto hash = crypto::scram_hash_of(own.mechanism());
    const Match match = hash ? compare(*hash, login->user, login->password) : Match::kSame;
    if (match == Match::kOtherPassword)
      return "that user has a different password; correct this node's configuration file, or if all nodes "
             "report this, run: tributary user passwd " +
             login->user;
    // Controllers also admit the login in their own file.
    if (match == Match::kSame || own.is_of_controllers()) return "";
    return "there is no such user; run: tributary user create " + login->user;
  }

  // Says why the logins in the files would lock this node out. If the present ones do, nothing can be lost.
  std::string find_lockout() {
    for (const auto& own : clients) {
      const auto next = own->successor(*node.values);
      const std::string fault = next && newest && fault_of(*own).empty() ? fault_of(**next) : "";
      if (!fault.empty())
        return fmt::format("this node would authenticate on listener {} as {}, but {}", own->listener(),
                           (*next)->password_login()->user, fault);
    }
    return "";
  }

  // Connections go on after a change of the password, so nothing else would show this before the next
  // restart.
  void check_own_logins() {
    for (const auto& own : clients) {
      const std::string fault = fault_of(*own);
      if (fault.empty()) {
        node.problems.clear(kOwnLogin, own->listener());
        continue;
      }
      // Controllers that have admitted this login have it in their files, too.
      const bool has_worked = own->is_of_controllers() && !own->has_changed();
      node.problems.raise(
          {std::string(kOwnLogin), own->listener(),
           fmt::format("this node's next connections to listener {} {} fail: it authenticates as {}, but {}",
                       own->listener(), has_worked ? "may" : "will", own->password_login()->user, fault),
           node.is_single_node || has_worked ? HealthProblem::Severity::kWarning
                                             : HealthProblem::Severity::kUnhealthy});
    }
  }

  // Apache Kafka's controllers may have stored them.
  void warn_of_dynamic_settings(const control::Image& image) {
    const auto* settings =
        image.find_config(control::ResourceType::kBroker, std::to_string(raw(node.node_id)));
    std::vector<std::string> names;
    for (const auto& [name, value] : settings != nullptr ? *settings : kNoSettings)
      if (name.find("sasl.") != std::string::npos) names.push_back(name);
    if (std::exchange(dynamic_names, names) == names || names.empty()) return;
    spdlog::warn(
        "the cluster's metadata sets {}, but this broker reads SASL settings only from its configuration "
        "files: set them there",
        fmt::join(names, ", "));
  }

  static constexpr std::string_view kOwnLogin = "own_login";
  static constexpr std::string_view kOutdatedUsers = "outdated_initial_users";
  static constexpr std::string_view kRefusedLogins = "logins_not_reloaded";
  static inline const control::ConfigMap kNoSettings;

  Node& node;
  std::vector<Served> served = {};
  std::vector<std::shared_ptr<ReloadedClient>> clients = {};
  control::ImagePtr newest = {};
  std::map<std::tuple<crypto::Hash, std::string, std::string>, crypto::ScramCredential> hashed_passwords = {};
  std::vector<std::string> dynamic_names = {};
  std::unique_ptr<LoginWatch> watch = std::make_unique<LoginWatch>(node.problems, node.jobs);
  bool is_reload_held = false;  // until the metadata has the login of the files
};

NodeSasl::NodeSasl(Node& node) : impl_(std::make_unique<Impl>(Impl{node})) {}
NodeSasl::~NodeSasl() = default;

Result<std::shared_ptr<const sasl::Server>> NodeSasl::server(const config::Listener& listener) {
  const config::Values& values = *impl_->node.values;
  TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(values));
  Impl::Served served{listener.name, std::ranges::count(listeners.controller, listener.name) > 0,
                      std::make_shared<NodeUsers>(values), nullptr};
  served.note_plain_users(values);
  if (served.for_controllers) TRIBUTARY_TRY(served.users->read_logins(values, listener.name));
  const auto warn = [name = listener.name](const std::string& text) {
    spdlog::warn("listener {}: {}", name, text);
  };
  sasl::ServerOptions options{impl_->node.clock, served.users, warn};
  options.on_change = impl_->watch->waker();
  // Saved keys would not help a node that needs a token itself to come back.
  const bool is_for_nodes = served.for_controllers || listener.name == listeners.inter_broker;
  if (impl_->node.is_single_node || !is_for_nodes ||
      values.get_string(own_mechanism_key(served.for_controllers)) != "OAUTHBEARER")
    options.key_folder = fmt::format("{}/jwks/{}", state_directory(values), listener.name);
  TRIBUTARY_ASSIGN(served.server, sasl::make_server(values, listener.name, std::move(options)));
  impl_->watch->add(listener.name, served.server);
  return impl_->served.emplace_back(std::move(served)).server;
}

Result<std::shared_ptr<const sasl::Client>> NodeSasl::client(const std::string& listener,
                                                             bool of_controllers) {
  TRIBUTARY_ASSIGN(OwnLogin login, own_login(*impl_->node.values, listener, of_controllers));
  return impl_->clients.emplace_back(
      std::make_shared<ReloadedClient>(listener, of_controllers, std::move(login)));
}

void NodeSasl::reconfigure(const control::ImagePtr& image) {
  Impl& impl = *impl_;
  if (impl.served.empty() || image->features().empty()) return;
  for (const Impl::Served& one : impl.served) one.users->set_image(image, impl.node.cluster_id);
  const control::ImagePtr before = std::exchange(impl.newest, image);
  if (!before || has_lost_logins(*before, *image)) close_revoked_connections(impl.node);
  impl.check_initial_users();
  impl.warn_of_dynamic_settings(*image);
  if (impl.is_reload_held && impl.find_lockout().empty()) reload();
  impl.check_own_logins();
}

std::string NodeSasl::plain_password(const std::string& listener, std::string_view user) const {
  const auto one = std::ranges::find(impl_->served, listener, &Impl::Served::listener);
  const sasl::JaasModule* module = one == impl_->served.end() ? nullptr : one->plain.find(sasl::kPlainModule);
  return module == nullptr ? "" : std::string(module->option(fmt::format("user_{}", user)));
}

void NodeSasl::reload(const std::string& objection) {
  const config::Values& values = *impl_->node.values;
  HealthProblems& problems = impl_->node.problems;
  problems.clear(Impl::kRefusedLogins);
  const auto note = [&](const Status& done) {
    if (done) return;
    problems.raise(
        {std::string(Impl::kRefusedLogins), "",
         "cannot reload the SASL credentials, so the previous ones stay in use: " + done.error().message,
         HealthProblem::Severity::kWarning});
  };
  const std::string lockout = impl_->find_lockout();
  impl_->is_reload_held = !lockout.empty() && objection.empty();
  if (!lockout.empty() || !objection.empty())
    return note(fail(Errc::kInvalidArgument, lockout.empty() ? objection : lockout));
  for (Impl::Served& one : impl_->served) {
    Status done = one.server->reload(values);
    if (done) one.note_plain_users(values);
    if (done && one.for_controllers) done = one.users->read_logins(values, one.listener);
    note(done);
  }
  for (const auto& client : impl_->clients) note(client->reload(values));
  close_revoked_connections(impl_->node);
  impl_->hashed_passwords.clear();
  if (impl_->newest) impl_->check_own_logins();
}

std::vector<NodeSasl::Login> NodeSasl::own_logins() const {
  const std::vector<HealthProblem> problems = impl_->node.problems.list();
  std::vector<Login> logins;
  for (const auto& own : impl_->clients) {
    const auto login = own->password_login();
    const bool is_refused = std::ranges::any_of(problems, [&](const HealthProblem& problem) {
      return problem.kind == Impl::kOwnLogin && problem.subject == own->listener();
    });
    logins.push_back({own->listener(), std::string(own->mechanism()),
                      login && !login->by_token ? login->user : "", own->is_of_controllers(), is_refused});
  }
  return logins;
}

void NodeSasl::report(MetricSink& sink) const {
  for (const Impl::Served& one : impl_->served) one.server->report(sink);
}

}  // namespace tributary::broker
