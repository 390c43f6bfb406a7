#include "groups/explain_lag.h"
#include "tributary/base/text.h"
#include "tributary/ops/group_verbs.h"
#include "tributary/ops/groups.h"

namespace tributary::ops {

Json to_json(const ListedGroup& group) {
  const auto if_known = [](const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); };
  Json json = {{"group", group.name},
               {"coordinator", group.broker},
               {"state", if_known(group.state)},
               {"type", if_known(group.type)},
               {"protocol_type", group.protocol_type}};
  if (!group.total) return json;
  json["total_lag"] = or_null(group.total->lag);
  json["total_deleted_unread"] = or_null(group.total->deleted_unread);
  json["reason"] = to_json(group.reason);
  return json;
}

Result<std::vector<ListedGroup>> group_list(Session& session, const GroupListOptions& options) {
  TRIBUTARY_ASSIGN(auto groups,
                   list_groups(session, {split(options.states, ','), split(options.types, ',')}));
  if (!options.lag) return groups;
  std::vector<DescribedGroup> all;
  for (const ListedGroup& group : groups) {
    auto described = read_group(session.cluster(), group.name);
    if (!described && client::is_final(described.error())) return tl::unexpected(described.error());
    if (!described) session.report.failure(group.name, described.error().message);
    all.push_back(std::move(described).value_or(DescribedGroup{}));
  }
  explain_lags(session, all);
  for (size_t i = 0; i < groups.size(); ++i) {
    groups[i].total = all[i].total;
    groups[i].reason = std::move(all[i].reason);
  }
  return groups;
}

}  // namespace tributary::ops
