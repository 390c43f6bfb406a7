#include "access/own_user.h"

#include <set>

#include "tributary/base/text.h"
#include "tributary/sasl/jaas.h"

namespace tributary::ops {
namespace {

// With PLAIN, the password is in the nodes' files, and a stored user of the same name does not count.
bool is_stored_login_of(const reports::OwnLogin& login, const std::string& user) {
  return login.mechanism.starts_with("SCRAM-") && login.principal == security::Principal::of_user(user).text;
}

// Only a login can tell. It also fails if the listener does not offer the mechanism.
bool has_this_password(const Cluster& cluster, const std::string& user, const std::string& password,
                       const std::string& mechanism) {
  const sasl::JaasModule module{std::string(sasl::kScramModule),
                                {{"username", user}, {"password", password}}};
  const auto login = sasl::make_client(mechanism, {"the new password", {module}}, {});
  if (!login) return false;
  ClusterOptions options = cluster.until(cluster.deadline()).options();
  options.bootstrap.resize(1);
  options.security.sasl = *login;
  return Cluster(std::move(options)).metadata(std::vector<std::string>{}).has_value();
}

// Returns what the change does to the nodes that work with this user now, or an empty text.
std::string certain_lockout(const Cluster& cluster, const std::vector<BrokerAccess>& brokers,
                            const std::string& user, const std::optional<std::string>& new_password) {
  std::vector<int32_t> locked;
  std::set<std::string> mechanisms;
  for (const BrokerAccess& broker : brokers) {
    for (const reports::OwnLogin& login : broker.logins) {
      if (!is_stored_login_of(login, user) || login.is_refused()) continue;
      if (locked.empty() || locked.back() != broker.id) locked.push_back(broker.id);
      mechanisms.insert(login.mechanism);
    }
  }
  const auto stays = [&](const std::string& mechanism) {
    return new_password && !new_password->empty() &&
           has_this_password(cluster, user, *new_password, mechanism);
  };
  if (std::ranges::all_of(mechanisms, stays)) return "";
  return fmt::format(
      "{} is the inter-broker user: {} {}. Nodes would be unable to connect to each other, and the console "
      "could not undo the change",
      printable(user), name_brokers(locked),
      new_password ? "would be locked out by a different password" : "would be locked out without it");
}

// Nodes log in as super users, so other users need no proof.
bool may_be_of_nodes(const std::vector<BrokerAccess>& brokers, const std::string& user) {
  return std::ranges::any_of(brokers, [&](const BrokerAccess& broker) {
    return broker.authorizer().is_super_user(security::Principal::of_user(user));
  });
}

}  // namespace

std::optional<bool> is_used_by_nodes(const std::vector<BrokerAccess>& brokers, const std::string& user) {
  bool is_known = !brokers.empty();
  for (const BrokerAccess& broker : brokers) {
    if (std::ranges::any_of(broker.logins,
                            [&](const reports::OwnLogin& login) { return is_stored_login_of(login, user); }))
      return true;
    is_known = is_known && !broker.logins.empty();
  }
  return is_known ? std::optional(false) : std::nullopt;
}

Status guard_own_user(Session& session, const std::vector<BrokerAccess>& brokers, const std::string& user,
                      const std::optional<std::string>& new_password, bool force) {
  std::string danger = certain_lockout(session.cluster(), brokers, user, new_password);
  if (!is_used_by_nodes(brokers, user).has_value()) {
    std::vector<int32_t> absent, silent;
    for (const BrokerAccess& broker : brokers) {
      const bool is_absent = broker.fault && broker.fault->code != Errc::kDenied;
      if (broker.logins.empty()) (is_absent ? absent : silent).push_back(broker.id);
    }
    if (!absent.empty() && may_be_of_nodes(brokers, user)) {
      danger = fmt::format(
          "{} is a super user, and may be the inter-broker user of {}, which cannot be reached now",
          printable(user), name_brokers(absent));
    } else {
      session.report.warn_last(
          fmt::format("cannot determine whether nodes authenticate as {}: no information from {}",
                      printable(user), name_brokers(absent.empty() ? silent : absent)));
    }
  }
  if (danger.empty()) return {};
  if (force) return session.report.warn_last(danger), Status{};
  session.report.offer_force();
  return fail(Errc::kUnsupported,
              danger + ". Switch all nodes to another user first (see docs/operate/sasl.md), or use --force");
}

}  // namespace tributary::ops
