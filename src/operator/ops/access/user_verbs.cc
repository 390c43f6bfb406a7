#include "tributary/ops/user_verbs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "access/own_user.h"
#include "access/rules_to_remove.h"
#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/crypto/scram.h"
#include "tributary/ops/acls.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"

namespace tributary::ops {
namespace {

using AlterUsers = wire::AlterUserScramCredentialsRequest;
using UserCredentials = std::map<int8_t, int32_t>;  // the iterations, by mechanism
using UserTable = std::map<std::string, UserCredentials>;

constexpr int8_t kScramSha256 = 1, kScramSha512 = 2;
constexpr std::chrono::seconds kUsersTimeout{5};

std::string_view scram_name(int8_t mechanism) {
  if (mechanism == kScramSha256) return "SCRAM-SHA-256";
  return mechanism == kScramSha512 ? "SCRAM-SHA-512" : "UNKNOWN";
}

// Describes one user, or all if the name is null.
Result<UserTable> describe_users(Cluster& cluster, int32_t broker, const std::optional<std::string>& name) {
  wire::DescribeUserScramCredentialsRequest request;
  request.users = std::nullopt;
  if (name) request.users.emplace().emplace_back().name = *name;
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::DescribeUserScramCredentialsResponse>(broker, request));
  const auto refusal = [](const auto& part) {
    return fail(Errc::kUnsupported,
                "cannot list the users: " + describe(part.error_code, part.error_message.value_or("")));
  };
  if (answer->error_code != wire::ErrorCode::kNone) return refusal(*answer);
  UserTable users;
  for (const auto& user : answer->results) {
    if (user.error_code != wire::ErrorCode::kNone && user.error_code != wire::ErrorCode::kResourceNotFound)
      return refusal(user);
    for (const auto& credential : user.credential_infos)
      users[std::string(user.user)][credential.mechanism] = credential.iterations;
  }
  return users;
}

// Returns none if there is no such user.
Result<UserCredentials> credentials_of(Cluster& cluster, int32_t broker, const std::string& name) {
  TRIBUTARY_ASSIGN(UserTable users, describe_users(cluster, broker, name));
  return std::move(users[name]);
}

// Kafka takes only one change of a user in a request.
Status alter_user(Cluster& cluster, const AlterUsers& request) {
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::AlterUserScramCredentialsResponse>(kAnyBroker, request));
  if (answer->results.empty()) return fail(Errc::kCorruption, "the broker's answer has no result");
  const auto& result = answer->results.front();
  if (result.error_code == wire::ErrorCode::kNone) return {};
  return fail(Errc::kUnsupported, describe(result.error_code, result.error_message.value_or("")));
}

// The password itself never leaves this program.
Status set_credential(Cluster& cluster, const std::string& name, int8_t mechanism, int32_t iterations,
                      const std::string& password) {
  const std::string salt = crypto::random_text();
  const std::string salted =
      crypto::salted_password(static_cast<crypto::Hash>(mechanism), password, salt, iterations);
  AlterUsers request;
  request.upsertions.push_back({name, mechanism, iterations, as_bytes(salt), as_bytes(salted), {}});
  return alter_user(cluster, request);
}

// Brokers hear of a change a moment after the controller has made it, and the next command of a script may
// log in at any of them. Those that cannot be asked are left out.
void await_credentials(Session& session, const std::string& name, const UserCredentials& expected) {
  const auto metadata = session.cluster().metadata(std::vector<std::string>{});
  if (!metadata) return;
  Cluster cluster = session.cluster().until(std::chrono::steady_clock::now() + kUsersTimeout);
  for (const BrokerInfo& broker : metadata->brokers) {
    while (credentials_of(cluster, broker.id, name).value_or(expected) != expected) {
      if (!Cluster::pause(cluster.deadline()))
        return session.report.warn(fmt::format("broker {} has not received the change yet", broker.id));
    }
  }
}

Status check_new_name(const std::string& name) {
  const auto refuse = [](std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); };
  if (std::ranges::any_of(name, [](char c) { return c < ' ' || c > '~'; }))
    return refuse("SCRAM allows only ASCII in a user's name");
  if (trim(name) != name) return refuse("the name begins or ends with a space");
  if (name.starts_with("User:"))
    return refuse(fmt::format("write the name without its type: {}", name.substr(5)));
  if (name == "*" || name == "ANONYMOUS")
    return refuse(fmt::format("in ACLs, {} also matches other clients; choose another name", name));
  return {};
}

