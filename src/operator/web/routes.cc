#include "routes.h"

namespace tributary::web {

const std::vector<Route>& all_routes() {
  static const std::vector<Route> all = [] {
    std::vector<Route> routes;
    // /v1/topics/moves is among the first, so it is not taken for a topic.
    for (const Routes subject : {cluster_routes(), link_routes(), topic_routes(), record_routes(),
                                 schema_routes(), group_routes(), security_routes()})
      routes.insert(routes.end(), subject.begin(), subject.end());
    return routes;
  }();
  return all;
}

Result<Json> only_item(const Call& call, Result<Json> list) {
  if (!list) return list;
  if (!list->empty()) return std::move(list->front());
  const auto& remarks = call.session.report.remarks();
  const std::string why =
      remarks.empty() ? fmt::format("there is no '{}'", call.name()) : remarks.front().text;
  using enum wire::ErrorCode;
  const wire::ErrorCode code = remarks.empty() ? kNone : remarks.front().code;
  const bool is_missing = remarks.empty() || code == kUnknownTopicOrPartition ||
                          code == kInvalidTopicException || code == kGroupIdNotFound;
  return fail(is_missing ? Errc::kNotFound : Errc::kBusy, why);
}

}  // namespace tributary::web
