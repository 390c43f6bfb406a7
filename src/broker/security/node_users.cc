#include "security/node_users.h"

#include "tributary/control/delegation_tokens.h"
#include "tributary/control/scram_users.h"

namespace tributary::broker {
namespace {

using crypto::Hash;
using crypto::ScramCredential;

ScramCredential credential_for(Hash hash, std::string_view password,
                               const std::string& salt = crypto::random_text(),
                               int32_t iterations = crypto::kFewestIterations) {
  return crypto::scram_credential(hash, crypto::salted_password(hash, password, salt, iterations), salt,
                                  iterations);
}

std::optional<ScramCredential> credential_in(const std::optional<control::ScramRecord>& record) {
  if (!record || record->iterations < crypto::kFewestIterations) return std::nullopt;
  return ScramCredential{std::string(as_text(record->salt)), std::string(as_text(record->stored_key)),
                         std::string(as_text(record->server_key)), record->iterations};
}

}  // namespace

std::optional<ScramCredential> stored_credential(const control::ImagePtr& image, Hash hash,
                                                 std::string_view user) {
  return image ? credential_in(control::find_scram_user(*image, static_cast<int8_t>(hash), user))
               : std::nullopt;
}

Result<sasl::JaasOptions> initial_users(const config::Values& values) {
  const auto refuse = [](std::string_view why) {
    return fail(Errc::kInvalidArgument,
                fmt::format("{}: {}. The format is NAME=\"PASSWORD\" NAME=\"PASSWORD\"", kInitialUsers, why));
  };
  auto users = sasl::parse_jaas_options(values.get_string(kInitialUsers));
  if (!users) return refuse(users.error().message);
  for (const auto& [name, password] : *users) {
    if (name.empty() || name.size() > security::kLongestUserName || password.empty() ||
        !std::ranges::all_of(name, [](char c) { return c >= ' ' && c < 0x7F; }) || name.starts_with(','))
      return refuse(
          "each user needs an ASCII name and a password, and users must be separated by spaces only");
  }
  return users;
}

Result<std::vector<std::string>> with_initial_users(std::vector<std::string> records,
                                                    const config::Values& values) {
  TRIBUTARY_ASSIGN(const sasl::JaasOptions users, initial_users(values));
  for (const auto& [name, password] : users) {
    for (const Hash hash : {Hash::kSha256, Hash::kSha512}) {
      const ScramCredential credential = credential_for(hash, password);
      control::ScramRecord record;
      record.name = name;
      record.mechanism = static_cast<int8_t>(hash);
      record.salt = as_bytes(credential.salt);
      record.stored_key = as_bytes(credential.stored_key);
      record.server_key = as_bytes(credential.server_key);
      record.iterations = credential.iterations;
      TRIBUTARY_TRY(control::add_founding_user(records, record));
    }
  }
  return records;
}

NodeUsers::NodeUsers(const config::Values& values)
    : token_key_(control::token_key(values)),
      state_(std::make_shared<State>(State{nullptr, crypto::random_text(), {}})) {}

Status NodeUsers::read_logins(const config::Values& values, const std::string& listener) {
  TRIBUTARY_ASSIGN(const sasl::JaasOptions users, initial_users(values));
  std::map<Name, std::string> own, initial;
  for (const std::string& mechanism :
       config::SecuritySettings::of_listener(values, listener).get_list("sasl.enabled.mechanisms")) {
    const auto hash = crypto::scram_hash_of(mechanism);
    if (!hash) continue;
    for (const auto& [name, password] : users) initial[{*hash, name}] = password;
    TRIBUTARY_ASSIGN(const sasl::LoginContext context, sasl::server_context(values, listener, mechanism));
    const auto login = sasl::password_login(mechanism, context);
    if (login && !login->by_token) own[{*hash, login->user}] = login->password;
  }
  own_ = std::move(own);
  initial_ = std::move(initial);
  publish(state()->image, decoy_key(), true);
  return {};
}

void NodeUsers::set_image(const control::ImagePtr& image, const std::string& cluster_id) {
  if (!image->features().empty()) publish(image, cluster_id, false);
}

void NodeUsers::publish(control::ImagePtr image, std::string decoy_key, bool has_new_passwords) {
  const auto before = state();
  auto next = std::make_shared<State>(State{std::move(image), std::move(decoy_key), {}});
  // A login has one salt. With that of the metadata, the password there and the one in the file both work.
  for (const auto& [name, password] : own_) {
    const auto stored = stored_credential(next->image, name.first, name.second);
    const auto kept = before->of_file.find(name);
    const bool fits =
        !has_new_passwords && kept != before->of_file.end() &&
        (!stored || (stored->salt == kept->second.salt && stored->iterations == kept->second.iterations));
    next->of_file[name] = fits     ? kept->second
                          : stored ? credential_for(name.first, password, stored->salt, stored->iterations)
                                   : credential_for(name.first, password);
  }
  for (const auto& [name, password] : initial_)
    if (!next->image && !own_.contains(name))
      next->of_file.emplace(name, credential_for(name.first, password));
  const Lock lock(mutex_);
  state_ = std::move(next);
}

std::shared_ptr<const NodeUsers::State> NodeUsers::state() const {
  const Lock lock(mutex_);
  return state_;
}

std::vector<ScramCredential> NodeUsers::find(Hash hash, std::string_view user) const {
  const auto now = state();
  std::vector<ScramCredential> credentials;
  if (auto stored = stored_credential(now->image, hash, user)) credentials.push_back(std::move(*stored));
  const auto found = now->of_file.find({hash, std::string(user)});
  if (found != now->of_file.end() && std::ranges::count(credentials, found->second) == 0)
    credentials.push_back(found->second);
  return credentials;
}

std::optional<ScramCredential> NodeUsers::find_near(Hash hash, std::string_view name) const {
  const control::ImagePtr image = state()->image;
  return image ? credential_in(control::scram_user_near(*image, static_cast<int8_t>(hash), name))
               : std::nullopt;
}

std::optional<NodeUsers::Token> NodeUsers::find_token(std::string_view id) const {
  const control::ImagePtr image = state()->image;
  const auto token = image && !token_key_.empty() ? control::find_token(*image, id) : std::nullopt;
  // The right to create tokens for Group:admin must not give a login as User:admin.
  constexpr std::string_view kUserType = "User:";
  if (!token || !token->owner.starts_with(kUserType)) return std::nullopt;
  return Token{std::string(token->owner.substr(kUserType.size())), control::token_hmac(token_key_, id),
               std::min(token->expiration_timestamp, token->max_timestamp)};
}

}  // namespace tributary::broker
