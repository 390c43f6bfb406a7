// The environment variables and files from which keys are read. Tests give their own.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "tributary/base/result.h"

namespace tributary::cloud {

struct Surroundings {
  std::function<std::optional<std::string>(const std::string& name)> environment;
  std::function<Result<std::string>(const std::string& path)> read_file;

  // Returns the value without white space around it, or "" if the variable is not set.
  std::string variable(const std::string& name) const;
  // Returns the text of a file in any encoding that editors write, without white space around it. Errors
  // have the code kInvalidArgument.
  Result<std::string> text_of(const std::string& path) const;
};

Surroundings real_surroundings();

}  // namespace tributary::cloud
