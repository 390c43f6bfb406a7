#include <fmt/format.h>

#include <algorithm>

#include "cluster_verbs.h"
#include "tributary/wire/messages/update_features.h"

namespace tributary::cli {

Status cluster_set_feature(Session& session, const ClusterFeatureOptions& options) {
  constexpr int8_t kUpgrade = 1, kSafeDowngrade = 2;
  Cluster& cluster = session.cluster();
  wire::UpdateFeaturesRequest request;
  request.timeout_ms = cluster.timeout_ms();
  auto& update = request.feature_updates.emplace_back();
  update.feature = options.name;
  update.max_version_level = options.level;
  update.allow_downgrade = options.downgrade;
  update.upgrade_type = options.downgrade ? kSafeDowngrade : kUpgrade;
  const auto code_of = [](const auto& response) { return response.error_code; };
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask_controller<wire::UpdateFeaturesResponse>(request, code_of));
  wire::ErrorCode error = answer->error_code;
  std::string_view message = answer->error_message.value_or("");
  if (error == wire::ErrorCode::kNone && !answer->results.empty()) {
    error = answer->results.front().error_code;
    message = answer->results.front().error_message.value_or("");
  }
  Json row{{"name", options.name}, {"level", options.level}};
  put_error(row, error, message);
  if (session.out.json()) session.out.print_json(Json::array({row}));
  if (error != wire::ErrorCode::kNone) {
    session.out.failure(options.name, error, message);
  } else {
    session.out.note(fmt::format("{} is {} now", options.name, options.level));
  }
  return {};
}

}  // namespace tributary::cli
