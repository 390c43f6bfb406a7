#include "routes.h"
#include "tributary/ops/group_verbs.h"
#include "tributary/ops/in_flight.h"
#include "tributary/ops/txn_verbs.h"

namespace tributary::web {
namespace {

constexpr size_t kMostLagPoints = 1000;

Reply get_groups(Call& call) {
  ops::GroupPageOptions options;
  call.page(options, {"name", "state", "lag", "lag_seconds"}).take("state", options.state);
  return call.take("activity", options.activity, kNotInCommand).run(ops::group_page, options);
}

Reply get_group(Call& call) {
  ops::GroupDescribeOptions options;
  return only_item(call, call.named(options.groups.names).run(ops::group_describe, options));
}

Reply get_lag(Call& call) {
  TRIBUTARY_TRY(call.finish());
  TRIBUTARY_ASSIGN(const auto found, ops::read_group_activity(call.session, {call.name()}, kMostLagPoints));
  return found.empty() ? Json(nullptr) : to_json(found.begin()->second);
}

Reply get_in_flight(Call& call) { return call.run(ops::read_in_flight, call.name()); }

Reply post_seek(Call& call) {
  ops::GroupSeekOptions options;
  call.named(options.group).take("to", options.to).take("to_offset", options.to_offset);
  call.take("shift_by", options.shift_by).take("topics", options.topics);
  call.take("share", options.share).dry_run(options.dry_run);
  if (!options.to.empty() + (options.to_offset >= 0) + !options.shift_by.empty() != 1)
    call.blame("give one of to, to_offset (0 or more) and shift_by");
  return call.run(ops::group_seek, options);
}

Reply delete_group(Call& call) {
  ops::GroupDeleteOptions options;
  return call.named(options.groups.names).dry_run(options.dry_run).run(ops::group_delete, options);
}

Reply delete_offsets(Call& call) {
  ops::GroupOffsetDeleteOptions options;
  call.named(options.group).need("topics", options.topics).dry_run(options.dry_run);
  return call.run(ops::group_offset_delete, options);
}

Reply post_abort(Call& call) {
  ops::TxnAbortOptions options;
  std::optional<int32_t> partition;
  call.take("id", options.id, kArgument).take("fence", options.fence).take("topic", options.topic);
  call.take("partition", partition).take("producer_id", options.producer_id).dry_run(options.dry_run);
  if (options.id.empty() == options.topic.empty() || options.topic.empty() == partition.has_value())
    call.blame("give either id, or topic and partition");
  options.partition = partition.value_or(0);
  return call.run(ops::txn_abort, options);
}

constexpr Route kGroupRoutes[] = {
    {"GET", "/v1/groups", "group list", get_groups},
    {"GET", "/v1/groups/*", "group describe", get_group},
    {"DELETE", "/v1/groups/*", "group delete", delete_group},
    {"GET", "/v1/groups/*/lag", "", get_lag},
    {"GET", "/v1/groups/*/in-flight", "", get_in_flight},
    {"DELETE", "/v1/groups/*/offsets", "group offset-delete", delete_offsets},
    {"POST", "/v1/groups/*/seek", "group seek", post_seek},
    {"GET", "/v1/transactions", "txn list", without_options<ops::txn_list>},
    {"POST", "/v1/transactions/abort", "txn abort", post_abort},
};

}  // namespace

Routes group_routes() { return kGroupRoutes; }

}  // namespace tributary::web
