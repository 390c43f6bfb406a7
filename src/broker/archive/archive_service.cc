#include "archive/archive_service.h"

#include "archive/archive_cache.h"
#include "archive/archive_retention.h"
#include "archive/archive_state.h"
#include "archive/archive_verifier.h"
#include "archive/archiver.h"
#include "archive/damaged_objects.h"
#include "archive/departed_topics.h"
#include "archive/hold_watch.h"
#include "archive/hour_marker.h"
#include "archive/hourly_writer.h"
#include "archive/last_uploads.h"
#include "archive/late_removals.h"
#include "archive/store_watch.h"
#include "shard/state_directory.h"
#include "tributary/broker/broker.h"

namespace tributary::broker {

ArchiveService::ArchiveService(LinkService& link_service) : links(link_service) {}
ArchiveService::~ArchiveService() = default;

Status ArchiveService::open(const BrokerOptions& options) {
  if (!options.open_archive) return {};
  const config::Values& values = *options.values;
  ArchiveCacheOptions loading{state_directory(values) + "/archive",
                              static_cast<uint64_t>(values.get_long("tributary.archive.cache.bytes")),
                              static_cast<size_t>(values.get_int("remote.log.reader.threads"))};
  interval = std::chrono::milliseconds(values.get_long("tributary.archive.interval.ms"));
  store = options.open_archive(cancelled);
  cache = std::make_unique<ArchiveCache>(std::move(loading), *store);
  state = std::make_unique<ArchiveState>(*this);
  store_watch = std::make_unique<StoreWatch>(*this, values);
  hold_watch = std::make_unique<HoldWatch>(*this);
  links.has_archive = true;
  archiver = std::make_unique<Archiver>(*this, values);
  damaged_objects = std::make_unique<DamagedObjects>(*this);
  last_uploads = std::make_unique<LastUploads>(*this);
  late_removals = std::make_unique<LateRemovals>(*this);
  verifier = std::make_unique<ArchiveVerifier>(*this);
  if (options.open_hourly_store) hourly_store = options.open_hourly_store(node.node_id, cancelled);
  hourly_writer = std::make_unique<HourlyWriter>(*this);
  hour_marker = std::make_unique<HourMarker>(*this);
  retention = std::make_unique<ArchiveRetention>(*this, values);
  departed_topics = std::make_unique<DepartedTopics>(*this);
  TRIBUTARY_TRY(hourly_writer->open(values));
  return cache->open();
}

void ArchiveService::start(const control::Image& image) {
  if (!archiver) return;
  hold_watch->follow(image);
  verifier->lost_offsets().load();
  last_uploads->start();
  hourly_writer->start();
  hour_marker->start();
  retention->start();
  departed_topics->note_change();
  pool.start();
}

void ArchiveService::stop() {
  problems.stop();
  cancelled = true;
  if (!archiver) return;
  hour_marker->stop();
  pool.stop();
  last_uploads->stop();
  verifier->lost_offsets().save();
  cache->stop();
}

}  // namespace tributary::broker
