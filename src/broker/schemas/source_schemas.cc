#include "schemas/source_schemas.h"

#include <fmt/ranges.h>

#include "tributary/client/kafka_error.h"
#include "tributary/registry/registry.h"
#include "tributary/registry/remote_schemas.h"
#include "tributary/registry/through_brokers.h"
#include "tributary/schema/names.h"
#include "tributary/wire/messages/metadata.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kSourceSchemasTimeout{5};
// A batch passes only when all its ids are known at once. So replies expire together, after a quiet time.
constexpr std::chrono::minutes kRepliesLast{1};
constexpr size_t kMostReplies = 100'000, kMostWanted = 100, kMostMissedKeys = 16;
constexpr std::string_view kSchemasDenied = "link_schemas_denied",
                           kSchemasLeftBehind = "link_schemas_left_behind";

// A login may describe the topic, and yet not read it. Old brokers do not tell.
Result<bool> is_denied_schemas(client::Cluster& source, std::string_view name) {
  constexpr int32_t kNotTold = INT32_MIN, kRead = 1 << static_cast<int>(security::AclOperation::kRead);
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  request.topics.emplace().emplace_back().name = name;
  TRIBUTARY_ASSIGN(const auto answer, source.ask<wire::MetadataResponse>(client::kAnyBroker, request));
  return std::ranges::any_of(answer->topics, [](const auto& topic) {
    const int32_t allowed = topic.topic_authorized_operations;
    return topic.error_code == wire::ErrorCode::kTopicAuthorizationFailed ||
           (topic.error_code == wire::ErrorCode::kNone && allowed != kNotTold && (allowed & kRead) == 0);
  });
}

// Adds the topic, unless the source does not have it.
Status add_schema_topic(client::Cluster& source, const std::string& name,
                        std::vector<registry::SchemaTopic>& topics) {
  TRIBUTARY_ASSIGN(const client::Metadata metadata, source.metadata(std::vector{name}));
  const client::TopicInfo* topic = metadata.find(name);
  if (topic == nullptr || topic->error == wire::ErrorCode::kUnknownTopicOrPartition) return {};
  const client::PartitionInfo* first = topic->find(0);
  if (first == nullptr)
    return fail(Errc::kIo,
                fmt::format("the source does not describe {}: {}", name, client::describe(topic->error, "")));
  topics.push_back({name, topic->id, first->leader, topic->id.is_zero() ? -1 : first->epoch});
  return {};
}

std::string copy_named(std::string_view link) {
  return fmt::format("{}{}", wire::kLinkedSchemasPrefix, link);
}

}  // namespace

struct SourceSchemas::Source {
  client::ClusterOptions options;
  std::optional<client::Cluster> cluster = {};
  std::optional<registry::Loader> loader = {};
};

SourceSchemas::SourceSchemas(SchemaService& service, const link::LinkDefinition& link,
                             const client::Security& security)
    : service_(service),
      link_(link.name),
      is_copied_(has_schemas_flow(link)),
      source_(std::make_unique<Source>()) {
  const auto bootstrap = client::parse_addresses(fmt::format("{}", fmt::join(link.bootstrap, ",")));
  source_->options = {.bootstrap = bootstrap.value_or(std::vector<client::Address>()),
                      .timeout = kSourceSchemasTimeout,
                      .security = security};
}

SourceSchemas::~SourceSchemas() {
  service_.node.problems.clear(kSchemasDenied, link_);
  service_.node.problems.clear(kSchemasLeftBehind, link_);
}

void SourceSchemas::set_linked_topics(LinkedTopics topics) {
  const Lock lock(mutex_);
  linked_topics_ = std::move(topics);
}

void SourceSchemas::set_brokers(std::vector<client::Address> brokers) {
  const Lock lock(mutex_);
  brokers_ = std::move(brokers);
}

