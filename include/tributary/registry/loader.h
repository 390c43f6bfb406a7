// Reads the topic _schemas and its copies into a store, as a client. Calls block. One thread at a time.
#pragma once
#include <map>

#include "tributary/client/cluster.h"
#include "tributary/schema/store.h"

namespace tributary::registry {

// Only its partition 0 counts.
struct SchemaTopic {
  std::string name;
  Uuid id;  // zero in old clusters
  int32_t leader = -1, leader_epoch = -1;
  bool operator==(const SchemaTopic&) const = default;
};

class Loader {
 public:
  struct Outcome {
    Status own;  // of _schemas
    Status all;
  };
  // Reads all that was committed before the call. If a topic has lost records or has been replaced, it
  // begins a new store.
  Outcome catch_up(client::Cluster& cluster, const std::vector<SchemaTopic>& topics);

  std::shared_ptr<const schema::Store> store() const { return store_; }
  Offset own_end() const;

  struct Skipped {
    uint64_t count = 0;
    std::string first;  // where it is, and what is wrong with it
  };
  const Skipped& skipped() const { return skipped_; }  // the records that are no registry's

 private:
  struct Position {
    Uuid topic_id;
    Offset next = 0;
    int32_t record_epoch = -1;  // of the last batch
    int32_t leader_epoch = -1;  // in which it last reached the end; -1: it never has
  };
  enum class History : uint8_t { kSame, kOther };

  Result<History> read(client::Cluster& cluster, const SchemaTopic& topic, Position& position);
  Result<History> fetch(client::Cluster& cluster, const SchemaTopic& topic, Position& position);
  Status apply(const SchemaTopic& topic, const wire::BatchView& batch, Offset from);
  void begin_anew();

  std::shared_ptr<schema::Store> store_ = std::make_shared<schema::Store>();
  std::map<std::string, Position, std::less<>> positions_;
  Skipped skipped_;
};

}  // namespace tributary::registry
