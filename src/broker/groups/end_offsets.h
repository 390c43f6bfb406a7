// Asks the leaders of partitions, on whichever broker, for their high watermarks. Runs on a shard's thread.
#pragma once
#include "coordinators/batch_sender.h"

namespace tributary::broker {

class EndOffsets {
 public:
  using Done = std::function<void(wire::ErrorCode, Offset)>;

  explicit EndOffsets(Shard& shard);

  // Asks once. `done` runs on this shard, perhaps within the call; if the shard stops first, never.
  void ask(const Uuid& topic, int32_t partition, Done done);
  void follow(const control::Image& image) { sender_.abandon_fenced(image); }
  void stop() { sender_.stop(); }

 private:
  Shard& shard_;
  BatchSender sender_;
};

}  // namespace tributary::broker
