// The archive in an object store. Main thread creates, starts and stops its parts.
#pragma once
#include "archive/archive_problems.h"
#include "links/link_service.h"
#include "tributary/archive/object_store.h"

namespace tributary::broker {

class ArchiveCache;
class ArchiveRetention;
class ArchiveState;
class ArchiveVerifier;
class Archiver;
class DamagedObjects;
class DepartedTopics;
class HoldWatch;
class HourMarker;
class HourlyWriter;
class LastUploads;
class LateRemovals;
class StoreWatch;
struct BrokerOptions;

class ArchiveService {
 public:
  explicit ArchiveService(LinkService& link_service);
  ~ArchiveService();

  Status open(const BrokerOptions& options);  // does nothing if `options` name no archive
  void start(const control::Image& image);    // to be called when the logs are open
  void stop();                                // to be called while the shards still run

  LinkService& links;
  ClusterService& cluster = links.cluster;
  Node& node = links.node;
  std::atomic<bool> cancelled{false};  // ends the calls to the stores
  ArchiveProblems problems{node.problems, node.clock};
  JobPool pool;
  std::atomic<std::chrono::milliseconds> interval;  // the current tributary.archive.interval.ms
  // The first shard calls this with each image, and says whether other topics ask for tables in it.
  std::function<void(const control::Image&, bool)> observe_tables = [](const control::Image&, bool) {};
  // Null: there is no archive.
  std::unique_ptr<archive::ObjectStore> store;
  std::unique_ptr<ArchiveCache> cache;
  std::unique_ptr<ArchiveState> state;
  std::unique_ptr<StoreWatch> store_watch;
  std::unique_ptr<HoldWatch> hold_watch;
  std::unique_ptr<Archiver> archiver;
  std::unique_ptr<DamagedObjects> damaged_objects;
  std::unique_ptr<LastUploads> last_uploads;
  std::unique_ptr<LateRemovals> late_removals;
  std::unique_ptr<ArchiveVerifier> verifier;
  std::unique_ptr<archive::FileStore> hourly_store;  // null: the archive has the hourly files, too
  std::unique_ptr<HourlyWriter> hourly_writer;
  std::unique_ptr<HourMarker> hour_marker;
  std::unique_ptr<ArchiveRetention> retention;
  std::unique_ptr<DepartedTopics> departed_topics;
};

}  // namespace tributary::broker
