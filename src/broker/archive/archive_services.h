// Creates, starts and stops the services in ArchiveContext. Main thread.
#pragma once
#include <atomic>
#include <string>

#include "archive/archive_context.h"
#include "tributary/broker/broker.h"

namespace tributary::broker {

class ArchiveServices {
 public:
  // Both must outlive this object.
  ArchiveServices(ArchiveContext& context, const config::Values& values)
      : context_(context), values_(values) {}

  // Does nothing if `options` name no archive. Loaded objects are kept in `cache_directory`.
  Status open(const BrokerOptions& options, std::string cache_directory);
  void start(const control::Image& image);  // to be called when the logs are open
  void stop();                              // to be called while the shards still run

 private:
  ArchiveContext& context_;
  const config::Values& values_;
  std::atomic<bool> cancelled_{false};  // ends the calls to the stores
};

}  // namespace tributary::broker
