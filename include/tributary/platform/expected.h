// What a running cluster has if it follows the description. Only the brokers know their variables, so
// settings and declarations with a ${VARIABLE} are left out.
#pragma once
#include <filesystem>
#include <optional>

#include "tributary/config/declarations.h"
#include "tributary/link/definition.h"
#include "tributary/platform/description.h"

namespace tributary::platform {

struct ExpectedSetting {
  std::optional<std::string> value;  // in normal form
  bool is_described = false;         // else it is a default
};

struct ExpectedLink {
  link::LinkDefinition definition;
  bool has_variables = false;  // then `definition` has their defaults
};

struct Expected {
  std::string version;  // as brokers tell it; empty if the image's tag has none
  bool is_closed = false;
  // Those of the description, and all that are the same on each broker of a cluster. Without secrets.
  std::map<std::string, ExpectedSetting> settings;
  config::Declarations declarations;
  std::vector<ExpectedLink> links;
  std::vector<DescribedSchema> schemas;
};

// The users get their passwords from the folder `secrets`. If it is empty, they get an error in their place.
Expected expected_of(const Description& description, const Cluster& cluster,
                     const std::filesystem::path& secrets = {});

}  // namespace tributary::platform
