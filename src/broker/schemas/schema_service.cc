#include "schemas/schema_service.h"

#include <spdlog/spdlog.h>

#include "schemas/topic_origins.h"
#include "tributary/config/resolve.h"
#include "tributary/link/plan.h"
#include "tributary/registry/registry.h"
#include "tributary/schema/names.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::broker {
namespace {

constexpr std::chrono::seconds kRegistryRequestTimeout{3}, kUnreadableFor{10};

int16_t replicas_of_schemas(const Node& node) {
  constexpr std::string_view kSetting = "offsets.topic.replication.factor";
  return static_cast<int16_t>(
      node.is_single_node && !node.values->is_set(kSetting) ? 1 : node.values->get_int(kSetting));
}

std::vector<registry::SchemaTopic> schema_topics_in(const control::Image& image) {
  std::vector<registry::SchemaTopic> topics;
  for (control::TopicPtr topic = image.topic_at_or_after(wire::kSchemasTopic);
       topic && topic->name.starts_with(wire::kSchemasTopic);
       topic = image.topic_at_or_after(topic->name + '\0')) {
    if (!wire::holds_schemas(topic->name) || topic->partitions.empty()) continue;
    const control::PartitionImage& first = topic->partitions[0];
    topics.push_back({topic->name, topic->id, raw(first.leader), raw(first.leader_epoch)});
  }
  return topics;
}

// See TopicOrigins::contexts.
std::map<std::string, std::string> contexts_of(const std::vector<registry::SchemaTopic>& topics,
                                               const control::ConfigMap* defaults) {
  std::map<std::string, std::string> contexts;
  for (const registry::SchemaTopic& topic : topics) {
    if (topic.name == wire::kSchemasTopic) continue;
    const std::string name = topic.name.substr(wire::kLinkedSchemasPrefix.size());
    const std::string key = std::string(link::kLinkedConfigPrefix) + name;
    contexts[name] = defaults != nullptr && defaults->contains(key) ? defaults->find(key)->second : "";
  }
  return contexts;
}

}  // namespace

class SchemaService::Host final : public registry::Host {
 public:
  explicit Host(SchemaService& service)
      : service_(service),
        node_(service.node),
        hold_(service.hold_),
        registry(*this, site(), replicas_of_schemas(node_)) {}
  ~Host() override { registry.follower.stop(); }

  Result<client::ClusterOptions> cluster() const override {
    const Lock lock(mutex_);
    TRIBUTARY_ASSIGN(auto bootstrap, client::parse_addresses(address_));
    return client::ClusterOptions{
        .bootstrap = std::move(bootstrap), .timeout = kRegistryRequestTimeout, .security = node_.to_brokers};
  }

  std::vector<registry::SchemaTopic> topics() const override {
    const Lock lock(mutex_);
    return topics_;
  }

  std::string why_incomplete() const override {
    if (std::string held = hold_(); !held.empty()) return "the schemas may have to be restored: " + held;
    const Lock lock(mutex_);
    for (const registry::SchemaTopic& topic : topics_) {
      if (const link::MirrorTopic* mirror = origins_.mirrors->find(topic.name);
          mirror != nullptr && mirror->is_restoring())
        return fmt::format("the topic {} is being restored", topic.name);
    }
    return {};
  }

  void on_read(const Status& outcome, const schema::Store& store,
               const registry::Loader::Skipped& skipped) override {
    const auto now = std::chrono::steady_clock::now();
    if (outcome || !failing_since_) failing_since_ = outcome ? std::nullopt : std::optional(now);
    warn_if(!outcome && now - *failing_since_ >= kUnreadableFor, "schemas_unreadable",
            outcome ? ""
                    : "the schema registry serves only the schema IDs that it has already loaded: " +
                          outcome.error().message);
    const std::string overlap = store.totals().overlap;
    warn_if(
        !overlap.empty(), "schema_ids_overlap",
        overlap +
            ", so such records cannot be decoded in an aggregate topic, and a client that asks for an ID "
            "without a subject may get the wrong schema; give each cluster its own schema.registry.id.range");
    if (!registry.has_unadopted()) node_.problems.clear("schemas_not_adopted");
    if (outcome && registry.is_adoption_due() && !is_adopting_.exchange(true))
      service_.calls.add([this] { adopt(); });
    if (skipped_records.exchange(skipped.count) == 0 && skipped.count > 0)
      spdlog::warn("the schema registry skips records that it cannot read, the first {}", skipped.first);
  }

  void set_address(const std::string& address) {
    const Lock lock(mutex_);
    address_ = address;
  }

  void follow(const control::ImagePtr& image) {
    const auto defaults_of = [](const control::ImagePtr& of) {
      return of ? of->find_config(control::ResourceType::kBroker, "") : nullptr;
    };
    const auto topics = schema_topics_in(*image);
    const control::ImagePtr before = std::exchange(image_, image);
    const Lock lock(mutex_);
    // Revisions share what did not change.
    const bool has_new_topics = std::exchange(topics_, topics) != topics;
    if (!has_new_topics && defaults_of(before) == defaults_of(image)) return;
    origins_.mirrors = link::MirrorTopics::read(defaults_of(image), *origins_.mirrors);
    origins_.contexts = contexts_of(topics, defaults_of(image));
    registry.set_promotions(origins_.promotions());
    if (has_new_topics || registry.is_adoption_due()) registry.follower.refresh({});
  }

