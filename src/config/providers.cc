#include "tributary/config/providers.h"

#include "collect.h"
#include "text.h"

namespace tributary::config {
namespace {

constexpr std::string_view kProviders = "config.providers";
using ProviderClasses = std::map<std::string, std::string, std::less<>>;  // by name, without their package

tl::unexpected<Error> unresolved(std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); }

ProviderClasses declared_providers(const std::vector<Property>& properties) {
  std::map<std::string_view, std::string_view> last;
  for (const Property& property : properties) last[property.key] = property.value;
  ProviderClasses classes;
  for (const std::string& name : split_list(last[kProviders])) {
    const auto found = last.find(fmt::format("{}.{}.class", kProviders, name));
    const std::string_view type = found == last.end() ? "" : trim(found->second);
    classes[name] = type.substr(type.rfind('.') + 1);
  }
  return classes;
}

// `reference` is [PATH:]KEY.
Result<std::string> provide(std::string_view type, std::string_view reference,
                            const Surroundings& surroundings) {
  const size_t colon = reference.find(':');
  const std::string path(colon == std::string_view::npos ? "" : reference.substr(0, colon));
  const std::string key(reference.substr(colon + 1));
  if (type == "EnvVarConfigProvider") {
    if (auto value = surroundings.environment(key)) return *std::move(value);
    return unresolved(fmt::format("the environment has no variable {}", key));
  }
  if (type == "DirectoryConfigProvider") return read_text(fmt::format("{}/{}", path, key), surroundings);
  if (type != "FileConfigProvider")
    return unresolved(
        "its class must be Kafka's FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider");
  TRIBUTARY_ASSIGN(const std::string text, read_text(path, surroundings, decode_commented_text));
  const auto all = parse_properties(text);
  const auto found = std::ranges::find(all.rbegin(), all.rend(), key, &Property::key);
  if (found == all.rend()) return unresolved(fmt::format("{} has no key {}", path, key));
  if (is_utf8(found->value)) return found->value;
  return unresolved(fmt::format("{}: {}", path, not_utf8(found->line).value().message));
}

Status resolve_references(std::string& value, const ProviderClasses& classes,
                          const Surroundings& surroundings) {
  std::string resolved;
  std::string_view rest = value;
  for (size_t start = rest.find("${"); start != std::string_view::npos; start = rest.find("${")) {
    const size_t end = rest.find('}', start);
    if (end == std::string_view::npos) break;
    const std::string_view inner = rest.substr(start + 2, end - start - 2);
    const size_t colon = inner.find(':');
    const auto provider =
        colon == std::string_view::npos ? classes.end() : classes.find(inner.substr(0, colon));
    if (provider == classes.end()) {
      resolved += rest.substr(0, end + 1);
    } else {
      const auto provided = provide(provider->second, inner.substr(colon + 1), surroundings);
      if (!provided)
        return unresolved(fmt::format("provider {}: {}", provider->first, provided.error().message));
      resolved.append(rest.substr(0, start)).append(*provided);
    }
    rest.remove_prefix(end + 1);
  }
  value = resolved.append(rest);
  return {};
}

}  // namespace

Status resolve_providers(std::vector<Property>& properties, const Surroundings& surroundings) {
  const ProviderClasses classes = declared_providers(properties);
  std::erase_if(properties, [](const Property& property) {
    return property.key.starts_with(fmt::format("{}.", kProviders));
  });
  if (classes.empty()) return {};
  for (Property& property : properties) {
    if (const Status resolved = resolve_references(property.value, classes, surroundings); !resolved)
      return unresolved(
          fmt::format("line {}: {}: {}", property.line, property.key, resolved.error().message));
  }
  return {};
}

}  // namespace tributary::config
