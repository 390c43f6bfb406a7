// Runs a broker from start to stop: directories, metadata, logs, shards and listeners. Main creates, starts
// and stops it from one thread. The admin thread calls metrics(), ready() and alive().
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/clock.h"
#include "tributary/base/result.h"
#include "tributary/client/security.h"
#include "tributary/config/load.h"
#include "tributary/config/machine.h"
#include "tributary/config/values.h"
#include "tributary/schema/service.h"
#include "tributary/security/principal.h"
#include "tributary/security/rule.h"
#include "tributary/storage/file_system.h"
#include "tributary/table/outside_catalog.h"

namespace tributary::config {
struct Declarations;
}

namespace tributary::transport {
class ReloadableTls;
}

namespace tributary::broker {

enum class BrokerState { kStarting, kRecovering, kServing, kStopping, kStopped };

struct BrokerOptions {
  const config::Values* values = nullptr;  // outlives the broker
  const Clock* clock = nullptr;            // outlives the broker
  config::Machine machine;
  // Called once, from one of the broker's threads, if the broker cannot continue. It must then be stopped.
  std::function<void(const Error&)> on_fault = [](const Error&) {};
  // Called if the first start of a cluster waits for other nodes. That may last until somebody starts them.
  std::function<void()> on_waiting = [] {};
  // Creates the file system for directories and logs. Tests use their own.
  std::function<std::unique_ptr<storage::FileSystem>()> make_file_system = storage::make_posix_file_system;
  // Opens the store of the archive. Its calls end soon after `cancelled` has become true. Null: there is no
  // archive.
  std::function<std::unique_ptr<archive::ObjectStore>(const std::atomic<bool>& cancelled)> open_archive =
      nullptr;
  // The same for hourly files of the node. Null: the archive has them.
  std::function<std::unique_ptr<archive::FileStore>(NodeId node, const std::atomic<bool>& cancelled)>
      open_hourly_store = nullptr;
  // The same for the catalog in which the tables are published. Null: there is none.
  std::function<std::unique_ptr<table::OutsideCatalog>(const std::atomic<bool>& cancelled)>
      open_table_catalog = nullptr;
  std::shared_ptr<const config::Declarations> declarations = nullptr;
  // Loads and checks the configuration as a start does, on a thread of the broker. Null: it has no files.
  std::function<config::LoadResult(const config::Surroundings&)> load_files = nullptr;
};

class Broker {
 public:
  explicit Broker(const BrokerOptions& options);
  ~Broker();

  // Returns when the broker serves clients, or with the reason why it cannot. kInvalidArgument: the
  // configuration does not fit the directories. kBusy: the directories are in use. kCancelled: cancel_start()
  // was called.
  Status start();
  // Makes a running start() return kCancelled as soon as possible. A start that has finished recovery
  // continues. Any thread.
  void cancel_start();
  // Closes listeners and logs. All acknowledged records are on disk when it returns, unless it returns why
  // the logs could not be closed; the next start recovers them. A second call does nothing.
  Status stop();

  // Applies a reloaded configuration: values that may change at run time take effect soon after, the others
  // stay. Only while serving.
  void reload(const config::Values& loaded);
  void reload(std::shared_ptr<const config::Declarations> declarations);
  // Reloads these certificates when their files change, and watches their expiry. Any thread.
  void watch_certificates(const std::shared_ptr<transport::ReloadableTls>& tls);
  // Reports a configuration that was not reloaded, until the next reload().
  void note_refused_reload();
  // Shows a problem of this node that leaves the cluster healthy. Any thread.
  void raise_warning(std::string_view kind, std::string text);
  void clear_warning(std::string_view kind);

  BrokerState state() const { return state_.load(); }
  NodeId node_id() const;  // only while serving
  // Returns false if a shard's event loop did not answer within a second.
  bool alive() const;
  std::string metrics() const;
  // True if the broker serves clients, consumer groups included, and has caught up with the other brokers
  // since its start, so that one of them may be stopped (cluster/catch_up.h). Also true while it waits for
  // other nodes to form a cluster: tools that start one machine after the other would never start them.
  bool ready() const;
  // Returns what keeps this broker from serving clients right now. Empty if it serves them.
  std::string why_not_serving() const;
  // Returns the text for /readyz: "serving", the progress of recovery, or what is missing.
  std::string describe_state() const;
  // The state of a partition that this broker has, as text. Empty if it does not have it, or if the
  // partition's thread does not answer within a second.
  std::string describe_partition(const std::string& topic, int32_t index) const;
  // Returns the address at which this machine reaches the listener for other brokers. Empty if there is none.
  std::string bootstrap() const;
  // How the node connects and logs in there. Only while serving.
  const client::Security& own_security() const;
  const client::Security& own_controller_security() const;  // the same for the controllers' listeners

  // These only while serving, on any thread.
  bool has_access_rules() const;  // an authorizer is configured
  // Decides as for a Kafka client at the IP address `host`. With `is_asked`, a denial is counted and audited.
  // With `only_by_name`, nothing allows it but a rule that names this principal.
  bool allows(const security::Principal& principal, std::string_view host, security::AclOperation operation,
              std::string_view topic, bool only_by_name, bool is_asked = true) const;
  // Returns a rule that denies the operation on that resource, or without a name on any of its type.
  std::optional<security::Rule> find_denial(const security::Principal& principal, std::string_view host,
                                            security::AclOperation operation, security::AclResourceType type,
                                            const std::optional<std::string>& name) const;

  // For the Iceberg catalog, only while serving. Both wait for the store, but only for seconds if it fails.
  // They fail with kNotFound if there is no such table.
  Result<std::vector<std::string>> list_tables() const;
  struct TableVersion {
    std::string location, metadata;
  };
  Result<TableVersion> load_table(const std::string& topic) const;

  // A user of the schema registry's port.
  struct RegistryCaller {
    security::Principal principal;
    std::string_view host;
    bool may_operate =
        false;  // otherwise it only reads, or with an authorizer does what rules with its name allow
  };
  // Blocks for up to ten seconds. Any thread.
  schema::Reply call_registry(const schema::Call& call, const RegistryCaller& caller) const;
  // Returns null if the reply would have to wait.
  std::optional<schema::Reply> call_registry_at_once(const schema::Call& call,
                                                     const RegistryCaller& caller) const;

 private:
  struct Impl;
  std::atomic<BrokerState> state_{BrokerState::kStarting};
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::broker
