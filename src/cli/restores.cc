#include <fmt/format.h>

#include <algorithm>

#include "restores.h"

#include "archives.h"
#include "configs.h"
#include "links.h"
#include "tributary/base/time_text.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::cli {
namespace {

// Settings that name brokers of the old cluster, or that brokers refuse, although old topics may have them.
constexpr std::string_view kNotRestored[] = {"follower.replication.throttled.replicas",
                                             "leader.replication.throttled.replicas",
                                             "remote.log.copy.disable", "remote.log.delete.on.disable"};

struct Order {
  std::string topic, into;
  std::string topic_id;
  int32_t partitions = 0;
  TimestampMs until = 0, deleted = 0;  // as in Restored
  std::vector<std::pair<std::string, std::string>> configs;
  bool has_settings = true;  // the archive has them
  Uuid restored_id = {};     // of the new topic, once it exists
};

void set_config(Order& order, const std::string& name, const std::string& value) {
  std::erase_if(order.configs, [&](const auto& config) { return config.first == name; });
  order.configs.emplace_back(name, value);
}

// Topics of the same name that followed one another, the oldest first.
void note_others(Session& session, const std::string& topic, const Json& found, const std::string& chosen) {
  const char* age = "an older";
  for (const Json& one : found) {
    const std::string id = one.value("topic_id", "");
    if (id == chosen) {
      age = "a newer";
      continue;
    }
    const TimestampMs until = one.value("stored_until_ms", TimestampMs{-1});  // earlier brokers do not tell
    std::string records = until > 0 ? ", with records until " + to_rfc3339(until) : "";
    if (until == 0) records = ", without records";
    session.out.note(fmt::format("{}: the archive also has {} topic of this name{}; --topic-id {} chooses it",
                                 topic, age, records, id));
  }
}

void note_lost_settings(Session& session, const Order& order, const std::string& damage) {
  if (!damage.empty())
    session.out.note(fmt::format("{}: {}{}", order.topic, damage,
                                 order.has_settings ? "; the topic gets older settings, so check them" : ""));
  if (!order.has_settings)
    session.out.note(
        fmt::format("{}: the archive has no settings of this topic. It gets the defaults, but its records "
                    "do not expire; set retention.ms and cleanup.policy as it had them",
                    order.topic));
}

// A client may have created a deleted topic again, just by asking for it. So the newest one with records
// counts, if any has some.
Json::const_reverse_iterator choose(const Json& found, const std::string& topic_id) {
  const auto chosen = std::find_if(found.rbegin(), found.rend(), [&](const Json& one) {
    return topic_id.empty() ? one.value("stored_until_ms", TimestampMs{-1}) != 0
                            : one.value("topic_id", "") == topic_id;
  });
  return chosen == found.rend() && topic_id.empty() ? found.rbegin() : chosen;
}

Result<Order> find_archived(Session& session, const RestoreOptions& options, const std::string& cluster,
                            const std::string& topic) {
  TRIBUTARY_ASSIGN(const Json found, read_archive_contents(session, fmt::format("{}/{}", cluster, topic)));
  const auto chosen = choose(found, options.topic_id);
  if (chosen == found.rend())
    return fail(
        Errc::kNotFound,
        fmt::format(
            "cluster {} has archived no topic {}{}; 'archive list' shows its topics, and 'archive list "
            "--clusters' the clusters that you can name with --cluster",
            cluster, topic, options.topic_id.empty() ? "" : " with this id"));
  note_others(session, topic, found, chosen->value("topic_id", ""));
  Order order{topic,
              options.into.empty() ? topic : options.into,
              chosen->value("topic_id", ""),
              chosen->value("partitions", 0),
              chosen->value("stored_until_ms", TimestampMs{0}),
              chosen->value("deleted_ms", TimestampMs{0}),
              {},
              chosen->value("has_manifest", true)};
  note_lost_settings(session, order, chosen->value("damage", ""));
  const Json configs = chosen->value("configs", Json::object());
  for (const auto& [name, value] : configs.items()) {
    if (std::ranges::find(kNotRestored, name) == std::end(kNotRestored))
      order.configs.emplace_back(name, value.get<std::string>());
  }
  return order;
}

std::string record_of(const Order& order, const ArchiveSource& source, const char* state) {
  Json record{{"link", "@archive"},           {"flow", ""},
              {"cluster_id", source.cluster}, {"topic", order.topic},
              {"topic_id", order.topic_id},   {"state", state}};
  if (source.from > 0) record["from_ms"] = source.from;
  if (source.until < INT64_MAX) record["until_ms"] = source.until;
  if (!order.restored_id.is_zero()) record["restored_id"] = order.restored_id.to_string();
  return json_text(record);
}

// Without an error if it was created.
Result<wire::CreateTopicsResponse::CreatableTopicResult> create(Session& session, const Order& order,
                                                                const RestoreOptions& options) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = session.cluster().timeout_ms();
  request.validate_only = options.dry_run;
  auto& topic = request.topics.emplace_back();
  topic.name = order.into;
  topic.num_partitions = order.partitions;
  topic.replication_factor = options.replicas;
  for (const auto& [name, value] : order.configs) {
    auto& config = topic.configs.emplace_back();
    config.name = name;
    config.value = value;
  }
  const auto code_of = [](const auto& response) {
    return response.topics.empty() ? wire::ErrorCode::kNone : response.topics.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::CreateTopicsResponse>(request, code_of));
  if (answer->topics.empty()) return fail(Errc::kCorruption, "the controller returned no result");
  const auto& result = answer->topics.front();
  if (result.error_code != wire::ErrorCode::kNone)
    session.out.failure(order.into, result.error_code, result.error_message.value_or(""));
  return result;
}

