// The part of the shared context that this folder adds: the archive in an object store.
#pragma once
#include "archive/archive_pool.h"
#include "archive/archive_problems.h"
#include "links/links_context.h"
#include "tributary/archive/object_store.h"

namespace tributary::broker {

class ArchiveCache;
class ArchiveRetention;
class ArchiveState;
class ArchiveVerifier;
class Archiver;
class DepartedTopics;
class DamagedObjects;
class HoldWatch;
class HourMarker;
class HourlyWriter;
class LastUploads;
class StoreWatch;

struct ArchiveContext : LinksContext {
  ArchiveProblems archive_problems{problems, clock};
  ArchivePool archive_pool;
  std::atomic<std::chrono::milliseconds> archive_interval;  // the current tributary.archive.interval.ms
  // Null: there is no archive.
  std::unique_ptr<archive::ObjectStore> archive_store;
  std::unique_ptr<ArchiveCache> archive_cache;
  std::unique_ptr<ArchiveState> archive_state;
  std::unique_ptr<StoreWatch> store_watch;
  std::unique_ptr<HoldWatch> hold_watch;
  std::unique_ptr<Archiver> archiver;
  std::unique_ptr<DamagedObjects> damaged_objects;
  std::unique_ptr<LastUploads> last_uploads;
  std::unique_ptr<ArchiveVerifier> archive_verifier;
  std::unique_ptr<archive::FileStore> hourly_store;  // null: the archive has the hourly files, too
  std::unique_ptr<HourlyWriter> hourly_writer;
  std::unique_ptr<HourMarker> hour_marker;
  std::unique_ptr<ArchiveRetention> archive_retention;
  std::unique_ptr<DepartedTopics> departed_topics;

  explicit ArchiveContext(const ContextOptions& options);
  ~ArchiveContext();
};

}  // namespace tributary::broker
