// What a transaction coordinator needs from its surroundings. See coordinator/environment.h.
#pragma once
#include "tributary/coordinator/environment.h"
#include "tributary/txn/metadata.h"
#include "tributary/wire/control_record.h"

namespace tributary::txn {

struct Marker {
  Producer producer;
  bool commit = false;
  int32_t coordinator_epoch = -1;
  int16_t version = 0;  // see Metadata::client_version
  wire::EndTxnMarker to_record() const { return {producer.id, producer.epoch, commit, coordinator_epoch}; }
  bool operator==(const Marker&) const = default;
};

using Done = std::function<void(wire::ErrorCode)>;

class Environment : public coordinator::Environment {
 public:
  // Loads an id from the view, including every record whose `done` has been called.
  virtual void load(const std::string& id, std::function<void(Result<Metadata>)> done) = 0;
  virtual void new_producer_id(std::function<void(Result<ProducerId>)> done) = 0;
  // Makes one attempt. kNone means that the marker is visible in the partition, or that the partition has
  // been deleted.
  virtual void send_marker(const TopicPartition& partition, const Marker& marker, Done done) = 0;

  virtual int32_t coordinator_epoch() const = 0;    // the leader epoch of the coordinator's partition
  virtual int16_t transaction_version() const = 0;  // the cluster's level
  virtual void note_timeout(std::string_view id, const Metadata& metadata) = 0;  // for the log
};

}  // namespace tributary::txn
