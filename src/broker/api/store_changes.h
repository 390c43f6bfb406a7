// Checks changes of this broker's key stores and trust stores before the controller records them. Only this
// broker can read its files.
#pragma once
#include "api/forwarding.h"
#include "security/node_security.h"
#include "tributary/base/parse_number.h"
#include "tributary/config/validate.h"

namespace tributary::broker {

struct StoreChange {
  control::ConfigMap dynamic;        // of this broker, after the change
  std::vector<std::string> touched;  // the settings of stores in it
};

template <typename Resource>
StoreChange store_change_of(const Shard& shard, NodeId node, const Resource& resource) {
  StoreChange change;
  if (control::ResourceType{resource.resource_type} != control::ResourceType::kBroker ||
      parse_number<int32_t>(resource.resource_name) != raw(node))
    return change;
  const auto touch = [&](std::string_view name) {
    if (config::is_dynamic_store_setting(name)) change.touched.emplace_back(name);
  };
  const control::ConfigMap* present =
      shard.image()->find_config(control::ResourceType::kBroker, resource.resource_name);
  constexpr bool kIsIncremental = requires { resource.configs.front().config_operation; };
  if (present != nullptr && kIsIncremental) change.dynamic = *present;
  if (present != nullptr && !kIsIncremental) {
    for (const auto& [name, value] : *present) touch(name);
  }
  for (const auto& config : resource.configs) {
    touch(config.name);
    change.dynamic.set(config.name, config.value.value_or(""));
    if constexpr (kIsIncremental) {
      if (config.config_operation == 1) change.dynamic.erase(config.name);  // DELETE
    }
  }
  return change;
}

// Like forward_rest(), but first refuses a resource whose stores this broker could not use. The caller must
// have been authorized for all of `rest`.
template <typename Message, typename Response>
void check_stores_and_forward(RequestPtr request, Message rest, Response own, size_t index = 0) {
  StoreChange change;
  for (; index < rest.resources.size(); ++index) {
    change = store_change_of(request->shard(), request->node().node_id, rest.resources[index]);
    if (!change.touched.empty()) break;
  }
  if (change.touched.empty()) return forward_rest(std::move(request), rest, std::move(own));
  Shard& shard = request->shard();
  auto resume = [request = std::move(request), rest = std::move(rest), own = std::move(own),
                 index](Status good) mutable {
    if (good) return check_stores_and_forward(std::move(request), std::move(rest), std::move(own), index + 1);
    auto& answer = own.responses.emplace_back();
    answer.error_code = wire::ErrorCode::kInvalidRequest;
    answer.error_message = request->arena().keep(std::move(good.error().message));
    answer.resource_type = rest.resources[index].resource_type;
    answer.resource_name = rest.resources[index].resource_name;
    rest.resources.erase(rest.resources.begin() + static_cast<ptrdiff_t>(index));
    check_stores_and_forward(std::move(request), std::move(rest), std::move(own), index);
  };
  net::post(shard.node().disk_pool, [&shard, change = std::move(change),
                                     resume = std::move(resume)]() mutable {
    Status good = shard.node().security->tls().check_change(change.dynamic, change.touched);
    shard.post([resume = std::move(resume), good = std::move(good)]() mutable { resume(std::move(good)); });
  });
}

}  // namespace tributary::broker
