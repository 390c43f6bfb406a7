#include "controller/controller_registration.h"

#include "tributary/control/metadata_version.h"
#include "tributary/control/quorum_controller.h"
#include "tributary/control/supported_features.h"

namespace tributary::broker {
namespace {

constexpr int64_t kRegistrationPauseMs = 2000;

}  // namespace

ControllerRegistration::ControllerRegistration(const net::Peers& controllers, const quorum::Voter& self,
                                               config::SecurityProtocol protocol, const Uuid& process,
                                               bool has_authorizer)
    : channel_(controllers.channel("registration")) {
  request_.controller_id = raw(self.id);
  request_.incarnation_id = process;
  for (const Endpoint& endpoint : self.endpoints)
    request_.listeners.push_back(
        {endpoint.name, endpoint.host, endpoint.port, static_cast<int16_t>(protocol), {}});
  for (const control::SupportedFeature& feature : control::registered_features(has_authorizer))
    request_.features.push_back({feature.name, feature.min_level, feature.max_level, {}});
}

void ControllerRegistration::renew(const control::Image& image, const Endpoint& leader, int64_t now_ms) {
  if (image.offset() == registered_in_ || now_ms < next_ms_ ||
      control::metadata_version(image) < control::kControllersMetadataVersion)
    return;
  if (control::registered_controller(image, NodeId{request_.controller_id}) == request_.incarnation_id) {
    registered_in_ = image.offset();
    return;
  }
  next_ms_ = now_ms + kRegistrationPauseMs;
  channel_->call<wire::ControllerRegistrationResponse>(leader, request_, kRegistrationPauseMs,
                                                       [](const wire::ControllerRegistrationResponse*) {});
}

}  // namespace tributary::broker
