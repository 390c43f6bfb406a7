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
class Archiver;
class DepartedTopics;
class HourMarker;
class HourlyWriter;

struct ArchiveContext : LinksContext {
  ArchiveProblems archive_problems{problems, clock};
  ArchivePool archive_pool;
  // Null: there is no archive.
  std::unique_ptr<archive::ObjectStore> archive_store;
  std::unique_ptr<ArchiveCache> archive_cache;
  std::unique_ptr<ArchiveState> archive_state;
  std::unique_ptr<Archiver> archiver;
  std::unique_ptr<archive::FileStore> hourly_store;  // null: the archive has the hourly files, too
  std::unique_ptr<HourlyWriter> hourly_writer;
  std::unique_ptr<HourMarker> hour_marker;
  std::unique_ptr<ArchiveRetention> archive_retention;
  std::unique_ptr<DepartedTopics> departed_topics;

  explicit ArchiveContext(const ContextOptions& options);
  ~ArchiveContext();
};

}  // namespace tributary::broker