// 32 characters out of 32 are 160 bits. Those that look alike are left out.
std::string generate_password() {
  constexpr std::string_view kAlphabet = "abcdefghijkmnpqrstuvwxyz23456789";
  std::string password = crypto::random_bytes(kAlphabet.size());
  for (char& c : password) c = kAlphabet[static_cast<uint8_t>(c) % kAlphabet.size()];
  return password;
}

Status check_password_options(const UserPasswordOptions& options) {
  if (options.generate != options.password.empty())
    return fail(Errc::kInvalidArgument, "either give a password or have one generated");
  if (options.iterations != 0 &&
      (options.iterations < kFewestIterations || options.iterations > kMostIterations))
    return fail(Errc::kInvalidArgument,
                fmt::format("the iterations must be between {} and {}", kFewestIterations, kMostIterations));
  for (const std::string& mechanism : options.mechanisms) {
    if (mechanism != scram_name(kScramSha256) && mechanism != scram_name(kScramSha512))
      return fail(
          Errc::kInvalidArgument,
          fmt::format("'{}' is not a SCRAM mechanism; use SCRAM-SHA-256 or SCRAM-SHA-512", mechanism));
  }
  return {};
}

// Returns a generated password also if only a part has succeeded, because it is valid then.
Result<ChangedUser> set_password(Session& session, const UserPasswordOptions& options,
                                 UserCredentials credentials) {
  TRIBUTARY_TRY(check_password_options(options));
  for (const std::string& mechanism : options.mechanisms)
    credentials.emplace(mechanism == scram_name(kScramSha256) ? kScramSha256 : kScramSha512,
                        kFewestIterations);
  ChangedUser user{options.name, {}, std::nullopt};
  if (options.dry_run) {
    for (const auto& [mechanism, iterations] : credentials)
      user.mechanisms.emplace_back(scram_name(mechanism));
    return user;
  }
  if (options.generate) {
    user.generated_password = generate_password();
  }
  const std::string password = user.generated_password.value_or(options.password);
  for (auto& [mechanism, iterations] : credentials) {
    if (options.iterations != 0) iterations = options.iterations;
    const Status set = set_credential(session.cluster(), options.name, mechanism, iterations, password);
    if (!set && user.mechanisms.empty()) return tl::unexpected(set.error());
    if (set) user.mechanisms.emplace_back(scram_name(mechanism));
    if (!set)
      session.report.failure(fmt::format("user {}, {}", options.name, scram_name(mechanism)),
                             set.error().message + "; run: tributary user passwd");
  }
  if (!session.report.failed()) await_credentials(session, options.name, credentials);
  return user;
}

Result<UserCredentials> existing_credentials(Session& session, const std::string& name) {
  TRIBUTARY_ASSIGN(UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, name));
  if (credentials.empty())
    return fail(Errc::kNotFound, fmt::format("there is no user {}; see: tributary user list", name));
  return credentials;
}

void note_http_users(Session& session, const std::vector<BrokerAccess>& brokers, const std::string& name) {
  if (std::ranges::any_of(brokers, &BrokerAccess::has_http_users))
    session.report.footnote(fmt::format(
        "this does not affect the schema registry and the admin port. If {} is in schema.registry.users or "
        "admin.users.*, the old password works there until you change the brokers' configuration",
        printable(name)));
}

// A later user of this name must not inherit them. Denials stay, because the name may also be that of a
// certificate.
Result<AccessRules> permissions_of(Session& session, const std::string& name) {
  const std::string principal = "User:" + name;
  const security::RuleFilter own{.principal = principal, .permission = security::AclPermission::kAllow};
  auto rules = list_rules_to_remove(session.cluster(), {&own, 1});
  return rules || rules.error().code != Errc::kUnsupported ? rules : AccessRules();
}

Status delete_user(Session& session, const std::vector<BrokerAccess>& brokers, const std::string& name,
                   const UserDeleteOptions& options) {
  TRIBUTARY_ASSIGN(const UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, name));
  if (credentials.empty()) return fail(Errc::kNotFound, "there is no such user");
  TRIBUTARY_TRY(guard_own_user(session, brokers, name, std::nullopt, options.force));
  note_http_users(session, brokers, name);
  TRIBUTARY_ASSIGN(const AccessRules rules,
                   options.keeps_acls ? AccessRules() : permissions_of(session, name));
  TRIBUTARY_TRY(require_rules(session, "the set of ACLs of user " + name, rules));
  if (options.dry_run) {
    session.report.footnote(
        fmt::format("user {} would lose its connections, its delegation tokens and {} ACL(s)",
                    printable(name), rules.size()));
    return {};
  }
  for (const auto& [mechanism, iterations] : credentials) {
    AlterUsers request;
    request.deletions.push_back({name, mechanism, {}});
    TRIBUTARY_TRY(alter_user(session.cluster(), request));
  }
  await_credentials(session, name, {});
  if (rules.empty()) return {};
  const size_t removed = delete_rules(session, rules).value_or(AccessRules()).size();
  if (removed < rules.size())
    return fail(Errc::kBusy,
                "it is deleted, but some of its ACLs remain; remove them with: tributary acl remove");
  session.report.note(fmt::format("removed {} ACL(s) of user {}", removed, printable(name)));
  return {};
}

}  // namespace

