// What one caller may do, by the rules of one image. It is made for one piece of work and not kept, because
// it points to both. Without an authorizer, and for a super user, each question is one branch. Any thread.
#pragma once
#include <optional>
#include <string>

#include "shard/api.h"
#include "tributary/security/principal.h"
#include "tributary/security/rule.h"
#include "tributary/wire/api_key.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/error_code.h"
#include "tributary/wire/refusal.h"

namespace tributary::control {
class Image;
}
namespace tributary::security {
struct Decision;
}

namespace tributary::broker {

using wire::WholeRefusal;

using security::AclOperation;
using security::AclResource;

class AccessControl;

class Access {
 public:
  Access() = default;  // may do everything
  // `image` is null until the rules are loaded. `api` is for the audit log.
  Access(AccessControl& control, const control::Image* image, const security::Caller& caller,
         wire::ApiKey api);

  bool is_unlimited() const { return control_ == nullptr; }
  const control::Image* image() const { return image_; }  // null if the access is unlimited, or see above

  // For what the caller has asked for: a denial is counted and goes to the audit log.
  bool authorize(AclOperation operation, AclResource resource) const {
    return is_unlimited() || check(operation, resource);
  }
  // The same, if an operation on the cluster does as well. A denial names the other one.
  bool authorize_either(AclOperation on_cluster, AclOperation operation, AclResource resource) const;
  // Returns the refusal if the caller lacks what the API needs as a whole. Its text is in `arena`.
  std::optional<WholeRefusal> refusal_for(const Requirement& needs, wire::Arena& arena) const {
    if (is_unlimited() || needs.operation == AclOperation::kUnknown) return std::nullopt;
    return check(needs, arena);
  }
  bool authorize_producer_id() const;  // for a producer without a transactional id
  // The same for a topic. Returns the error for its items.
  wire::ErrorCode topic_error(AclOperation operation, std::string_view topic) const {
    return authorize(operation, AclResource::topic(topic)) ? wire::ErrorCode::kNone
                                                           : wire::ErrorCode::kTopicAuthorizationFailed;
  }
  // For reading what retention and DeleteRecords have removed from a topic, in addition to the usual right.
  wire::ErrorCode whole_archive_error(std::string_view topic) const;

  bool authorize_erasure(std::string_view topic) const;

  // For what is left out silently.
  bool allows(AclOperation operation, AclResource resource) const;
  // Returns the bit field of authorized operations. Those on the cluster are told only with DESCRIBE.
  int32_t operations_on(AclResource resource) const;

  // Returns the error message for a denied operation on the cluster.
  std::string lack_of(AclOperation on_cluster) const;
  // Changes when the caller or the rules do, and is 0 if the access is unlimited.
  uint64_t fingerprint() const;

 private:
  bool check(AclOperation operation, AclResource resource) const;
  std::optional<WholeRefusal> check(const Requirement& needs, wire::Arena& arena) const;
  security::Decision decide(AclOperation operation, AclResource resource) const;
  bool record(const security::Decision& decision, AclOperation operation, AclResource resource) const;

  AccessControl* control_ = nullptr;
  const control::Image* image_ = nullptr;
  const security::Caller* caller_ = nullptr;
  wire::ApiKey api_{};
};

}  // namespace tributary::broker
