#include "schemas/schema_arrivals.h"

#include <fmt/ranges.h>

#include "tributary/client/kafka_error.h"
#include "tributary/registry/registry.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kSourceSchemasTimeout{5};
constexpr std::string_view kSchemasDenied = "link_schemas_denied";

}  // namespace

// Only one task at a time uses the first three.
struct SchemaArrivals::Source {
  client::ClusterOptions options;
  std::optional<client::Cluster> cluster = {};
  registry::Loader loader = {};
  std::shared_ptr<const schema::Store> store = loader.store();  // under the mutex
};

SchemaArrivals::SchemaArrivals(SchemaService& service, const link::LinkDefinition& link,
                               const client::Security& security)
    : service_(service),
      link_(link.name),
      source_(has_schemas_flow(link) ? std::make_unique<Source>() : nullptr) {
  if (!source_) return;
  const auto bootstrap = client::parse_addresses(fmt::format("{}", fmt::join(link.bootstrap, ",")));
  source_->options = {.bootstrap = bootstrap.value_or(std::vector<client::Address>()),
                      .timeout = kSourceSchemasTimeout,
                      .security = security};
}

SchemaArrivals::~SchemaArrivals() { service_.node.problems.clear(kSchemasDenied, link_); }

bool SchemaArrivals::has_arrived(const schema::SchemaName& name) const {
  return std::ranges::any_of(
      service_.registry()->follower.state().store->in_each_context(name),
      [&](const schema::VersionPtr& version) { return !source_ || version->link == link_; });
}

bool SchemaArrivals::is_at_source(const schema::SchemaName& name) const {
  const Lock lock(mutex_);
  return source_ && !source_->store->in_each_context(name).empty();
}

// If a read is under way, it may have missed something. The caller asks again until it has its answer.
uint64_t SchemaArrivals::ask() {
  Lock lock(mutex_);
  const uint64_t question = begun_ + 1;
  if (std::exchange(is_busy_, true)) return question;
  lock.unlock();
  service_.source_reads.add([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->answer();
  });
  return question;
}

bool SchemaArrivals::is_answered(uint64_t question) const {
  const Lock lock(mutex_);
  return answered_ >= question;
}

std::string SchemaArrivals::fault() const {
  const Lock lock(mutex_);
  return fault_;
}

// This cluster comes first, because that fails at once when the broker stops.
void SchemaArrivals::answer() {
  Lock lock(mutex_);
  const uint64_t round = ++begun_;
  lock.unlock();
  registry::Follower& follower = service_.registry()->follower;
  Status read = follower.catch_up(registry::Follower::Topics::kAll,
                                  std::chrono::steady_clock::now() + kSourceSchemasTimeout);
  if (read && source_) {
    read = read_source();
    if (!read) source_->cluster.reset();
    follower.refresh({});  // the link has had time to copy meanwhile
  }
  lock.lock();
  if (read) answered_ = round;
  if (read && source_) source_->store = source_->loader.store();
  fault_ = read ? "" : read.error().message;
  is_busy_ = false;
}

Status SchemaArrivals::read_source() {
  if (!source_->cluster) source_->cluster.emplace(source_->options);
  const std::string name(wire::kSchemasTopic);
  TRIBUTARY_ASSIGN(const client::Metadata metadata, source_->cluster->metadata(std::vector{name}));
  const client::TopicInfo* topic = metadata.find(name);
  const wire::ErrorCode error = topic != nullptr ? topic->error : wire::ErrorCode::kUnknownTopicOrPartition;
  if (error == wire::ErrorCode::kTopicAuthorizationFailed) {
    service_.node.problems.raise({std::string(kSchemasDenied), link_,
                                  fmt::format("link {} copies records with schema ids, but not their "
                                              "schemas; grant its user READ on the source's "
                                              "topic _schemas, or set the link's field schemas to false",
                                              link_),
                                  HealthProblem::Severity::kWarning});
  } else {
    service_.node.problems.clear(kSchemasDenied, link_);
  }
  std::vector<registry::SchemaTopic> topics;
  if (const client::PartitionInfo* first = topic != nullptr ? topic->find(0) : nullptr) {
    topics.push_back({name, topic->id, first->leader, topic->id.is_zero() ? -1 : first->epoch});
  } else if (error != wire::ErrorCode::kTopicAuthorizationFailed &&
             error != wire::ErrorCode::kUnknownTopicOrPartition) {
    return fail(Errc::kIo, "the source does not describe _schemas: " + client::describe(error, ""));
  }
  return source_->loader.catch_up(*source_->cluster, topics).own.map_error([](Error fault) {
    return Error{fault.code, "at the source, " + fault.message};
  });
}

}  // namespace tributary::broker
