#include "common/profiles.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "tributary/base/descriptor.h"
#include "tributary/ops/text_file.h"

namespace tributary::cli {
namespace {

constexpr std::string_view kProfileSuffix = ".properties";
constexpr std::string_view kCurrentProfileFile = "current";
constexpr size_t kLongestProfileName = 100;

bool is_profile_name(std::string_view name) {
  const auto is_letter = [](char c) { return std::isalnum(static_cast<uint8_t>(c)) != 0; };
  return !name.empty() && name.size() <= kLongestProfileName && is_letter(name.front()) &&
         std::ranges::all_of(name, [&](char c) { return is_letter(c) || c == '-' || c == '_' || c == '.'; });
}

bool is_present(const std::filesystem::path& path) {
  std::error_code unknown;
  return std::filesystem::exists(path, unknown);
}

}  // namespace

std::string environment_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Profiles Profiles::of_user() {
  std::string base = environment_variable("XDG_CONFIG_HOME");
  if (const std::string home = environment_variable("HOME"); base.empty() && !home.empty())
    base = home + "/.config";
  return Profiles(base.empty() ? "" : base + "/tributary");
}

std::vector<std::string> Profiles::names() const {
  std::vector<std::string> names;
  std::error_code missing;
  for (const auto& file : std::filesystem::directory_iterator(directory_, missing)) {
    std::string name = file.path().stem();
    if (file.path().extension() == kProfileSuffix && is_profile_name(name)) names.push_back(std::move(name));
  }
  std::ranges::sort(names);
  return names;
}

Result<std::filesystem::path> Profiles::path_of(const std::string& name) const {
  if (!is_profile_name(name))
    return fail(Errc::kInvalidArgument,
                fmt::format("'{}' is not a valid profile name: start with a letter or digit, and use only "
                            "letters, digits, '.', '_' and '-'",
                            name));
  if (directory_.empty()) return fail(Errc::kInvalidArgument, "profiles need $HOME or $XDG_CONFIG_HOME");
  return directory_ / fmt::format("{}{}", name, kProfileSuffix);
}

Result<ClientProperties> Profiles::read(const std::string& name) const {
  TRIBUTARY_ASSIGN(const auto path, path_of(name));
  if (is_present(path)) return read_client_properties(path);
  return fail(Errc::kNotFound, fmt::format("there is no profile '{}'; see: tributary profile list", name));
}

Status Profiles::save(const std::string& name, const ClientProperties& properties) const {
  TRIBUTARY_ASSIGN(const auto path, path_of(name));
  return replace_file(path, to_text(properties));
}

Status Profiles::remove(const std::string& name) const {
  TRIBUTARY_ASSIGN(const auto path, path_of(name));
  if (current() == name) TRIBUTARY_TRY(set_current(""));
  if (::unlink(path.c_str()) == 0) return {};
  if (errno == ENOENT) return fail(Errc::kNotFound, fmt::format("there is no profile '{}'", name));
  return fail(Errc::kDenied, fmt::format("cannot delete {}: {}", path.string(), std::strerror(errno)));
}

Result<std::string> Profiles::current() const {
  if (directory_.empty() || !is_present(directory_ / kCurrentProfileFile)) return std::string();
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(directory_ / kCurrentProfileFile));
  return text.substr(0, text.find_first_of("\r\n"));
}

Status Profiles::set_current(const std::string& name) const {
  if (!name.empty()) TRIBUTARY_TRY(read(name));
  if (current() == name) return {};
  return replace_file(directory_ / kCurrentProfileFile, name + "\n");
}

// A reader sees the old text or the new one. mkostemp() gives the file the mode 0600.
Status Profiles::replace_file(const std::filesystem::path& path, std::string_view text) const {
  std::error_code reported_below;
  if (std::filesystem::create_directories(directory_, reported_below))
    std::filesystem::permissions(directory_, std::filesystem::perms::owner_all, reported_below);
  std::string draft = directory_ / ".draft-XXXXXX";
  const Descriptor file(::mkostemp(draft.data(), O_CLOEXEC));
  if (file) errno = ENOSPC;  // a short write sets none
  if (file && ::write(file.get(), text.data(), text.size()) == std::ssize(text) && ::fsync(file.get()) == 0 &&
      ::rename(draft.c_str(), path.c_str()) == 0)
    return {};
  const std::string why = std::strerror(errno);
  if (file) ::unlink(draft.c_str());
  return fail(Errc::kDenied, fmt::format("cannot write {}: {}", path.string(), why));
}

}  // namespace tributary::cli
