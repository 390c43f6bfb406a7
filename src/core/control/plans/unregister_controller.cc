#include "plans/unregister_controller.h"

#include <fmt/format.h>

#include "image/kept_records.h"
#include "plans/node_ids.h"
#include "tributary/control/metadata_version.h"

namespace tributary::control {
namespace {

Checked<void> may_unregister_controller(const OperationContext& context, int32_t id) {
  if (NodeId{id} == context.node)
    return refuse(
        wire::ErrorCode::kInvalidRequest,
        fmt::format("Controller {} is the active controller. Stop it before you unregister it.", id));
  if (const int16_t level = metadata_version(context.image); level < kUnregisteringMetadataVersion)
    return refuse(wire::ErrorCode::kUnsupportedVersion,
                  fmt::format("Unregistering a controller needs metadata.version {}, but the cluster has {}.",
                              kUnregisteringMetadataVersion, level));
  if (context.image.kept_records().find(controller_key(id)) != nullptr) return {};
  return refuse(wire::ErrorCode::kControllerIdNotRegistered,
                fmt::format("Controller ID {} is not currently registered.", id));
}

}  // namespace

Planned<wire::UnregisterControllerResponse> plan_unregister_controller(
    const OperationContext& context, const wire::UnregisterControllerRequest& request) {
  Planned<wire::UnregisterControllerResponse> planned;
  set_success(planned.response);
  if (auto allowed = may_unregister_controller(context, request.controller_id); !allowed) {
    set_fault(planned.response, std::move(allowed).error(), context.arena);
    return planned;
  }
  planned.records.add(wire::metadata::UnregisterControllerRecord{.controller_id = request.controller_id});
  keep_node_id(last_node_id(context.image), planned.records);
  return planned;
}

}  // namespace tributary::control
