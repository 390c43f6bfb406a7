// What a group coordinator needs from its surroundings. See coordinator/environment.h.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/coordinator/environment.h"
#include "tributary/group/record.h"
#include "tributary/group/stored_group.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/error_code.h"

namespace tributary::group {

using coordinator::Timer;

struct Transaction {
  ProducerId producer_id;
  int16_t producer_epoch;
};

class Environment : public coordinator::Environment {
 public:
  // These two follow the rules of append().
  virtual void append_in(const Transaction& transaction, std::vector<Record> records, AppendDone done) = 0;
  virtual void append_marker(const wire::EndTxnMarker& marker, AppendDone done) = 0;

  // Loads a group from the view, including every record whose `done` has been called. The result is an empty
  // StoredGroup if the group does not exist.
  using LoadDone = std::function<void(Result<StoredGroup>)>;
  virtual void load(const std::string& group, LoadDone done) = 0;

  // Returns the topic's current number of partitions, or 0 if it does not exist. Commits to unknown topics
  // are refused.
  virtual int32_t partition_count(std::string_view topic) const = 0;
  virtual Uuid topic_id(std::string_view topic) const = 0;
  // Returns the random part of a member id.
  virtual Uuid random_id() = 0;
};

}  // namespace tributary::group
