#include "tributary/web/http_api.h"

#include <fmt/format.h>

#include <optional>

#include "tributary/base/parse_number.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/ops/cluster_verbs.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"
#include "tributary/ops/move_verbs.h"
#include "tributary/ops/output_capture.h"
#include "tributary/ops/quorum_verbs.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::web {
namespace {

using namespace ops;

// What one request says: the name in its path, and options that are read by their names.
class Call {
 public:
  Call(std::string name, Json options) : name_(std::move(name)), left_(std::move(options)) {}

  const std::string& name() const { return name_; }
  Json take_all() { return std::exchange(left_, Json::object()); }

  template <typename T>
  Call& take(const char* option, T& into) {
    const auto found = left_.find(option);
    if (found == left_.end()) return *this;
    try {
      into = found->template get<T>();
      if (Json(into) != *found) blame(fmt::format("{}: wrong type", option));  // a number that does not fit
      left_.erase(option);
    } catch (const Json::exception&) {
      blame(fmt::format("{}: wrong type", option));
    }
    return *this;
  }
  template <typename T>
  Call& need(const char* option, T& into) {
    if (!left_.contains(option)) blame(fmt::format("{} is missing", option));
    return take(option, into);
  }
  // The path names a node.
  Call& node(int32_t& into) {
    const auto id = parse_number<int32_t>(name_);
    if (!id) blame(fmt::format("'{}' is not a node id", name_));
    into = id.value_or(-1);
    return *this;
  }

  Status finish() const {
    if (!fault_.empty()) return fail(Errc::kInvalidArgument, fault_);
    if (left_.empty()) return {};
    return fail(Errc::kInvalidArgument, fmt::format("unknown option '{}'", left_.begin().key()));
  }

 private:
  void blame(std::string fault) {
    if (fault_.empty()) fault_ = std::move(fault);
  }

