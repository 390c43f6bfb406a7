#include "tributary/control/disabled_security.h"

namespace tributary::control {

using wire::ErrorCode;

namespace {

template <typename Result>
Result without_authorizer() {
  Result result;
  result.error_code = ErrorCode::kSecurityDisabled;
  result.error_message = "No authorizer is configured: this broker does not enforce ACLs.";
  return result;
}

}  // namespace

wire::DescribeAclsResponse disabled_response(const wire::DescribeAclsRequest&) {
  return without_authorizer<wire::DescribeAclsResponse>();
}

wire::CreateAclsResponse disabled_response(const wire::CreateAclsRequest& request) {
  wire::CreateAclsResponse response;
  response.results.assign(request.creations.size(),
                          without_authorizer<wire::CreateAclsResponse::AclCreationResult>());
  return response;
}

wire::DeleteAclsResponse disabled_response(const wire::DeleteAclsRequest& request) {
  wire::DeleteAclsResponse response;
  response.filter_results.assign(request.filters.size(),
                                 without_authorizer<wire::DeleteAclsResponse::DeleteAclsFilterResult>());
  return response;
}

}  // namespace tributary::control
