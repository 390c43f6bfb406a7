#include "subject_rights.h"

#include "tributary/http/uri.h"
#include "tributary/schema/choice.h"
#include "tributary/schema/service.h"

namespace tributary::web {
namespace {

std::string topic_in_rules(std::string_view subject) {
  return std::string(schema::kSubjectRulePrefix).append(subject);
}

// The registry would follow it with the node's rights.
Status refuse_alias(Call& call, const std::string& subject) {
  if (!call.node.facts().has_access_rules) return {};
  TRIBUTARY_ASSIGN(const schema::Reply reply,
                   call.session.registry().call({"GET", "/config/" + http::encode_component(subject)}));
  if (reply.status == 404) return {};
  const nlohmann::json config = read_json(reply.body);
  if (reply.status != 200 || !config.is_object())
    return fail(Errc::kBusy, fmt::format("the registry has answered with status {} for the settings of {}",
                                         reply.status, subject));
  const nlohmann::json alias = config.value("alias", nlohmann::json());
  if (!alias.is_string() || alias.get_ref<const std::string&>().empty()) return {};
  return fail(Errc::kInvalidArgument,
              fmt::format("{} is an alias; name the subject {}", subject, alias.get<std::string>()));
}

}  // namespace

Status check_subject(Call& call, security::AclOperation operation, const std::string& subject) {
  TRIBUTARY_TRY(call.finish());
  // Such a name stands for other subjects, which have rules of their own.
  if (subject.empty() || subject.starts_with(":.:") || subject.starts_with(":*"))
    return fail(Errc::kInvalidArgument,
                fmt::format("'{}' is not the name of a subject as the list has it", subject));
  if (operation != security::AclOperation::kRead || !may_read_subject(call, subject))
    TRIBUTARY_TRY(call.check_rule(operation, topic_in_rules(subject)));
  return refuse_alias(call, subject);
}

bool may_read_subject(const Call& call, std::string_view subject) {
  const auto uses = [&](std::string_view topic) {
    return !topic.empty() && (call.node.allows(call.request, security::AclOperation::kRead, topic, false) ||
                              call.node.allows(call.request, security::AclOperation::kWrite, topic, false));
  };
  return uses(topic_in_rules(subject)) || uses(schema::topic_of(subject));
}

bool may_list_subject(const Call& call, std::string_view subject) {
  return call.node.allows(call.request, security::AclOperation::kDescribe, topic_in_rules(subject), false) ||
         may_read_subject(call, subject);
}

}  // namespace tributary::web
