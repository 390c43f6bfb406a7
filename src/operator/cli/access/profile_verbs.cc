#include "access/profile_verbs.h"

#include <fmt/format.h>

#include "common/password.h"

namespace tributary::cli {
namespace {

// A profile is used from any directory.
void make_paths_absolute(ClientProperties& properties) {
  for (auto& [key, value] : properties) {
    const bool is_path = key.ends_with(".location") || key.ends_with(".file") || key.ends_with(".keytab") ||
                         key == kControllerConfigKey;
    std::error_code unknown;
    if (is_path && std::filesystem::exists(value, unknown)) value = std::filesystem::absolute(value, unknown);
  }
}

Result<ClientProperties> first_properties(const Profiles& profiles, const LoginOptions& login,
                                          const std::string& name) {
  if (!login.command_config.empty()) return read_client_properties(login.command_config);
  if (!login.profile.empty()) return profiles.read(login.profile);
  auto properties = profiles.read(name);
  return !properties && properties.error().code == Errc::kNotFound ? ClientProperties() : properties;
}

Status store_password(ClientProperties& properties) {
  const std::string user = user_of(properties), file = value_of(properties, kPasswordFileKey);
  if (user.empty()) return fail(Errc::kInvalidArgument, "--save-password needs --user");
  TRIBUTARY_ASSIGN(properties["sasl.password"], file.empty() ? ask_for_password(user) : read_password(file));
  properties.erase(kPasswordFileKey);
  return {};
}

Json text_or_null(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }

}  // namespace

Status profile_set(Session& session, const ProfileSetOptions& options) {
  const Profiles profiles = Profiles::of_user();
  const LoginOptions& login = session.options.login;
  TRIBUTARY_ASSIGN(ClientProperties properties, first_properties(profiles, login, options.name));
  TRIBUTARY_TRY(apply_options(login, properties));
  if (!session.options.brokers.empty()) properties["bootstrap.servers"] = session.options.brokers;
  if (options.save_password || login.password_file == "-") TRIBUTARY_TRY(store_password(properties));
  make_paths_absolute(properties);
  // The files must be usable. A password may still be missing.
  const auto any_password = [](const std::string&) { return Result<std::string>("unused"); };
  TRIBUTARY_ASSIGN(const auto settings, to_security_settings(properties, any_password));
  TRIBUTARY_TRY(security_from(settings));
  TRIBUTARY_TRY(profiles.save(options.name, properties));
  if (profiles.current() != options.name)
    session.report.note(
        fmt::format("saved; give --profile {0}, or run: tributary profile use {0}", options.name));
  return {};
}

Status profile_list(Session& session, const ProfileListOptions&) {
  const Profiles profiles = Profiles::of_user();
  TRIBUTARY_ASSIGN(const std::string current, profiles.current());
  Table table({"NAME", "CURRENT", "BROKERS", "PROTOCOL", "USER"});
  Json json = Json::array();
  for (const std::string& name : profiles.names()) {
    const auto properties = profiles.read(name);
    if (!properties) {
      session.report.failure(name, properties.error().message);
      continue;
    }
    const std::string brokers = value_of(*properties, "bootstrap.servers"), user = user_of(*properties);
    std::string protocol = value_of(*properties, "security.protocol");
    if (protocol.empty()) protocol = "PLAINTEXT";
    table.add({name, name == current ? "yes" : "no", brokers.empty() ? "-" : brokers, protocol,
               user.empty() ? "-" : user});
    json.push_back({{"name", name},
                    {"current", name == current},
                    {"brokers", text_or_null(brokers)},
                    {"protocol", protocol},
                    {"user", text_or_null(user)}});
  }
  session.out.show(table, json);
  return {};
}

Status profile_use(Session&, const ProfileNameOptions& options) {
  return Profiles::of_user().set_current(options.name);
}

Status profile_delete(Session&, const ProfileNameOptions& options) {
  return Profiles::of_user().remove(options.name);
}

}  // namespace tributary::cli
