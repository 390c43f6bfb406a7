// Writes the dead letters of share groups (KIP-1191), to whichever broker leads their partition. Runs on the
// shard of the records' own partition.
#pragma once
#include "cluster/cluster_service.h"
#include "coordinators/batch_sender.h"
#include "schemas/schema_demands.h"
#include "schemas/schema_service.h"
#include "tributary/control/share_settings.h"
#include "tributary/share/window.h"

namespace tributary::broker {

class DeadLetters {
 public:
  DeadLetters(Shard& shard, ClusterService& cluster, SchemaService& schemas);

  // Makes one attempt for the first of these records, as many as fit a batch. `done` gets those whose letters
  // all in-sync replicas have. It gets all of them if the group no longer wants letters. It runs later.
  using Done = std::function<void(const Result<std::vector<share::Failed>>&)>;
  void write(const share::Key& key, const control::ShareSettings& settings, std::vector<share::Failed> failed,
             Done done);

  // For letters to a partition of this shard. See SchemaDemands.
  SchemaDemand* demand_of(const replica::Partition& partition);

  void on_image(const control::Image& image) { sender_.abandon_fenced(image); }
  void stop() { sender_.stop(); }

 private:
  class Attempt;
  void create(const std::string& topic);

  Shard& shard_;
  ClusterService& cluster_;
  SchemaService& schemas_;
  SchemaDemands demands_;
  BatchSender sender_;
};

}  // namespace tributary::broker
