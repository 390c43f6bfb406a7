// Named profiles. Each is a file of client properties that only its owner may read.
#pragma once
#include <filesystem>
#include <string>
#include <vector>

#include "common/client_properties.h"

namespace tributary::cli {

class Profiles {
 public:
  // With an empty directory there are no profiles, and none can be saved.
  explicit Profiles(std::filesystem::path directory) : directory_(std::move(directory)) {}
  // In $XDG_CONFIG_HOME/tributary, or else in ~/.config/tributary.
  static Profiles of_user();

  std::vector<std::string> names() const;  // sorted
  // Fails with kNotFound if there is no such profile.
  Result<ClientProperties> read(const std::string& name) const;
  Status save(const std::string& name, const ClientProperties& properties) const;
  Status remove(const std::string& name) const;

  // The profile that counts if none is named. An empty name means none.
  Result<std::string> current() const;
  Status set_current(const std::string& name) const;

 private:
  Result<std::filesystem::path> path_of(const std::string& name) const;
  Status replace_file(const std::filesystem::path& path, std::string_view text) const;

  std::filesystem::path directory_;
};

// Returns an empty text if the variable is not set.
std::string environment_variable(const char* name);

}  // namespace tributary::cli
