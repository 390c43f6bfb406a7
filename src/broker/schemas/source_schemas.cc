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
constexpr size_t kMostReplies = 100'000, kMostWanted = 100;
constexpr std::string_view kSchemasDenied = "link_schemas_denied";

// A login may describe the topic, and yet not read it. Old brokers do not tell.
Result<bool> is_denied_schemas(client::Cluster& source) {
  constexpr int32_t kNotTold = INT32_MIN, kRead = 1 << static_cast<int>(security::AclOperation::kRead);
  wire::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  request.topics.emplace().emplace_back().name = wire::kSchemasTopic;
  TRIBUTARY_ASSIGN(const auto answer, source.ask<wire::MetadataResponse>(client::kAnyBroker, request));
  return std::ranges::any_of(answer->topics, [](const auto& topic) {
    const int32_t allowed = topic.topic_authorized_operations;
    return topic.error_code == wire::ErrorCode::kTopicAuthorizationFailed ||
           (topic.error_code == wire::ErrorCode::kNone && allowed != kNotTold && (allowed & kRead) == 0);
  });
}

// Returns _schemas, or nothing if the source has none.
Result<std::vector<registry::SchemaTopic>> schema_topics_of(client::Cluster& source) {
  const std::string name(wire::kSchemasTopic);
  TRIBUTARY_ASSIGN(const client::Metadata metadata, source.metadata(std::vector{name}));
  const client::TopicInfo* topic = metadata.find(name);
  std::vector<registry::SchemaTopic> topics;
  if (topic == nullptr || topic->error == wire::ErrorCode::kUnknownTopicOrPartition) return topics;
  const client::PartitionInfo* first = topic->find(0);
  if (first == nullptr)
    return fail(Errc::kIo, "the source does not describe _schemas: " + client::describe(topic->error, ""));
  topics.push_back({name, topic->id, first->leader, topic->id.is_zero() ? -1 : first->epoch});
  return topics;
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

SourceSchemas::~SourceSchemas() { service_.node.problems.clear(kSchemasDenied, link_); }

void SourceSchemas::set_brokers(std::vector<client::Address> brokers) {
  const Lock lock(mutex_);
  brokers_ = std::move(brokers);
}

// Keys are not looked up, because each number would look like another id.
Result<schema::SchemaPtr> SourceSchemas::find(const schema::SchemaName& name, std::string_view subject) {
  if (is_copied_) {
    auto copied = service_.registry()->known().find(name, schema::linked_subject(link_, subject));
    if (copied) return copied;
  }
  const auto unknown = [&] {
    return fail(Errc::kNotFound, fmt::format("Schema {} not found", schema::to_text(name)));
  };
  if (subject.ends_with("-key")) return unknown();
  Wanted wanted{name, subject};
  Lock lock(mutex_);
  const bool is_old = Clock::now() - found_at_ >= kRepliesLast, has_no_registry = has_no_registry_;
  const auto known = found_.find(wanted);
  if (known != found_.end() && (known->second || !is_old)) return known->second;
  if (has_no_registry && !is_old) return unknown();
  if (wanted_.size() < kMostWanted) wanted_.insert(std::move(wanted));
  lock.unlock();
  begin_work();
  return has_no_registry ? unknown() : fail(Errc::kBusy, waiting_for(name));
}

bool SourceSchemas::has_arrived(const schema::SchemaName& name) const {
  return std::ranges::count(service_.registry()->follower.state().store->in_each_context(name), link_,
                            &schema::Version::link) > 0;
}

bool SourceSchemas::is_at_source(const schema::SchemaName& name) const {
  const Lock lock(mutex_);
  return store_ && !store_->in_each_context(name).empty();
}

// A read that is under way may have missed something. The caller asks again until it has its answer.
uint64_t SourceSchemas::ask() {
  Lock lock(mutex_);
  const uint64_t question = asked_ = begun_ + 1;
  lock.unlock();
  begin_work();
  return question;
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
  if (Clock::now() - found_at_ >= kRepliesLast)
    std::erase_if(found_, [](const auto& reply) { return !reply.second; });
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
  TRIBUTARY_ASSIGN(const bool is_denied, is_denied_schemas(*source_->cluster));
  std::vector<registry::SchemaTopic> topics;
  if (is_denied) {
    service_.node.problems.raise({std::string(kSchemasDenied), link_,
                                  fmt::format("link {} copies records with schema ids, but not their "
                                              "schemas; grant its user READ on the source's "
                                              "topic _schemas, or set the link's field schemas to false",
                                              link_),
                                  HealthProblem::Severity::kWarning});
  } else {
    service_.node.problems.clear(kSchemasDenied, link_);
    TRIBUTARY_ASSIGN(topics, schema_topics_of(*source_->cluster));
  }
  if (!source_->loader) source_->loader.emplace();
  const Status read = source_->loader->catch_up(*source_->cluster, topics).own;
  service_.registry()->follower.refresh({});  // the link has had time to copy meanwhile
  return read ? read : fail(read.error().code, "at the source, " + read.error().message);
}

}  // namespace tributary::broker
