#include "shard/access.h"

#include "shard/access_control.h"
#include "tributary/control/access_rules.h"
#include "tributary/security/rule_text.h"

namespace tributary::broker {

using security::Decision;

std::optional<security::Authorizer> authorizer_of(const config::Values& values) {
  if (!control::has_authorizer(values)) return std::nullopt;
  return security::Authorizer(values.get_string("super.users"),
                              values.get_bool("allow.everyone.if.no.acl.found"));
}

AccessControl::AccessControl(const config::Values& values, boost::asio::io_context& control,
                             const Clock& clock)
    : authorizer(authorizer_of(values)), audit(control, clock) {}

Access::Access(AccessControl& control, const control::Image* image, const security::Caller& caller,
               wire::ApiKey api) {
  if (!control.authorizer || control.authorizer->is_super_user(caller.principal)) return;
  control_ = &control;
  image_ = image;
  caller_ = &caller;
  api_ = api;
}

Decision Access::decide(AclOperation operation, AclResource resource) const {
  return control_->authorizer->decide_by_rules(image_ != nullptr ? &image_->rules() : nullptr, *caller_,
                                               operation, resource);
}

bool Access::record(const Decision& decision, AclOperation operation, AclResource resource) const {
  if (!decision.allowed || decision.is_allowed_by_default())
    control_->audit.note_decision({*caller_, api_, operation, resource}, decision);
  return decision.allowed;
}

bool Access::check(AclOperation operation, AclResource resource) const {
  return record(decide(operation, resource), operation, resource);
}

bool Access::authorize_either(AclOperation on_cluster, AclOperation operation, AclResource resource) const {
  if (is_unlimited()) return true;
  const Decision wide = decide(on_cluster, AclResource::cluster());
  if (wide.allowed && !wide.is_allowed_by_default()) return true;
  const Decision narrow = decide(operation, resource);
  return record(narrow.allowed || !wide.allowed ? narrow : wide, operation, resource);
}

std::optional<WholeRefusal> Access::check(const Requirement& needs, wire::Arena& arena) const {
  const bool allowed = needs.alternative == AclOperation::kUnknown
                           ? check(needs.operation, AclResource::cluster())
                           : authorize_either(needs.alternative, needs.operation, AclResource::cluster());
  if (allowed) return std::nullopt;
  return WholeRefusal{wire::ErrorCode::kClusterAuthorizationFailed, arena.keep(lack_of(needs.operation)),
                      needs.operation == AclOperation::kClusterAction};
}

// Only a denial is recorded. The first Produce shows which rule a producer will need.
bool Access::authorize_producer_id() const {
  if (allows(AclOperation::kIdempotentWrite, AclResource::cluster())) return true;
  const security::Rules* rules = image_ != nullptr ? &image_->rules() : nullptr;
  return control_->authorizer->decide_writing_some_topic(rules, *caller_).allowed ||
         check(AclOperation::kIdempotentWrite, AclResource::cluster());
}

wire::ErrorCode Access::whole_archive_error(std::string_view topic) const {
  if (is_unlimited()) return wire::ErrorCode::kNone;
  return topic_error(AclOperation::kRead, fmt::format("{}{}", security::kArchivePrefix, topic));
}

// A rule for all topics, which many administrators have, must not be enough.
bool Access::authorize_erasure(std::string_view topic) const {
  if (is_unlimited()) return true;
  const std::string name = fmt::format("{}{}", security::kErasePrefix, topic);
  const AclResource resource = AclResource::topic(name);
  Decision decision = decide(AclOperation::kDelete, resource);
  const bool is_named =
      decision.rule != nullptr && decision.rule->resource_name.starts_with(security::kErasePrefix);
  if (decision.allowed && !is_named) decision = {false, decltype(decision.reason)::kNoRuleAllows};
  return record(decision, AclOperation::kDelete, resource);
}

bool Access::allows(AclOperation operation, AclResource resource) const {
  return is_unlimited() || decide(operation, resource).allowed;
}

int32_t Access::operations_on(AclResource resource) const {
  if (resource.type == security::AclResourceType::kCluster && !allows(AclOperation::kDescribe, resource))
    return 0;
  int32_t bits = 0;
  for (const AclOperation operation : security::operations_of(resource.type)) {
    if (allows(operation, resource)) bits |= 1 << static_cast<int>(operation);
  }
  return bits;
}

std::string Access::lack_of(AclOperation on_cluster) const {
  const std::string principal = security::shown(caller_->principal.text);
  if (on_cluster == AclOperation::kClusterAction) return locked_out_text(principal);
  if (image_ == nullptr) return "This node serves only super users until it has loaded the ACLs.";
  return fmt::format("{} lacks {} on the cluster.", principal, name_of(on_cluster));
}

uint64_t Access::fingerprint() const {
  if (is_unlimited()) return 0;
  return (hash_of(*caller_) ^ (image_ != nullptr ? image_->rules().fingerprint() : 0)) | 1;
}

}  // namespace tributary::broker
