#include "erasures/erasure_service.h"

#include "erasures/copy_notes.h"
#include "erasures/disk_eraser.h"
#include "erasures/erasure_peers.h"
#include "erasures/erasure_rounds.h"
#include "erasures/errands.h"
#include "erasures/selector_files.h"
#include "tributary/broker/broker.h"
#include "tributary/config/resolve.h"

namespace tributary::broker {

ErasureService::ErasureService(TableService& table_service) : tables(table_service) {}
ErasureService::~ErasureService() = default;

void ErasureService::open(const BrokerOptions& options) {
  selectors =
      std::make_unique<SelectorFiles>(options.make_file_system(), config::log_dirs(*options.values).front());
  peers = std::make_unique<ErasurePeers>(*this);
  disks = std::make_unique<DiskEraser>(*this);
  for_clients = std::make_unique<Errands>(*this);
  for_brokers = std::make_unique<Errands>(*this);
  rounds = std::make_unique<ErasureRounds>(*this);
  notes = std::make_unique<CopyNotes>(*this);
}

void ErasureService::start() {
  pool.start();
  rounds->wake();
  notes->wake();
}

// The flag of the archive ends the calls to the store.
void ErasureService::stop() {
  is_stopping_ = true;
  stops_.notify_all();
  archive.problems.stop();
  archive.cancelled = true;
  if (peers) peers->stop();
  pool.stop();
  calls.stop();
}

void ErasureService::follow(const control::ImagePtr& image) {
  Lock lock(mutex_);
  const control::ImagePtr before = std::exchange(image_, image);
  lock.unlock();
  rounds->on_image(before.get(), *image);
  notes->on_image(before, *image);
}

control::ImagePtr ErasureService::image() const {
  const Lock lock(mutex_);
  return image_;
}

Status ErasureService::pause(int round) const {
  Lock lock(mutex_);
  stops_.wait_for(lock, std::chrono::milliseconds(10 << std::min(round, 5)),
                  [this] { return is_stopping(); });
  return is_stopping_ ? fail(Errc::kCancelled, "the broker is stopping") : Status();
}

}  // namespace tributary::broker
