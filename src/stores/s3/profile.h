// The profiles of the AWS tools.
#pragma once
#include "credentials_file.h"
#include "tributary/cloud/surroundings.h"

namespace tributary::s3 {

struct FoundProfile {
  std::string name;
  Profile settings;
  std::vector<std::string> files;   // those that were read
  std::vector<std::string> faults;  // why the others were not

  // Returns "" if the setting is missing.
  std::string get(const std::string& setting) const;
};

// Reads a profile from both files; the credentials file wins. Without a name, it reads that of AWS_PROFILE.
FoundProfile find_profile(const cloud::Surroundings& surroundings, std::string name = "");
// Returns an environment variable, or else a setting of the profile, or else "".
std::string aws_setting(const cloud::Surroundings& surroundings, const std::string& variable,
                        const std::string& setting);

}  // namespace tributary::s3
