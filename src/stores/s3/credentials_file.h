// The format of ~/.aws/credentials and ~/.aws/config.
#pragma once
#include <map>
#include <string>
#include <string_view>

namespace tributary::s3 {

using Profile = std::map<std::string, std::string>;  // The names are in lower case, and no value is empty.

// Returns the settings in the sections [NAME] and [profile NAME].
Profile parse_profile(std::string_view text, const std::string& name);

}  // namespace tributary::s3
