// What the admin port asks a broker.
#include <future>
#include "archive/archive_cache.h"
#include "broker_impl.h"
#include "cluster/standing.h"
#include "metrics.h"
#include "partitions/partition_manager.h"
#include "shard/health_report.h"

namespace tributary::broker {

namespace {

// A call to the store repeats its request for a minute, and the admin port has few threads. The store's error
// may name a table that the caller must not see.
template <typename Item>
Result<Item> await_store(ArchiveCache& cache, std::function<Result<Item>()> read) {
  constexpr int kSecondsIfFailing = 3, kMostSeconds = 15;
  const auto answer = std::make_shared<std::promise<Result<Item>>>();
  auto future = answer->get_future();
  cache.run([read = std::move(read), awaited = std::weak_ptr(answer)] {
    if (const auto promise = awaited.lock()) promise->set_value(read());
  });
  for (int waited = 1; future.wait_for(std::chrono::seconds(1)) != std::future_status::ready; ++waited) {
    if (waited >= (cache.store().delay().empty() ? kMostSeconds : kSecondsIfFailing))
      return fail(Errc::kIo, "the object store is unavailable; 'tributary table list' shows why");
  }
  return future.get();
}

Result<Broker::TableVersion> read_newest_version(const table::Place& place) {
  TRIBUTARY_ASSIGN(table::Head head, table::read_head(place));
  if (head.text.empty()) return fail(Errc::kNotFound, fmt::format("there is no table {}", place.topic));
  TRIBUTARY_ASSIGN(const std::string root, place.store.url());
  return Broker::TableVersion{root + place.version_key(head.version), std::move(head.text)};
}

}  // namespace

NodeId Broker::node_id() const { return impl_->node.node_id; }

Result<std::vector<std::string>> Broker::list_tables() const {
  const ArchiveService& archive = impl_->services.archive;
  if (!archive.store) return std::vector<std::string>();
  return await_store<std::vector<std::string>>(*archive.cache, [&archive] {
    return table::list_tables(*archive.store, archive.node.cluster_id, table::Dropped::kOmitted);
  });
}

Result<Broker::TableVersion> Broker::load_table(const std::string& topic) const {
  TRIBUTARY_ASSIGN(const table::Place place, impl_->services.tables.place_of(topic));
  return await_store<TableVersion>(*impl_->services.archive.cache,
                                   [place] { return read_newest_version(place); });
}

bool Broker::ready() const {
  if (impl_->services.controller.founding.waiting()) return true;
  return state_ == BrokerState::kServing && !impl_->services.coordinators.has_closed_view() &&
         impl_->catch_up.missing().empty();
}

std::string Broker::why_not_serving() const {
  if (!config::has_role(impl_->values, "broker")) return "this node is a dedicated controller";
  if (state_ != BrokerState::kServing || impl_->services.coordinators.has_closed_view())
    return describe_state();
  return alive() ? why_fenced(impl_->services.cluster) : "a thread is unresponsive";
}

bool Broker::alive() const {
  const auto limit = std::chrono::seconds(1);
  std::vector<std::future<void>> answers;
  if (state_ == BrokerState::kStarting) return true;
  for (auto& shard : impl_->node.shards) {
    auto answered = std::make_shared<std::promise<void>>();
    answers.push_back(answered->get_future());
    shard->post([answered] { answered->set_value(); });
  }
  return std::all_of(answers.begin(), answers.end(),
                     [&](auto& answer) { return answer.wait_for(limit) == std::future_status::ready; });
}

std::string Broker::metrics() const { return render_broker_metrics(impl_->services, state_.load()); }

std::string Broker::describe_state() const {
  switch (state_.load()) {
    case BrokerState::kStarting:
      return impl_->node.knows_cluster ? impl_->catch_up.describe_start("starting")
                                       : impl_->services.controller.founding.describe().value_or("starting");
    case BrokerState::kRecovering: {
      const auto& progress = impl_->services.partitions.manager->progress();
      return impl_->catch_up.describe_start(
          fmt::format("recovering: {} of {} logs open", progress.opened.load(), progress.total.load()));
    }
    case BrokerState::kServing: {
      const Coordinators& coordinators = impl_->services.coordinators;
      const std::string missing = impl_->catch_up.missing();
      if (!missing.empty() && !coordinators.has_closed_view()) return "serving, but " + missing;
      if (const std::string fault = coordinators.fault(); !fault.empty()) return "serving, but " + fault;
      if (const std::string refusal = first_problem(impl_->node.problems, kPeerConnection); !refusal.empty())
        return "serving, but " + refusal;
      const bool has_lease = impl_->services.cluster.may_lead(impl_->node.clock.monotonic_ns());
      return has_lease ? "serving" : "serving, but no controller responds: do not stop any other node";
    }
    case BrokerState::kStopping:
      return "stopping";
    case BrokerState::kStopped:
      return "stopped";
  }
  return "unknown";
}

std::string Broker::describe_partition(const std::string& topic, int32_t index) const {
  if (state_ != BrokerState::kServing) return "";
  auto answer = std::make_shared<std::promise<std::string>>();
  auto text = answer->get_future();
  // Any shard knows which one has the partition.
  impl_->node.shards.front()->post([this, answer, topic, index] {
    const PartitionLocation place = impl_->node.shards.front()->locate(topic, index);
    if (place.error != wire::ErrorCode::kNone) return answer->set_value("");
    impl_->node.shards[place.shard]->post([this, answer, place, index] {
      const auto* partition = impl_->node.shards[place.shard]->find_partition(place.topic_id, index);
      answer->set_value(partition != nullptr ? partition->describe() : "");
    });
  });
  return text.wait_for(std::chrono::seconds(1)) == std::future_status::ready ? text.get() : "";
}

std::string Broker::bootstrap() const { return impl_->listeners.own_address(); }

const client::Security& Broker::own_security() const { return impl_->node.to_brokers; }
const client::Security& Broker::own_controller_security() const { return impl_->node.to_controllers; }

bool Broker::has_access_rules() const { return impl_->node.has_authorizer; }

bool Broker::allows(const security::Principal& principal, std::string_view host,
                    security::AclOperation operation, std::string_view topic, bool only_by_name,
                    bool is_asked) const {
  return impl_->admin_access.allows(principal, host, operation, topic, only_by_name, is_asked);
}

std::optional<security::Rule> Broker::find_denial(const security::Principal& principal, std::string_view host,
                                                  security::AclOperation operation,
                                                  security::AclResourceType type,
                                                  const std::optional<std::string>& name) const {
  return impl_->admin_access.find_denial(principal, host, operation, type, name);
}

}  // namespace tributary::broker
