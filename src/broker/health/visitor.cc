#include "health/visitor.h"

#include "shard/access_control.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/sasl/login_context.h"
#include "tributary/security/rule_text.h"
#include "tributary/transport/tls_checks.h"

namespace tributary::broker {
namespace {

std::string next_password_of(const Visitor& visitor, const config::Values& next) {
  const auto context = sasl::server_context(next, visitor.listener, "PLAIN");
  const sasl::JaasModule* module = context ? context->find(sasl::kPlainModule) : nullptr;
  return module == nullptr
             ? ""
             : std::string(module->option(fmt::format("user_{}", visitor.caller.principal.name())));
}

// Returns null if the listener would refuse the visitor's certificate, or the lack of one.
std::optional<security::Principal> next_principal_of(const Visitor& visitor, const config::Listener& listener,
                                                     const config::SecuritySettings& settings) {
  if (listener.protocol != config::SecurityProtocol::kSsl) return visitor.caller.principal;
  const std::string wish = settings.get("ssl.client.auth");
  if (wish == "none" || (wish == "requested" && visitor.subject.empty())) return security::Principal{};
  const auto name =
      visitor.subject.empty() ? std::nullopt : transport::user_name_for(settings, visitor.subject);
  return name ? std::optional(security::Principal::of_user(*name)) : std::nullopt;
}

}  // namespace

bool loses_its_user(const Visitor& visitor, const config::Values& next) {
  return visitor.mechanism == "PLAIN" && next_password_of(visitor, next).empty();
}

StartFault why_shut_out(const Visitor& visitor, const config::Values& next, const security::Rules* rules) {
  const auto bound = config::resolve_listeners(next).value_or(config::Listeners{}).bind;
  const auto listener = std::ranges::find(bound, visitor.listener, &config::Listener::name);
  if (listener == bound.end())
    return {fmt::format("that node connects to listener {}, which would no longer exist", visitor.listener)};
  const auto settings = config::SecuritySettings::of_listener(next, visitor.listener);
  if (!visitor.mechanism.empty() &&
      std::ranges::count(settings.get_list("sasl.enabled.mechanisms"), visitor.mechanism) == 0)
    return {fmt::format("that node authenticates with {}, which listener {} would not offer",
                        security::shown(visitor.mechanism), visitor.listener)};
  if (visitor.mechanism == "PLAIN" && visitor.password != next_password_of(visitor, next))
    return {fmt::format("that node authenticates as {}, and listener {} would not accept its password",
                        security::shown(visitor.caller.principal.text), visitor.listener),
            true};
  const auto principal = next_principal_of(visitor, *listener, settings);
  if (!principal)
    return {fmt::format("that node presents no certificate that listener {} would map to a principal",
                        visitor.listener)};
  const auto authorizer = authorizer_of(next);
  if (!authorizer || authorizer
                         ->decide(rules, {*principal, visitor.caller.host},
                                  security::AclOperation::kClusterAction, security::AclResource::cluster())
                         .allowed)
    return {};
  return {fmt::format("that node's principal would be {}, which would not be in super.users",
                      security::shown(principal->text))};
}

}  // namespace tributary::broker
