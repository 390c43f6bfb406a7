// What the port of the schema registry asks a broker.
#include "broker_impl.h"
#include "tributary/registry/subject_rights.h"

namespace tributary::broker {
namespace {

class PortRights final : public schema::Rights {
 public:
  PortRights(const AdminAccess* rules, const Broker::RegistryCaller& caller)
      : may_operate_(caller.may_operate) {
    if (rules == nullptr) return;
    by_rules_.emplace([rules, &caller](AclOperation operation, std::string_view topic, bool is_asked) {
      return rules->allows(caller.principal, caller.host, operation, topic, !caller.may_operate, is_asked);
    });
  }

  bool has(schema::Right right, std::string_view subject) const override {
    return by_rules_ ? by_rules_->has(right, subject) : may_operate_ || right <= schema::Right::kRead;
  }
  std::string deny(schema::Right right, std::string_view subject) const override {
    return by_rules_ ? by_rules_->deny(right, subject)
                     : "Changes require the credentials of a user in schema.registry.users or "
                       "admin.users.operate, or the setting schema.registry.anonymous.role=operate";
  }

 private:
  const bool may_operate_;
  std::optional<registry::SubjectRights> by_rules_;
};

}  // namespace

schema::Reply Broker::call_registry(const schema::Call& call, const RegistryCaller& caller) const {
  if (state_ != BrokerState::kServing) return schema::error_reply(503, "The broker is " + describe_state());
  const PortRights rights(has_access_rules() ? &impl_->admin_access : nullptr, caller);
  return impl_->services.schemas.call(call, rights,
                                      fmt::format("{:?} from {}", caller.principal.text, caller.host));
}

std::optional<schema::Reply> Broker::call_registry_at_once(const schema::Call& call,
                                                           const RegistryCaller& caller) const {
  if (state_ != BrokerState::kServing) return std::nullopt;
  return impl_->services.schemas.call_at_once(
      call, PortRights(has_access_rules() ? &impl_->admin_access : nullptr, caller));
}

}  // namespace tributary::broker
