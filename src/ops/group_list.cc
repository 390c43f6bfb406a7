#include "tributary/base/text.h"
#include "tributary/ops/group_verbs.h"
#include "tributary/ops/groups.h"

namespace tributary::ops {

Json to_json(const ListedGroup& group) {
  const auto if_known = [](const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); };
  return {{"group", group.name},
          {"coordinator", group.broker},
          {"state", if_known(group.state)},
          {"type", if_known(group.type)},
          {"protocol_type", group.protocol_type}};
}

Result<std::vector<ListedGroup>> group_list(Session& session, const GroupListOptions& options) {
  return list_groups(session, {split(options.states, ','), split(options.types, ',')});
}

}  // namespace tributary::ops