  void set_gathered(std::map<std::string, link::GatheredTopics> topics) {
    const Lock lock(mutex_);
    origins_.gathered = std::make_shared<const TopicOrigins::Gathered>(std::move(topics));
    registry.set_promotions(origins_.promotions());
  }

 private:
  schema::Site site() {
    const int32_t range = node_.values->get_int("schema.registry.id.range");
    return {node_.cluster_id, TRIBUTARY_VERSION, range < 0 ? schema::kSharedIdRange : range,
            [this](std::string_view topic) { return origins_of(topic); },
            std::stoi(node_.values->get_string("schema.registry.incompatible.error.code"))};
  }

  std::vector<schema::Origin> origins_of(std::string_view topic) const {
    const Lock lock(mutex_);
    return origins_.of(topic);
  }

  void adopt() {
    const Status adopted = service_.is_stopping() ? Status() : registry.adopt();
    const auto now = std::chrono::steady_clock::now();
    const bool has_failed = !adopted && why_incomplete().empty();
    if (!has_failed || !unadopted_since_) unadopted_since_ = has_failed ? std::optional(now) : std::nullopt;
    warn_if(has_failed && now - *unadopted_since_ >= kUnreadableFor, "schemas_not_adopted",
            adopted ? ""
                    : "the subjects of promoted or restored topics are still read-only copies: " +
                          adopted.error().message);
    is_adopting_ = false;
  }

  void warn_if(bool applies, const std::string& kind, std::string text) {
    applies ? node_.problems.raise({kind, "", std::move(text), HealthProblem::Severity::kWarning})
            : node_.problems.clear(kind);
  }

  SchemaService& service_;
  Node& node_;
  const std::function<std::string()>& hold_;
  mutable Mutex mutex_;
  std::string address_ GUARDED_BY(mutex_);
  std::vector<registry::SchemaTopic> topics_ GUARDED_BY(mutex_);
  TopicOrigins origins_ GUARDED_BY(mutex_) = {node_.cluster_id};
  std::atomic<bool> is_adopting_ = false;
  std::optional<std::chrono::steady_clock::time_point> unadopted_since_;  // of who has set is_adopting_
  std::optional<std::chrono::steady_clock::time_point> failing_since_;    // of the follower's thread
  control::ImagePtr image_;                                               // of the caller of follow()

 public:
  std::atomic<uint64_t> skipped_records = 0;
  registry::Registry registry;
};

SchemaService::SchemaService(Node& own, std::function<std::string()> hold)
    : node(own), hold_(std::move(hold)) {}
SchemaService::~SchemaService() { stop(); }

void SchemaService::open() {
  if (node.values->get_string("schema.registry.listen").empty() || !config::has_role(*node.values, "broker"))
    return;
  host_ = std::make_unique<Host>(*this);
  registry_ = &host_->registry;
  node.schemas = {&registry_->known(), &registry_->asking()};
}

void SchemaService::start(const std::string& own_address) {
  if (!host_) return;
  host_->set_address(own_address);
  registry_->follower.start();
}

void SchemaService::stop() {
  is_stopping_ = true;
  if (host_) registry_->follower.stop();
  calls.stop();
  source_reads.stop();
}

void SchemaService::follow(const control::ImagePtr& image) {
  if (host_) host_->follow(image);
}

void SchemaService::set_gathered(std::map<std::string, link::GatheredTopics> topics) {
  if (host_) host_->set_gathered(std::move(topics));
}

void SchemaService::count(const schema::Reply& reply) {
  replies_.at((reply.status >= 400) + (reply.status >= 500)).add();
}

schema::Reply SchemaService::call(const schema::Call& call, const schema::Rights& rights,
                                  std::string_view who) {
  schema::Outcome outcome = registry_->call(call, rights);
  if (!outcome.change.empty()) spdlog::info("audit: schema registry: {} has {}", who, outcome.change);
  count(outcome.reply);
  return std::move(outcome.reply);
}

std::optional<schema::Reply> SchemaService::call_at_once(const schema::Call& call,
                                                         const schema::Rights& rights) {
  auto reply = registry_->call_at_once(call, rights);
  if (reply) count(*reply);
  return reply;
}

void SchemaService::show(MetricSink& sink) const {
  if (!host_) return;
  constexpr std::string_view kOutcomes[] = {"served", "refused", "failed"};
  for (size_t i = 0; i < replies_.size(); ++i)
    sink.counter("tributary_schema_requests_total",
                 "Requests to the schema registry. Rejected requests have a status from 400 to 499.",
                 {{"outcome", kOutcomes[i]}}, static_cast<double>(replies_[i].value()));
  const registry::Follower::State state = registry_->follower.state();
  if (!state.as_of) return;
  const schema::Store::Totals totals = state.store->totals();
  sink.gauge("tributary_schema_versions",
             "Subject versions, including soft-deleted versions and versions from other clusters.", {},
             static_cast<double>(totals.versions));
  sink.gauge("tributary_schema_memory_bytes", "Estimated memory of the stored schemas.", {},
             static_cast<double>(totals.bytes));
  sink.gauge("tributary_schema_skipped_records",
             "Records in _schemas and its copies that no registry has written.", {},
             static_cast<double>(host_->skipped_records));
}

}  // namespace tributary::broker
