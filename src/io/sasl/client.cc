#include "clients.h"
#include "settings.h"
#include "tributary/sasl/java_classes.h"

namespace tributary::sasl {

std::optional<PasswordLogin> password_login(std::string_view mechanism, const LoginContext& context) {
  // Both modules give Kafka's client a name and a password, whatever the mechanism is.
  const bool is_plain = mechanism == "PLAIN";
  for (const std::string_view name :
       {is_plain ? kPlainModule : kScramModule, is_plain ? kScramModule : kPlainModule}) {
    for (const JaasModule& module : context.modules) {
      if (module.name == name && !module.option("username").empty() && !module.option("password").empty())
        return PasswordLogin{module.option("username"), module.option("password"),
                             module.is_true("tokenauth")};
    }
  }
  return std::nullopt;
}

Result<ClientPtr> make_client(std::string_view mechanism, const LoginContext& context,
                              const config::SecuritySettings& settings) {
  for (const auto& [key, entry] : settings.entries())
    TRIBUTARY_TRY(check_java_class(entry.name, entry.value));
  static const SystemClock clock;  // tokens and tickets expire by the time of those who issue them
  if (mechanism == "OAUTHBEARER") return make_oauth_client(context, settings, clock);
  if (mechanism == "GSSAPI") return make_kerberos_client(context, settings, clock);
  const auto hash = crypto::scram_hash_of(mechanism);
  if (!hash && mechanism != "PLAIN")
    return fail(Errc::kInvalidArgument,
                fmt::format("the SASL mechanism {:?} is not supported; use {}", mechanism, kMechanismNames));
  const auto login = password_login(mechanism, context);
  if (!login)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} authentication needs a user and a password in {}: {} required "
                            "username=\"NAME\" password=\"PASSWORD\";",
                            mechanism, context.origin, hash ? kScramModule : kPlainModule));
  return hash ? make_scram_client(*hash, *login) : make_plain_client(*login);
}

Result<ClientPtr> make_client(std::string_view mechanism, const config::SecuritySettings& settings) {
  TRIBUTARY_ASSIGN(const LoginContext context, client_context(settings));
  return make_client(mechanism, context, settings);
}

}  // namespace tributary::sasl