// Keys in binary can each look like another id. So a subject's keys are looked up only until many in a row
// were none.
Result<schema::SchemaPtr> SourceSchemas::find(const schema::SchemaName& name, std::string_view subject) {
  if (is_copied_) {
    auto copied = service_.registry()->known().find(name, schema::linked_subject(link_, subject));
    if (copied) return copied;
  }
  const auto unknown = [&] {
    return fail(Errc::kNotFound, fmt::format("Schema {} not found", schema::to_text(name)));
  };
  const bool is_key = subject.ends_with("-key");
  Wanted wanted{name, subject};
  Lock lock(mutex_);
  const bool is_old = Clock::now() - found_at_ >= kRepliesLast, has_no_registry = has_no_registry_;
  const auto known = found_.find(wanted);
  if (known != found_.end() && (known->second || !is_old)) return known->second;
  if (has_no_registry && !is_old) return unknown();
  if (is_key && misses_[wanted.second] >= kMostMissedKeys) return unknown();
  if (wanted_.size() < kMostWanted) wanted_.insert(std::move(wanted));
  lock.unlock();
  begin_work();
  return has_no_registry ? unknown() : fail(Errc::kBusy, waiting_for(name));
}

bool SourceSchemas::has_arrived(const schema::SchemaName& name) const {
  const auto versions = service_.registry()->follower.state().store->in_each_context(name);
  const Lock lock(mutex_);
  return std::ranges::any_of(versions, [&](const schema::VersionPtr& version) REQUIRES(mutex_) {
    return version->link == link_ ||
           std::ranges::count(linked_topics_ | std::views::values, copy_named(version->link)) > 0;
  });
}

// An empty name stands for the source's own schemas.
bool SourceSchemas::is_copied(const std::string& link_there) const {
  const auto topic = linked_topics_.find(copy_named(link_there));
  return link_there.empty() ||
         (topic != linked_topics_.end() && topic->second.starts_with(wire::kLinkedSchemasPrefix));
}

bool SourceSchemas::is_on_its_way(const schema::SchemaName& name) const {
  Lock lock(mutex_);
  const auto there = store_ ? store_->in_each_context(name) : std::vector<schema::VersionPtr>();
  for (const schema::VersionPtr& version : there)
    if (is_copied(version->link)) return true;
  lock.unlock();
  if (there.empty() || !service_.registry()->follower.state().store->in_each_context(name).empty())
    return false;
  service_.node.problems.raise(
      {std::string(kSchemasLeftBehind), link_,
       fmt::format("link {} copies records with the schema {}, which its source copied from another cluster, "
                   "so they cannot be decoded here; add an aggregation flow for the topic {}",
                   link_, schema::to_text(name), copy_named(there.front()->link)),
       HealthProblem::Severity::kWarning});
  return false;
}

// A read that is under way may have missed something. The caller asks again until it has its answer.
uint64_t SourceSchemas::ask() {
  Lock lock(mutex_);
  const uint64_t question = asked_ = begun_ + 1;
  lock.unlock();
  begin_work();
  return question;
}

void SourceSchemas::recheck_access() {
  Lock lock(mutex_);
  if (!is_denied_) return;
  lock.unlock();
  ask();
}

bool SourceSchemas::is_answered(uint64_t question) const {
  const Lock lock(mutex_);
  return answered_ >= question;
}

std::string SourceSchemas::waiting_for(const schema::SchemaName& name) const {
  const Lock lock(mutex_);
  return fmt::format("waiting for the schema {} of the next records{}{}", schema::to_text(name),
                     fault_.empty() ? "" : ": ", fault_);
}

void SourceSchemas::begin_work() {
  Lock lock(mutex_);
  if (std::exchange(is_busy_, true)) return;
  lock.unlock();
  service_.source_reads.add([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->work();
  });
}

