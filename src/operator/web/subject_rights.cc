#include "subject_rights.h"

#include "tributary/http/uri.h"
#include "tributary/schema/names.h"

namespace tributary::web {
namespace {

Status check_rule_for(const Call& call, schema::Right right, std::string_view subject) {
  return call.check_rule(registry::SubjectRights::operation_for(right),
                         registry::SubjectRights::topic_for(subject));
}

// The registry would follow it with the node's rights.
Status refuse_alias(Call& call, const std::string& subject) {
  if (!call.node.facts().has_access_rules) return {};
  TRIBUTARY_ASSIGN(const schema::Reply reply,
                   call.session.registry().call({"GET", "/config/" + http::encode_component(subject)}));
  if (reply.status == 404) return {};
  const nlohmann::json config = read_json(reply.body);
  if (reply.status != 200 || !config.is_object())
    return fail(Errc::kBusy,
                fmt::format("the registry returned status {} for the settings of {}", reply.status, subject));
  const nlohmann::json alias = config.value("alias", nlohmann::json());
  if (!alias.is_string() || alias.get_ref<const std::string&>().empty()) return {};
  return fail(Errc::kInvalidArgument,
              fmt::format("{} is an alias; use the subject {}", subject, alias.get<std::string>()));
}

}  // namespace

Status check_subject(Call& call, schema::Right right, const std::string& subject) {
  TRIBUTARY_TRY(call.finish());
  // Such a name stands for other subjects, which have rules of their own.
  if (schema::split_subject(subject).name.empty() || subject.starts_with(":.:") || subject.starts_with(":*"))
    return fail(Errc::kInvalidArgument,
                fmt::format("'{}' is not a subject name in the form that the subject list uses", subject));
  if (right != schema::Right::kRead || !rights_of(call).has(right, subject))
    TRIBUTARY_TRY(check_rule_for(call, right, subject));
  return refuse_alias(call, subject);
}

Status check_defaults(const Call& call) { return check_rule_for(call, schema::Right::kConfigure, ""); }

registry::SubjectRights rights_of(const Call& call) {
  return registry::SubjectRights(
      [&call](security::AclOperation operation, std::string_view topic, bool is_asked) {
        return call.node.allows(call.request, operation, topic, is_asked);
      });
}

}  // namespace tributary::web
