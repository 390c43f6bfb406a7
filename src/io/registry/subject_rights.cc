#include "tributary/registry/subject_rights.h"

#include <fmt/format.h>

namespace tributary::registry {

security::AclOperation SubjectRights::operation_for(schema::Right right) {
  using enum security::AclOperation;
  constexpr std::array kByRight = {kDescribe, kRead, kWrite, kDelete, kAlterConfigs};
  return kByRight.at(static_cast<size_t>(right));
}

std::string SubjectRights::topic_for(std::string_view subject) {
  return std::string(schema::kSubjectRulePrefix).append(subject);
}

bool SubjectRights::has(schema::Right right, std::string_view subject) const {
  using enum security::AclOperation;
  const std::string own = topic_for(subject);
  if (decide_(operation_for(right), own, false)) return true;
  if (right != schema::Right::kList && right != schema::Right::kRead) return false;
  const auto uses = [&](std::string_view topic) {
    return !topic.empty() && (decide_(kRead, topic, false) || decide_(kWrite, topic, false));
  };
  return uses(own) || uses(schema::topic_of(subject));
}

std::string SubjectRights::deny(schema::Right right, std::string_view subject) const {
  const std::string topic = topic_for(subject);
  decide_(operation_for(right), topic, true);
  return fmt::format("This principal lacks {} on the topic '{}', which controls access to the {}",
                     security::name_of(operation_for(right)), topic,
                     subject.empty() ? "defaults" : "subject");
}

}  // namespace tributary::registry
