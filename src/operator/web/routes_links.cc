#include "routes.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/table_verbs.h"
#include "tributary/ops/timeline.h"

namespace tributary::web {
namespace {

Reply get_link(Call& call) {
  ops::LinkDescribeOptions options;
  return call.named(options.name).run(ops::link_describe, options);
}

// The body is the definition, so only the query can ask for a dry run.
Reply put_link(Call& call) {
  ops::LinkDefineOptions options;
  options.definition = call.take_body();
  return call.named(options.name).dry_run(options.dry_run).run(ops::link_put, options);
}

Reply delete_link(Call& call) {
  ops::LinkNameOptions options;
  return call.named(options.name).dry_run(options.dry_run).run(ops::link_delete, options);
}

Reply post_waive(Call& call) {
  ops::LinkNameOptions options;
  return call.named(options.name).dry_run(options.dry_run).run(ops::link_waive, options);
}

Call& take_topics(Call& call, auto& options) {
  return call.named(options.name).take("topics", options.topics, "--topic").dry_run(options.dry_run);
}

template <auto kOperation>
Reply post_to_link(Call& call) {
  ops::LinkTopicsOptions options;
  return take_topics(call, options).run(kOperation, options);
}

Reply post_promote(Call& call) {
  ops::LinkTopicsOptions options;
  return take_topics(call, options).take("handover", options.handover).run(ops::link_promote, options);
}

Reply post_failover(Call& call) {
  ops::LinkTopicsOptions options;
  return take_topics(call, options).take("replace", options.replaces).run(ops::link_failover, options);
}

Reply post_failback(Call& call) {
  ops::LinkFailbackOptions options;
  take_topics(call, options).take("force", options.force).take("lossless", options.lossless);
  return call.take("take_back", options.takes_back).run(ops::link_failback, options);
}

Reply post_handover(Call& call) {
  ops::LinkFailbackOptions options;
  call.command.add_flag("--handover");
  return take_topics(call, options).run(ops::link_hand_over, options);
}

Reply post_rewind(Call& call) {
  ops::LinkRewindOptions options;
  call.named(options.name).take("flow", options.flow).dry_run(options.dry_run);
  return call.take("to_time", options.time).take("to_offset", options.offset).run(ops::link_rewind, options);
}

Reply post_replay(Call& call) {
  ops::ReplayOptions options;
  call.need("topic", options.topic, kArgument).need("into", options.into).take("name", options.name);
  call.take("from", options.from).take("to", options.until).take("filter", options.filter);
  call.take("partitions", options.partitions, "--partition").take("keep_timestamps", options.keep_timestamps);
  call.take("partition_by", options.partition_by).take("partitioner", options.partitioner);
  call.take("include_deleted", options.includes_deleted).take("create", options.creates);
  options.counts_matches = false;  // a search counts them in steps, and checks the caller's rights
  return call.dry_run(options.dry_run).run(ops::replay, options);
}

Reply post_restore(Call& call) {
  ops::RestoreOptions options;
  call.take("topics", options.topics, kArgument).take("all", options.all).take("into", options.into);
  call.take("cluster", options.cluster).take("topic_id", options.topic_id);
  call.take("include_deleted", options.includes_deleted);
  call.take("from", options.from)
      .take("to", options.until)
      .assignments("configs", options.configs, "--config");
  return call.take("replicas", options.replicas).dry_run(options.dry_run).run(ops::restore, options);
}

Reply get_timeline(Call& call) {
  ops::TimelineOptions options;
  return call.named(options.topic).run(ops::topic_timeline, options);
}

Reply get_table(Call& call) {
  ops::TableOptions options;
  return call.named(options.topic).run(ops::table_describe, options);
}

constexpr Route kLinkRoutes[] = {
    {"GET", "/v1/links", "link list", without_options<ops::link_list>},
    {"GET", "/v1/links/*", "link describe", get_link},
    {"PUT", "/v1/links/*", "", put_link},
    {"DELETE", "/v1/links/*", "link delete", delete_link},
    {"POST", "/v1/links/*/pause", "link pause", post_to_link<ops::link_pause>},
    {"POST", "/v1/links/*/resume", "link resume", post_to_link<ops::link_resume>},
    {"POST", "/v1/links/*/promote", "link promote", post_promote},
    {"POST", "/v1/links/*/failover", "link failover", post_failover},
    {"POST", "/v1/links/*/failback", "link failback", post_failback},
    {"POST", "/v1/links/*/handover", "link failback", post_handover},
    {"POST", "/v1/links/*/rewind", "link rewind", post_rewind},
    {"POST", "/v1/links/*/waive", "link waive", post_waive},
    {"POST", "/v1/replay", "replay", post_replay},
    {"POST", "/v1/restore", "restore", post_restore},
    {"GET", "/v1/archive", "archive status", without_options<ops::archive_status>},
    {"GET", "/v1/archive/topics", "archive list", without_options<ops::archive_list>, Route::Kind::kListing},
    {"GET", "/v1/topics/*/timeline", "", get_timeline, Route::Kind::kListing},
    {"GET", "/v1/tables", "table list", without_options<ops::table_list>, Route::Kind::kVerdict},
    {"GET", "/v1/topics/*/table", "table describe", get_table, Route::Kind::kVerdict},
};

}  // namespace

Routes link_routes() { return kLinkRoutes; }

}  // namespace tributary::web