// The record comes first: it keeps clients from writing to the topic before its records are there. The
// brokers begin when it says "promoting".
Result<bool> carry_out(Session& session, Order& order, const ArchiveSource& source,
                       const RestoreOptions& options) {
  const std::string key = mirror_key(order.into);
  if (!options.dry_run) {
    TRIBUTARY_ASSIGN(const Metadata known, session.cluster().metadata(std::vector{order.into}));
    if (const TopicInfo* topic = known.find(order.into);
        topic != nullptr && topic->error == wire::ErrorCode::kNone) {
      session.out.failure(order.into, "the topic exists; give another name with --into, or delete it first");
      return false;
    }
    TRIBUTARY_ASSIGN(const bool noted,
                     change_records(session, order.into,
                                    {{ConfigOperation::kSet, key, record_of(order, source, "paused")}}));
    if (!noted) return false;
  }
  const auto created = create(session, order, options);
  const bool ok = created && created->error_code == wire::ErrorCode::kNone;
  if (!ok && !options.dry_run)
    TRIBUTARY_TRY(change_records(session, order.into, {{ConfigOperation::kDelete, key, {}}}));
  if (!created) return tl::unexpected<Error>(created.error());
  if (!ok || options.dry_run) return ok;
  order.restored_id = created->topic_id;
  return change_records(session, order.into,
                        {{ConfigOperation::kSet, key, record_of(order, source, "promoting")}});
}

}  // namespace

Result<ArchiveSource> find_source(Session& session, const RestoreOptions& options) {
  ArchiveSource source;
  TRIBUTARY_ASSIGN(source.cluster, archiving_cluster(session, options.cluster));
  if (!options.from.empty()) {
    TRIBUTARY_ASSIGN(source.from, parse_timestamp(options.from, session.now()));
  }
  if (!options.until.empty()) {
    TRIBUTARY_ASSIGN(source.until, parse_timestamp(options.until, session.now()));
  }
  if (source.until <= source.from) return fail(Errc::kInvalidArgument, "--to must be later than --from");
  return source;
}

Result<std::optional<Restored>> begin_restore(Session& session, const RestoreOptions& options,
                                              const ArchiveSource& source, const std::string& topic) {
  TRIBUTARY_ASSIGN(const auto overrides, parse_assignments(options.configs, ConfigOperation::kSet));
  TRIBUTARY_ASSIGN(Order order, find_archived(session, options, source.cluster, topic));
  // Whoever names a topic wants its records, also those that its retention would delete at once. The
  // default retention may be shorter than one that is lost.
  if (!options.all || !order.has_settings) {
    for (const char* limit : {"retention.ms", "retention.bytes"}) set_config(order, limit, "-1");
  }
  for (const ConfigChange& change : overrides) set_config(order, change.name, change.value);
  TRIBUTARY_ASSIGN(const bool ok, carry_out(session, order, source, options));
  if (!ok) return std::nullopt;
  return Restored{order.into, order.partitions, order.topic_id, std::min(order.until, source.until),
                  order.deleted};
}

}  // namespace tributary::cli
