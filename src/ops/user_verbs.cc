#include "tributary/ops/user_verbs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"
#include "tributary/ops/password.h"
#include "tributary/sasl/scram.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"

namespace tributary::ops {
namespace {

using AlterUsers = wire::AlterUserScramCredentialsRequest;
using UserCredentials = std::map<int8_t, int32_t>;  // the iterations, by mechanism
using UserTable = std::map<std::string, UserCredentials>;

constexpr int8_t kScramSha256 = 1, kScramSha512 = 2;
constexpr std::chrono::seconds kUsersPatience{5};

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
  const std::string salt = sasl::random_text();
  const std::string salted =
      sasl::salted_password(static_cast<sasl::ScramHash>(mechanism), password, salt, iterations);
  AlterUsers request;
  request.upsertions.push_back({name, mechanism, iterations, as_bytes(salt), as_bytes(salted), {}});
  return alter_user(cluster, request);
}

// Brokers hear of a change a moment after the controller has made it, and the next command of a script may
// log in at any of them. Those that cannot be asked are left out.
void await_credentials(Session& session, const std::string& name, const UserCredentials& expected) {
  const auto metadata = session.cluster().metadata(std::vector<std::string>{});
  if (!metadata) return;
  Cluster cluster = session.cluster().until(std::chrono::steady_clock::now() + kUsersPatience);
  for (const BrokerInfo& broker : metadata->brokers) {
    while (credentials_of(cluster, broker.id, name).value_or(expected) != expected) {
      if (!Cluster::pause(cluster.deadline()))
        return session.report.note(fmt::format("broker {} has not heard of the change yet", broker.id));
    }
  }
}

Status check_new_name(const std::string& name) {
  const auto refuse = [](std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); };
  if (std::ranges::any_of(name, [](char c) { return c < ' ' || c > '~'; }))
    return refuse("SCRAM allows only ASCII in a user's name");
  if (name.starts_with("User:"))
    return refuse(fmt::format("write the name without its type: {}", name.substr(5)));
  if (name == "*" || name == "ANONYMOUS")
    return refuse(fmt::format("in rules, {} stands for other clients too; choose another name", name));
  return {};
}

Result<std::string> new_password(const UserPasswordOptions& options) {
  if (options.generate) return generate_password();
  if (!options.password_file.empty()) return read_password(options.password_file);
  if (const char* password = std::getenv(kNewPasswordVariable); password && *password) return password;
  const std::string advice =
      fmt::format("give --new-password-file or --generate, or set {}", kNewPasswordVariable);
  TRIBUTARY_ASSIGN(std::string password,
                   prompt_password(fmt::format("New password of {}: ", printable(options.name)), advice));
  TRIBUTARY_ASSIGN(const std::string again, prompt_password("Once more: ", advice));
  if (again != password) return fail(Errc::kInvalidArgument, "the two passwords differ");
  return password;
}

// Shows a generated password also if only a part has succeeded, because it is valid then.
Status set_password(Session& session, const UserPasswordOptions& options, UserCredentials credentials) {
  for (const std::string& mechanism : options.mechanisms)
    credentials.emplace(mechanism == scram_name(kScramSha256) ? kScramSha256 : kScramSha512,
                        kFewestIterations);
  TRIBUTARY_ASSIGN(const std::string password, new_password(options));
  std::vector<std::string> done;
  for (auto& [mechanism, iterations] : credentials) {
    if (options.iterations != 0) iterations = options.iterations;
    const Status set = set_credential(session.cluster(), options.name, mechanism, iterations, password);
    if (!set && done.empty()) return set;
    if (set) done.emplace_back(scram_name(mechanism));
    if (!set)
      session.report.failure(fmt::format("user {}, {}", options.name, scram_name(mechanism)),
                             set.error().message + "; run: tributary user passwd");
  }
  if (!session.report.failed()) await_credentials(session, options.name, credentials);
  std::vector<std::string> header = {"USER", "MECHANISMS"};
  std::vector<std::string> row = {options.name, fmt::format("{}", fmt::join(done, ","))};
  if (options.generate) {
    header.emplace_back("PASSWORD");
    row.push_back(password);
  }
  Table table(std::move(header));
  table.add(std::move(row));
  session.out.show(table, {{"name", options.name},
                           {"mechanisms", done},
                           {"password", options.generate ? Json(password) : Json(nullptr)}});
  return {};
}

Status delete_user(Session& session, const std::string& name) {
  TRIBUTARY_ASSIGN(const UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, name));
  if (credentials.empty()) return fail(Errc::kNotFound, "there is no such user");
  for (const auto& [mechanism, iterations] : credentials) {
    AlterUsers request;
    request.deletions.push_back({name, mechanism, {}});
    TRIBUTARY_TRY(alter_user(session.cluster(), request));
  }
  await_credentials(session, name, {});
  return {};
}

}  // namespace

Status user_create(Session& session, const UserPasswordOptions& options) {
  TRIBUTARY_TRY(check_new_name(options.name));
  TRIBUTARY_ASSIGN(UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, options.name));
  if (!credentials.empty())
    return fail(
        Errc::kExists,
        fmt::format("user {0} exists; to change the password, run: tributary user passwd {0}", options.name));
  if (options.mechanisms.empty())
    credentials = {{kScramSha256, kFewestIterations}, {kScramSha512, kFewestIterations}};
  return set_password(session, options, std::move(credentials));
}

Status user_passwd(Session& session, const UserPasswordOptions& options) {
  TRIBUTARY_ASSIGN(UserCredentials credentials, credentials_of(session.cluster(), kAnyBroker, options.name));
  if (credentials.empty())
    return fail(Errc::kNotFound, fmt::format("there is no user {}; see: tributary user list", options.name));
  return set_password(session, options, std::move(credentials));
}

Status user_list(Session& session, const UserListOptions&) {
  TRIBUTARY_ASSIGN(const UserTable users, describe_users(session.cluster(), kAnyBroker, std::nullopt));
  Table table({"USER", "MECHANISM", "ITERATIONS"});
  Json json = Json::array();
  for (const auto& [name, credentials] : users) {
    for (const auto& [mechanism, iterations] : credentials) {
      table.add({name, std::string(scram_name(mechanism)), std::to_string(iterations)});
      json.push_back({{"name", name}, {"mechanism", scram_name(mechanism)}, {"iterations", iterations}});
    }
  }
  session.out.show(table, json);
  return {};
}

Status user_delete(Session& session, const UserDeleteOptions& options) {
  Table table({"USER", "STATUS"});
  Json json = Json::array();
  for (const std::string& name : options.names) {
    const Status deleted = delete_user(session, name);
    if (!deleted && ends_the_run(deleted.error())) return deleted;
    if (!deleted) session.report.failure("user " + name, deleted.error().message);
    table.add({name, deleted ? "OK" : "FAILED"});
    json.push_back({{"name", name}, {"error", deleted ? Json(nullptr) : Json(deleted.error().message)}});
  }
  session.out.show(table, json);
  return {};
}

}  // namespace tributary::ops