Json to_json(const ChangedUser& user) {
  return {
      {"name", user.name}, {"mechanisms", user.mechanisms}, {"password", or_null(user.generated_password)}};
}

Json to_json(const UserCredential& credential) {
  return {{"name", credential.name},
          {"mechanism", credential.mechanism},
          {"iterations", credential.iterations},
          {"used_by_nodes", or_null(credential.used_by_nodes)}};
}

Json to_json(const DeletedUser& user) { return {{"name", user.name}, {"error", or_null(user.error)}}; }

Status check_user_is_new(Session& session, const std::string& name) {
  TRIBUTARY_TRY(check_new_name(name));
  TRIBUTARY_ASSIGN(const UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, name));
  if (credentials.empty()) return {};
  return fail(Errc::kExists,
              fmt::format("user {0} exists; to change the password, run: tributary user passwd {0}", name));
}

Status check_user_exists(Session& session, const std::string& name) {
  TRIBUTARY_TRY(existing_credentials(session, name));
  return {};
}

Result<ChangedUser> user_create(Session& session, const UserPasswordOptions& options) {
  TRIBUTARY_TRY(check_user_is_new(session, options.name));
  // The controller refuses it in a real run.
  if (options.dry_run && options.name.empty())
    return fail(Errc::kInvalidArgument, "the user's name is empty");
  UserCredentials credentials;
  if (options.mechanisms.empty())
    credentials = {{kScramSha256, kFewestIterations}, {kScramSha512, kFewestIterations}};
  TRIBUTARY_ASSIGN(ChangedUser user, set_password(session, options, std::move(credentials)));
  if (options.dry_run) session.report.footnote(fmt::format("user {} would be created", options.name));
  return user;
}

Result<ChangedUser> user_passwd(Session& session, const UserPasswordOptions& options) {
  TRIBUTARY_ASSIGN(UserCredentials credentials, existing_credentials(session, options.name));
  TRIBUTARY_TRY(check_password_options(options));
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster()));
  TRIBUTARY_TRY(guard_own_user(session, brokers, options.name, options.password, options.force));
  TRIBUTARY_ASSIGN(ChangedUser user, set_password(session, options, std::move(credentials)));
  if (options.dry_run)
    session.report.footnote(fmt::format(
        "user {} would no longer be able to authenticate with the old password", printable(options.name)));
  note_http_users(session, brokers, options.name);
  return user;
}

Result<std::vector<std::string>> user_names(Cluster& cluster) {
  TRIBUTARY_ASSIGN(const UserTable users, describe_users(cluster, kAnyBroker, std::nullopt));
  std::vector<std::string> names;
  names.reserve(users.size());
  for (const auto& [name, credentials] : users) names.push_back(name);
  return names;
}

Result<std::vector<UserCredential>> user_list(Session& session, const UserListOptions&) {
  TRIBUTARY_ASSIGN(const UserTable users, describe_users(session.cluster(), kAnyBroker, std::nullopt));
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster()));
  std::vector<UserCredential> listed;
  for (const auto& [name, credentials] : users) {
    for (const auto& [mechanism, iterations] : credentials)
      listed.push_back(
          {name, std::string(scram_name(mechanism)), iterations, is_used_by_nodes(brokers, name)});
  }
  return listed;
}

Result<std::vector<DeletedUser>> user_delete(Session& session, const UserDeleteOptions& options) {
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_access(session.cluster()));
  std::vector<DeletedUser> users;
  for (const std::string& name : options.names) {
    const Status deleted = delete_user(session, brokers, name, options);
    if (!deleted && ends_the_run(deleted.error())) return tl::unexpected(deleted.error());
    if (!deleted) session.report.failure("user " + name, deleted.error().message);
    users.push_back({name, deleted ? std::nullopt : std::optional(deleted.error().message)});
  }
  return users;
}

}  // namespace tributary::ops
