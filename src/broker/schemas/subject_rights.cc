#include "schemas/subject_rights.h"

#include <fmt/format.h>

namespace tributary::broker {
namespace {

// By schema::Right.
constexpr std::pair<security::AclOperation, std::string_view> kSubjectOperations[] = {
    {security::AclOperation::kDescribe, "DESCRIBE"},
    {security::AclOperation::kRead, "READ"},
    {security::AclOperation::kWrite, "WRITE"},
    {security::AclOperation::kDelete, "DELETE"},
    {security::AclOperation::kAlterConfigs, "ALTER_CONFIGS"}};

std::string resource_of_subject(std::string_view subject) {
  return std::string(schema::kSubjectRulePrefix).append(subject);
}

}  // namespace

bool SubjectRights::has(schema::Right right, std::string_view subject) const {
  using enum security::AclOperation;
  const std::string resource = resource_of_subject(subject);
  if (decide_(kSubjectOperations[static_cast<size_t>(right)].first, resource, false)) return true;
  if (right != schema::Right::kList && right != schema::Right::kRead) return false;
  const auto uses = [&](std::string_view topic) {
    return !topic.empty() && (decide_(kRead, topic, false) || decide_(kWrite, topic, false));
  };
  return uses(resource) || uses(schema::topic_of(subject));
}

std::string SubjectRights::deny(schema::Right right, std::string_view subject) const {
  const auto& [operation, name] = kSubjectOperations[static_cast<size_t>(right)];
  const std::string resource = resource_of_subject(subject);
  decide_(operation, resource, true);
  return fmt::format("This login lacks {} on the topic '{}', which stands for the subject", name, resource);
}

}  // namespace tributary::broker
