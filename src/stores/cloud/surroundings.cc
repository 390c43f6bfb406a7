#include "tributary/cloud/surroundings.h"

#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/base/whole_file.h"

namespace tributary::cloud {
namespace {

std::optional<std::string> real_variable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value ? std::optional<std::string>(value) : std::nullopt;
}

}  // namespace

std::string Surroundings::variable(const std::string& name) const {
  return std::string(trim(environment(name).value_or("")));
}

Result<std::string> Surroundings::text_of(const std::string& path) const {
  const auto bytes = read_file(path);
  if (!bytes) return fail(Errc::kInvalidArgument, bytes.error().message);
  TRIBUTARY_ASSIGN(const std::string text, decode_file(path, *bytes, decode_commented_text));
  return std::string(trim(text));
}

Surroundings real_surroundings() { return {real_variable, read_whole}; }

}  // namespace tributary::cloud
