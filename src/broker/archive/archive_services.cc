#include "archive/archive_services.h"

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
#include "archive/store_watch.h"

namespace tributary::broker {

Status ArchiveServices::open(const BrokerOptions& options, std::string cache_directory) {
  if (!options.open_archive) return {};
  ArchiveCacheOptions cache{std::move(cache_directory),
                            static_cast<uint64_t>(values_.get_long("tributary.archive.cache.bytes")),
                            static_cast<size_t>(values_.get_int("remote.log.reader.threads"))};
  context_.archive_interval = std::chrono::milliseconds(values_.get_long("tributary.archive.interval.ms"));
  context_.archive_store = options.open_archive(cancelled_);
  context_.archive_cache = std::make_unique<ArchiveCache>(std::move(cache), *context_.archive_store);
  context_.archive_state = std::make_unique<ArchiveState>(context_);
  context_.store_watch = std::make_unique<StoreWatch>(context_, values_);
  context_.hold_watch = std::make_unique<HoldWatch>(context_);
  context_.has_archive = true;
  context_.archiver = std::make_unique<Archiver>(context_, values_);
  context_.damaged_objects = std::make_unique<DamagedObjects>(context_);
  context_.last_uploads = std::make_unique<LastUploads>(context_);
  context_.archive_verifier = std::make_unique<ArchiveVerifier>(context_);
  if (options.open_hourly_store)
    context_.hourly_store = options.open_hourly_store(context_.node_id, cancelled_);
  context_.hourly_writer = std::make_unique<HourlyWriter>(context_);
  context_.hour_marker = std::make_unique<HourMarker>(context_);
  context_.archive_retention = std::make_unique<ArchiveRetention>(context_, values_);
  context_.departed_topics = std::make_unique<DepartedTopics>(context_);
  TRIBUTARY_TRY(context_.hourly_writer->open(values_));
  return context_.archive_cache->open();
}

void ArchiveServices::start(const control::Image& image) {
  if (!context_.archiver) return;
  context_.hold_watch->follow(image);
  context_.hourly_writer->start();
  context_.hour_marker->start();
  context_.archive_retention->start();
  context_.departed_topics->note_change();
  context_.archive_pool.start();
}

void ArchiveServices::stop() {
  context_.archive_problems.stop();
  cancelled_ = true;
  if (!context_.archiver) return;
  context_.hour_marker->stop();
  context_.archive_pool.stop();
  context_.archive_cache->stop();
}

}  // namespace tributary::broker
