// A JoinGroup request that Membership is handling.
#pragma once
#include "membership.h"
#include "tributary/group/answers.h"

namespace tributary::group {

struct Membership::Joining {
  const RequestInfo& info;
  const wire::JoinGroupRequest& request;
  const OfferedProtocols& protocols;
  Reply<wire::JoinGroupResponse> reply;

  void refuse(wire::ErrorCode error) const { reply(refuse_join(info, request, error)); }
  // Version 0 has only the session timeout.
  int32_t rebalance_timeout_ms() const {
    return info.version == 0 ? request.session_timeout_ms : request.rebalance_timeout_ms;
  }
};

}  // namespace tributary::group
