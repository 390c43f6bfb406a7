#include "tributary/platform/expected.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "cluster_files.h"
#include "folder_io.h"
#include "reader.h"
#include "tributary/config/setting.h"
#include "yaml_text.h"

namespace tributary::platform {
namespace {

bool uses_variables(const YamlNode& node) { return yaml_line(node).find("${") != std::string::npos; }

std::map<std::string, ExpectedSetting> expected_settings(const Cluster& cluster,
                                                         const config::Values& values) {
  std::map<std::string, ExpectedSetting> settings;
  for (const config::Setting& setting : config::broker_settings()) {
    if (setting.scope == config::Scope::kClusterWide && !setting.secret() &&
        !setting.name.starts_with(config::kLinkPrefix))
      settings[std::string(setting.name)] = {values.find(setting.name), values.is_set(setting.name)};
  }
  settings["default.replication.factor"] = {std::to_string(cluster.replicas), true};
  for (const auto& [name, value] : cluster.settings) {
    const std::string_view base = config::listener_override_base(name);
    const config::Setting* setting = config::find_setting(base.empty() ? name : base);
    settings.erase(name);
    if (setting != nullptr && !setting->secret() && !name.starts_with(config::kCredentialsPrefix) &&
        !uses_variables(value))
      settings[name] = {values.find(name), true};
  }
  return settings;
}

Result<std::string> password_in(const std::filesystem::path& secrets, const Secret& secret) {
  if (secrets.empty()) return fail(Errc::kNotFound, "its password is unknown; give --secrets");
  TRIBUTARY_ASSIGN(std::string password, content_of(secrets / secret.path));
  if (password.empty())
    return fail(Errc::kNotFound,
                fmt::format("the secret {} is missing; run 'tributary platform secrets'", secret.path));
  return password;
}

}  // namespace

Expected expected_of(const Description& description, const Cluster& cluster,
                     const std::filesystem::path& secrets) {
  Cluster known = cluster;
  std::erase_if(known.topics, [](const Declaration& topic) { return uses_variables(topic.fields); });
  std::erase_if(known.acls, uses_variables);
  std::erase_if(known.quotas, uses_variables);
  Expected expected;
  RE2::PartialMatch(description.version, R"((\d+\.\d+\.\d+))", &expected.version);
  expected.is_closed = cluster.is_closed();
  expected.schemas = cluster.schemas;
  const config::Values values =
      load_files(known, traced_cluster_files(description, known), expected.declarations).values;
  expected.settings = expected_settings(cluster, values);
  for (auto& [name, user] : expected.declarations.users)
    user.password = password_in(secrets, cluster.secret(password_variable(name)));
  for (const auto& [name, fields] : cluster.links) {
    // The name of its credentials always has variables.
    const bool has_variables = std::ranges::count_if(fields.items, uses_variables) > 1;
    expected.links.push_back({link_in(values, name).value(), has_variables});
  }
  return expected;
}

}  // namespace tributary::platform
