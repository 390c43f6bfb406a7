#include "controller/only_broker.h"

#include "plans/broker_changes.h"
#include "plans/elect_leaders.h"
#include "plans/registration.h"

namespace tributary::control {

Planned<wire::BrokerRegistrationResponse> register_only_broker(const OperationContext& context,
                                                               const wire::BrokerRegistrationRequest& request,
                                                               Offset next) {
  const RecordVersions versions = record_versions(metadata_version(context.image));
  auto record = registration_record(request, versions);
  const auto known = context.image.find_broker(context.node);
  // The same process registers again if a newer metadata.version stores its directories, or if a write has
  // failed.
  const bool is_amended = known && known->incarnation == request.incarnation_id;
  record.broker_epoch = is_amended ? known->epoch : next;
  record.fenced = !is_amended || known->fenced;
  Planned<wire::BrokerRegistrationResponse> planned;
  planned.response.broker_epoch = record.broker_epoch;
  planned.records.add(record, versions.register_broker);
  if (record.fenced) planned.records.append(leadership_of_returning(context.image, context.node));
  return planned;
}

Planned<wire::BrokerHeartbeatResponse> answer_only_broker(const OperationContext& context,
                                                          const wire::BrokerHeartbeatRequest& request) {
  Planned<wire::BrokerHeartbeatResponse> planned;
  const auto broker = context.image.find_broker(context.node);
  if (!broker || broker->epoch != request.broker_epoch) {
    planned.response.error_code = wire::ErrorCode::kStaleBrokerEpoch;
    return planned;
  }
  const bool fenced = request.want_fence || request.want_shut_down;
  planned.response.is_caught_up = true;
  planned.response.is_fenced = fenced;
  planned.response.should_shut_down = request.want_shut_down;
  if (fenced != broker->fenced) planned.records = set_fenced(*broker, fenced);
  const auto& cordoned = request.cordoned_log_dirs;
  if (cordoned && *cordoned != broker->cordoned_directories.value_or(std::vector<Uuid>()))
    planned.records.append(cordon_directories(context, *broker, *cordoned));
  return planned;
}

}  // namespace tributary::control
