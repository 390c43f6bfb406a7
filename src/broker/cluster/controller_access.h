// This node's own requests to the active controller.
// Control thread. Responses arrive there too, at once or later, and are valid during the call.
#pragma once
#include <functional>

#include "tributary/base/result.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::broker {

struct ProducerIdBlock {
  int64_t first = 0;
  int32_t size = 0;
};

class ControllerAccess {
 public:
  virtual ~ControllerAccess() = default;
  // Gets null if there was no response in a reasonable time.
  using TopicsMade = std::function<void(const wire::CreateTopicsResponse*)>;
  virtual void create_topics(wire::CreateTopicsRequest request, TopicsMade done) = 0;
  // The data behind the views of these two requests must live until `done` has run.
  using PartitionsMade = std::function<void(const wire::CreatePartitionsResponse*)>;
  virtual void create_partitions(wire::CreatePartitionsRequest request, PartitionsMade done) = 0;
  using ConfigsAltered = std::function<void(const wire::IncrementalAlterConfigsResponse*)>;
  // Leaves out settings that somebody else changes while the request waits: an operator's change must not be
  // undone by one that was planned before it.
  virtual void alter_configs(wire::IncrementalAlterConfigsRequest request, ConfigsAltered done) = 0;
  using IdsGiven = std::function<void(Result<ProducerIdBlock>)>;
  virtual void allocate_producer_ids(IdsGiven done) = 0;
};

}  // namespace tributary::broker