  std::string name_;
  Json left_;
  std::string fault_;
};

template <typename Options>
  requires std::is_empty_v<Options>
void read_options(Call&, Options&) {}
void read_options(Call&, ClusterHealthOptions&) {}
void read_options(Call& call, LinkNameOptions& options) { options.name = call.name(); }
void read_options(Call& call, LinkDescribeOptions& options) { options.name = call.name(); }
void read_options(Call& call, LinkDefineOptions& options) {
  options.name = call.name();
  options.definition = call.take_all();
}
void read_options(Call& call, LinkTopicsOptions& options) {
  options.name = call.name();
  call.take("topics", options.topics);
}
void read_options(Call& call, LinkFailbackOptions& options) {
  options.name = call.name();
  call.take("topics", options.topics).take("dry_run", options.dry_run);
}
void read_options(Call& call, LinkRewindOptions& options) {
  options.name = call.name();
  call.take("flow", options.flow).take("to_time", options.time).take("to_offset", options.offset);
}
void read_options(Call& call, ReplayOptions& options) {
  call.need("topic", options.topic).need("into", options.into).take("name", options.name);
  call.take("from", options.from).take("to", options.until).take("filter", options.filter);
  call.take("partitions", options.partitions).take("keep_timestamps", options.keep_timestamps);
  call.take("dry_run", options.dry_run);
  options.counts_matches = false;  // it would hold up the admin port
}
void read_options(Call& call, BrokerCanStopOptions& options) { call.node(options.broker); }
void read_options(Call& call, BrokerDrainOptions& options) { call.node(options.broker); }
void read_options(Call& call, BrokerMoveOptions& options) {
  call.node(options.broker).take("dry_run", options.dry_run);
}
void read_options(Call& call, BrokerReplaceOptions& options) {
  call.node(options.broker).need("successor", options.successor).take("dry_run", options.dry_run);
}
void read_options(Call& call, QuorumAddOptions& options) {
  call.need("node", options.node).need("address", options.address);
}
void read_options(Call& call, QuorumRemoveOptions& options) {
  call.node(options.node).take("directory_id", options.directory_id);
}
void read_options(Call& call, RestoreOptions& options) {
  call.take("topics", options.topics).take("all", options.all).take("into", options.into);
  call.take("cluster", options.cluster).take("topic_id", options.topic_id);
  call.take("from", options.from).take("to", options.until).take("configs", options.configs);
  call.take("replicas", options.replicas).take("dry_run", options.dry_run);
}
void read_options(Call& call, TopicReassignOptions& options) {
  call.take("topics", options.topics.names).take("regex", options.topics.regex).take("all", options.all);
  call.take("replicas", options.replicas).take("dry_run", options.dry_run);
  call.take("partitions", options.partitions).take("to", options.to);
}
void read_options(Call&, TopicMovesOptions&) {}
void read_options(Call& call, TopicCancelMovesOptions& options) {
  call.take("topics", options.topics.names).take("regex", options.topics.regex).take("all", options.all);
  call.take("partitions", options.partitions).take("dry_run", options.dry_run);
}
void read_options(Call& call, TopicElectOptions& options) {
  call.take("topics", options.topics.names).take("regex", options.topics.regex).take("all", options.all);
  call.take("partitions", options.partitions)
      .take("unclean", options.unclean)
      .take("dry_run", options.dry_run);
}

template <typename T, typename Options>
Status run_with(Result<T> (*verb)(Session&, const Options&), Session& session, Call& call) {
  Options options;
  read_options(call, options);
  TRIBUTARY_TRY(call.finish());
  if constexpr (std::is_void_v<T>) {
    return verb(session, options);
  } else {
    TRIBUTARY_ASSIGN(const T result, verb(session, options));
    session.out.print_json(to_json(result));
    return {};
  }
}

template <auto kVerb>
Status run(Session& session, Call& call) {
  return run_with(kVerb, session, call);
}

struct Route {
  std::string_view method, path;  // * is a name
  Status (*run)(Session&, Call&);
};

constexpr Route kRoutes[] = {
    {"GET", "/v1/cluster", run<cluster_info>},
    {"GET", "/v1/health", run<cluster_health>},
    {"GET", "/v1/brokers", run<broker_list>},
    {"GET", "/v1/brokers/*/can-stop", run<broker_can_stop>},
    {"POST", "/v1/brokers/*/drain", run<broker_drain>},
    {"POST", "/v1/brokers/*/undrain", run<broker_undrain>},
    {"POST", "/v1/brokers/*/decommission", run<broker_decommission>},
    {"POST", "/v1/brokers/*/replace", run<broker_replace>},
    {"GET", "/v1/quorum", run<quorum_describe>},
    {"POST", "/v1/quorum/voters", run<quorum_add>},
    {"DELETE", "/v1/quorum/voters/*", run<quorum_remove>},
    {"POST", "/v1/topics/reassign", run<topic_reassign>},
    {"GET", "/v1/topics/moves", run<topic_moves>},
    {"POST", "/v1/topics/cancel-moves", run<topic_cancel_moves>},
    {"POST", "/v1/topics/elect", run<topic_elect>},
    {"GET", "/v1/archive", run<archive_status>},
    {"POST", "/v1/restore", run<restore>},
    {"POST", "/v1/replay", run<replay>},
    {"GET", "/v1/links", run<link_list>},
    {"GET", "/v1/links/*", run<link_describe>},
    {"PUT", "/v1/links/*", run<link_put>},
    {"DELETE", "/v1/links/*", run<link_delete>},
    {"POST", "/v1/links/*/pause", run<link_pause>},
    {"POST", "/v1/links/*/resume", run<link_resume>},
    {"POST", "/v1/links/*/promote", run<link_promote>},
    {"POST", "/v1/links/*/failover", run<link_failover>},
    {"POST", "/v1/links/*/failback", run<link_failback>},
    {"POST", "/v1/links/*/rewind", run<link_rewind>},
};

// Returns what `path` has for the * of the pattern, or nothing if they do not match.
std::optional<std::string> match(std::string_view pattern, std::string_view path) {
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return path == pattern ? std::optional("") : std::nullopt;
  const std::string_view before = pattern.substr(0, star), after = pattern.substr(star + 1);
  if (path.size() < pattern.size() || !path.starts_with(before) || !path.ends_with(after)) return {};
  const std::string name(path.substr(star, path.size() - before.size() - after.size()));
  return name.find('/') == std::string::npos ? std::optional(name) : std::nullopt;
}

unsigned status_of(const Error& error) {
  switch (error.code) {
    case Errc::kInvalidArgument:
      return 400;
    case Errc::kNotFound:
      return 404;
    case Errc::kExists:
    case Errc::kUnsupported:
      return 409;
    case Errc::kIo:
    case Errc::kBusy:
      return 503;
    default:
      return 500;
  }
}

ApiResponse refuse(unsigned status, const std::string& why) {
  return {status, json_text(Json{{"error", why}}) + "\n"};
}

// A cluster that is not healthy is an answer. So is a broker that cannot stop, but a script that looks only
// at the status must not go on. Any other part that fails is an error.
Result<ApiResponse> run_route(const ApiCluster& cluster, const Route& route, Call& call) {
  Session session;
  TRIBUTARY_ASSIGN(auto bootstrap, parse_addresses(cluster.brokers));
  session.open({.bootstrap = std::move(bootstrap),
                .timeout = std::chrono::seconds(30),
                .security = cluster.to_brokers,
                .controller_security = cluster.to_controllers});
  session.out.set_form(Output::Form::kJson);
  OutputCapture capture;
  TRIBUTARY_TRY(route.run(session, call));
  if (!session.report.failed() || route.run == run<cluster_health>)
    return ApiResponse{200, std::move(capture.data)};
  if (route.run == run<broker_can_stop>) return ApiResponse{409, std::move(capture.data)};
  std::string why;
  for (const Remark& remark : session.report.remarks()) why += (why.empty() ? "" : "\n") + remark.text;
  return fail(Errc::kInvalidArgument, why);
}

}  // namespace

ApiResponse call_api(const ApiCluster& cluster, const ApiRequest& request) {
  const std::string_view path(request.path.data(), request.path.size() - request.path.ends_with('/'));
  unsigned missing = 404;
  for (const Route& route : kRoutes) {
    auto name = match(route.path, path);
    if (!name) continue;
    missing = 405;
    if (route.method != request.method) continue;
    if (cluster.brokers.empty()) return refuse(503, "the broker is not ready yet");
    auto options = parse_object(request.body.empty() ? "{}" : request.body);
    if (!options) return refuse(400, options.error().message);
    Call call(std::move(*name), std::move(*options));
    auto printed = run_route(cluster, route, call);
    if (!printed) return refuse(status_of(printed.error()), printed.error().message);
    return std::move(*printed);
  }
  return refuse(missing, fmt::format("{} {} is not supported", request.method, request.path));
}

}  // namespace tributary::web
