#include "tributary/s3/credentials.h"

#include <fmt/format.h>

#include "profile.h"
#include "token_service.h"

namespace tributary::s3 {
namespace {

Result<Credentials> keys_in(const FoundProfile& profile) {
  Credentials keys{profile.get("aws_access_key_id"), profile.get("aws_secret_access_key"),
                   profile.get("aws_session_token"), std::nullopt};
  if (!keys.access_key_id.empty() && !keys.secret_access_key.empty()) return keys;
  std::vector<std::string> reasons = profile.faults;
  if (!profile.files.empty())
    reasons.insert(reasons.begin(),
                   fmt::format("{}: profile [{}] has no {}", fmt::join(profile.files, " and "), profile.name,
                               keys.access_key_id.empty() ? "aws_access_key_id" : "aws_secret_access_key"));
  for (const char* other : {"credential_process", "credential_source", "sso_session", "sso_start_url"})
    if (!profile.get(other).empty()) reasons.push_back(fmt::format("{} is not supported", other));
  return fail(Errc::kInvalidArgument, fmt::format("found no credentials: AWS_ACCESS_KEY_ID is not set; {}",
                                                  fmt::join(reasons, "; ")));
}

// A profile that has keys of its own uses them as they are, even if it names a role.
Result<Credentials> keys_of_profile(const cloud::Surroundings& surroundings) {
  const FoundProfile profile = find_profile(surroundings);
  auto own = keys_in(profile);
  const Role role{profile.get("role_arn"), profile.get("role_session_name"), profile.get("external_id")};
  if (own || role.arn.empty()) return own;
  if (const std::string file = profile.get("web_identity_token_file"); !file.empty())
    return assume_role_with_token(surroundings, role, file);
  const std::string source = profile.get("source_profile");
  if (source.empty()) return own;
  TRIBUTARY_ASSIGN(const Credentials keys, keys_in(find_profile(surroundings, source)));
  return assume_role_with_keys(surroundings, role, keys);
}

Result<Credentials> find_keys(const cloud::Surroundings& surroundings) {
  Credentials keys{surroundings.variable("AWS_ACCESS_KEY_ID"), surroundings.variable("AWS_SECRET_ACCESS_KEY"),
                   surroundings.variable("AWS_SESSION_TOKEN"), std::nullopt};
  if (keys.access_key_id.empty()) return keys_of_profile(surroundings);
  if (!keys.secret_access_key.empty()) return keys;
  return fail(Errc::kInvalidArgument, "AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not");
}

}  // namespace

CredentialSource environment_credentials(cloud::Surroundings surroundings) {
  return [surroundings = std::move(surroundings)] { return find_keys(surroundings); };
}

std::string environment_region(const cloud::Surroundings& surroundings) {
  const std::string region = surroundings.variable("AWS_REGION");
  return region.empty() ? aws_setting(surroundings, "AWS_DEFAULT_REGION", "region") : region;
}

cloud::Surroundings with_default_region(cloud::Surroundings surroundings, std::string region) {
  if (!environment_region(surroundings).empty()) return surroundings;
  surroundings.environment = [others = std::move(surroundings.environment),
                              region = std::move(region)](const std::string& name) {
    return name == "AWS_REGION" ? std::optional(region) : others(name);
  };
  return surroundings;
}

}  // namespace tributary::s3
