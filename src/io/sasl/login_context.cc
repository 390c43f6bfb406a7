#include "tributary/sasl/login_context.h"

#include <cstdlib>
#include <sstream>

#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/base/whole_file.h"

namespace tributary::sasl {
namespace {

constexpr std::string_view kJaasKey = "sasl.jaas.config";
constexpr std::string_view kJaasFileKey = "java.security.auth.login.config";

Result<LoginContext> of_known_classes(LoginContext context) {
  for (const JaasModule& module : context.modules) {
    if (module.name == kPlainModule || module.name == kScramModule || module.name == kOAuthModule ||
        module.name == kKerberosModule)
      continue;
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} names a login module that is not built in; Java classes cannot be loaded. Use "
                    "{}, {}, {} or {}",
                    context.origin, kPlainModule, kScramModule, kOAuthModule, kKerberosModule));
  }
  return context;
}

Result<LoginContext> context_of_setting(const std::string& name, const std::string& text) {
  auto module = parse_jaas_module(text);
  if (!module) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", name, module.error().message));
  return of_known_classes({name, {std::move(*module)}});
}

Result<LoginContext> context_of_file(const config::SecuritySettings& settings,
                                     const std::vector<std::string>& names, const std::string& otherwise) {
  std::string path = settings.get(kJaasFileKey);
  if (path.empty()) path = java_option(kJaasFileKey);
  if (path.starts_with('=')) path.erase(0, 1);  // tells Java to read no other file
  if (path.starts_with("file:")) path.erase(0, path.starts_with("file://") ? 7 : 5);
  if (path.empty()) return LoginContext{otherwise, {}};
  auto sections = read_whole(path)
                      .and_then([](const std::string& bytes) { return decode_text(as_bytes(bytes)); })
                      .and_then(parse_jaas_file);
  if (!sections)
    return fail(Errc::kInvalidArgument, fmt::format("the JAAS file {}: {}", path, sections.error().message));
  for (const std::string& name : names) {
    if (const auto found = sections->find(name); found != sections->end())
      return of_known_classes({fmt::format("section {} of {}", name, path), std::move(found->second)});
  }
  return LoginContext{fmt::format("{} or a section {} in {}", otherwise, names.back(), path), {}};
}

}  // namespace

const JaasModule* LoginContext::find(std::string_view name) const {
  const auto found = std::ranges::find(modules, name, &JaasModule::name);
  return found == modules.end() ? nullptr : &*found;
}

Result<LoginContext> client_context(const config::SecuritySettings& settings) {
  const std::string name = settings.name_of(kJaasKey);
  if (const std::string text = settings.get(kJaasKey); !text.empty()) return context_of_setting(name, text);
  return context_of_file(settings, {"KafkaClient"}, name);
}

Result<LoginContext> server_context(const config::Values& values, std::string_view listener,
                                    std::string_view mechanism) {
  const std::string name = to_lower(fmt::format("listener.name.{}.{}.{}", listener, mechanism, kJaasKey));
  const auto found = values.explicit_values().find(name);
  if (found != values.explicit_values().end() && !found->second.value.empty())
    return context_of_setting(name, found->second.value);
  return context_of_file(config::SecuritySettings(values, {""}),
                         {to_lower(listener) + ".KafkaServer", "KafkaServer"}, name);
}

std::string java_option(std::string_view name) {
  const char* options = std::getenv("KAFKA_OPTS");
  std::istringstream words(options == nullptr ? "" : options);
  const std::string prefix = fmt::format("-D{}=", name);
  std::string value;
  for (std::string word; words >> word;) {
    std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
    if (word.starts_with(prefix)) value = word.substr(prefix.size());
  }
  return value;
}

}  // namespace tributary::sasl
