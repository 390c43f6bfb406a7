#include "tributary/sasl/java_classes.h"

namespace tributary::sasl {

Status check_java_class(std::string_view name, std::string_view value) {
  constexpr std::string_view kKeys[] = {"sasl.client.callback.handler.class",
                                        "sasl.login.callback.handler.class",
                                        "sasl.login.class",
                                        "sasl.server.callback.handler.class",
                                        "sasl.oauthbearer.jwt.retriever.class",
                                        "sasl.oauthbearer.jwt.validator.class"};
  constexpr std::string_view kPackage = "org.apache.kafka.common.security.";
  constexpr std::string_view kBuiltIn[] = {
      "authenticator.AbstractLogin$DefaultLoginCallbackHandler",
      "authenticator.DefaultLogin",
      "authenticator.SaslClientCallbackHandler",
      "authenticator.SaslServerCallbackHandler",
      "kerberos.KerberosClientCallbackHandler",
      "kerberos.KerberosLogin",
      "oauthbearer.BrokerJwtValidator",
      "oauthbearer.ClientCredentialsJwtRetriever",
      "oauthbearer.ClientJwtValidator",
      "oauthbearer.DefaultJwtRetriever",
      "oauthbearer.DefaultJwtValidator",
      "oauthbearer.FileJwtRetriever",
      "oauthbearer.OAuthBearerLoginCallbackHandler",
      "oauthbearer.OAuthBearerValidatorCallbackHandler",
      "oauthbearer.internals.OAuthBearerRefreshingLogin",
      "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
      "oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler",
      "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
      "oauthbearer.secured.OAuthBearerLoginCallbackHandler",
      "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
      "plain.internals.PlainServerCallbackHandler",
      "scram.internals.ScramServerCallbackHandler"};
  if (value.empty() || std::ranges::none_of(kKeys, [&](std::string_view key) { return name.ends_with(key); }))
    return {};
  if (value.starts_with(kPackage) && std::ranges::count(kBuiltIn, value.substr(kPackage.size())) > 0)
    return {};
  return fail(
      Errc::kUnsupported,
      fmt::format("{} is not supported with {}: Java classes cannot be loaded. Remove it, and use one of the "
                  "built-in mechanisms",
                  name, value));
}

}  // namespace tributary::sasl
