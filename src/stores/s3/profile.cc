#include "profile.h"

namespace tributary::s3 {

std::string FoundProfile::get(const std::string& setting) const {
  const auto found = settings.find(setting);
  return found == settings.end() ? "" : found->second;
}

FoundProfile find_profile(const cloud::Surroundings& surroundings, std::string name) {
  if (name.empty()) name = surroundings.variable("AWS_PROFILE");
  FoundProfile profile{name.empty() ? "default" : std::move(name), {}, {}, {}};
  for (const auto& [variable, usual] : {std::pair("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"),
                                        {"AWS_CONFIG_FILE", "~/.aws/config"}}) {
    std::string path = surroundings.variable(variable);
    if (path.empty()) path = usual;
    if (path.starts_with("~/")) path.replace(0, 1, surroundings.variable("HOME"));
    if (const auto text = surroundings.text_of(path)) {
      profile.settings.merge(parse_profile(*text, profile.name));
      profile.files.push_back(path);
    } else {
      profile.faults.push_back(text.error().message);
    }
  }
  return profile;
}

std::string aws_setting(const cloud::Surroundings& surroundings, const std::string& variable,
                        const std::string& setting) {
  const std::string value = surroundings.variable(variable);
  return value.empty() ? find_profile(surroundings).get(setting) : value;
}

}  // namespace tributary::s3