void SourceSchemas::work() {
  Lock lock(mutex_);
  const uint64_t round = ++begun_;
  const bool is_asked = asked_ >= round;
  const std::set<Wanted> wanted = std::exchange(wanted_, {});
  client::ClusterOptions options = source_->options;
  options.bootstrap.insert(options.bootstrap.begin(), brokers_.begin(), brokers_.end());
  lock.unlock();
  if (!source_->cluster) source_->cluster.emplace(std::move(options));
  const Status here = is_asked ? read_here() : Status(), read = is_asked ? read_source() : Status();
  Status outcome = read;
  for (const Wanted& one : wanted) {
    Status found = look_up(one);
    if (found) continue;
    outcome = std::move(found);
    if (outcome.error().code != Errc::kDenied) break;
  }
  if (!outcome) source_->cluster.reset();
  if (outcome) outcome = here;
  lock.lock();
  if (is_asked && read) {
    answered_ = round;
    store_ = source_->loader->store();
  }
  fault_ = outcome ? "" : outcome.error().message;
  is_busy_ = false;
}

// The source's producers may also use the registry of this cluster.
Status SourceSchemas::look_up(const Wanted& wanted) {
  if (service_.is_stopping()) return fail(Errc::kCancelled, "the broker is stopping");
  registry::ThroughBrokers there(*source_->cluster);
  auto found = registry::RemoteSchemas(there).fetch(wanted.first, wanted.second);
  if (!found) found.error().message.insert(0, "at the source: ");
  const bool has_none_there = !found && found.error().code == Errc::kUnsupported;
  if (has_none_there) found.error().code = Errc::kNotFound;
  schema::Catalog* here = service_.node.schemas.asking;
  if (here != nullptr && !found && found.error().code == Errc::kNotFound)
    found = here->find(wanted.first, wanted.second);
  if (!found && !schema::is_verdict(found.error())) return tl::unexpected(found.error());
  const Lock lock(mutex_);
  if (found_.size() >= kMostReplies) found_.clear();
  if (misses_.size() >= kMostReplies) misses_.clear();
  if (Clock::now() - found_at_ >= kRepliesLast)
    std::erase_if(found_, [](const auto& reply) { return !reply.second; });
  if (!found_.contains(wanted)) misses_[wanted.second] = found ? 0 : misses_[wanted.second] + 1;
  found_.insert_or_assign(wanted, std::move(found));
  found_at_ = Clock::now();
  has_no_registry_ = has_none_there && here == nullptr;
  return {};
}

// A failure here delays only the schemas that are on their way, and says nothing about the source.
Status SourceSchemas::read_here() {
  return service_.registry()->follower.catch_up(registry::Follower::Topics::kAll,
                                                Clock::now() + kSourceSchemasTimeout);
}

Status SourceSchemas::read_source() {
  if (service_.is_stopping()) return fail(Errc::kCancelled, "the broker is stopping");
  std::vector<std::string> names = {std::string(wire::kSchemasTopic)};
  Lock lock(mutex_);
  for (const auto& [name, into] : linked_topics_) names.push_back(name);
  const LinkedTopics linked = linked_topics_;
  lock.unlock();
  std::vector<registry::SchemaTopic> topics;
  std::string denied;
  for (const std::string& name : names) {
    TRIBUTARY_ASSIGN(const bool is_denied, is_denied_schemas(*source_->cluster, name));
    if (!is_denied) TRIBUTARY_TRY(add_schema_topic(*source_->cluster, name, topics));
    if (is_denied && denied.empty() && (!linked.contains(name) || !linked.at(name).empty())) denied = name;
  }
  lock.lock();
  is_denied_ = !denied.empty();
  lock.unlock();
  if (denied.empty()) {
    service_.node.problems.clear(kSchemasDenied, link_);
  } else {
    service_.node.problems.raise(
        {std::string(kSchemasDenied), link_,
         fmt::format("link {} copies records with schema IDs, but not their schemas; grant its user READ on "
                     "the source's topic {}, or set the link's field schemas to false",
                     link_, denied),
         HealthProblem::Severity::kWarning});
  }
  if (!source_->loader) source_->loader.emplace();
  const Status read = source_->loader->catch_up(*source_->cluster, topics).all;
  service_.registry()->follower.refresh({});  // the link has had time to copy meanwhile
  return read ? read : fail(read.error().code, "at the source, " + read.error().message);
}

}  // namespace tributary::broker
