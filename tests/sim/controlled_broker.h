// What a ControllerRun needs of a broker, be it a model or one with real replicas.
#pragma once
#include "tributary/base/ids.h"

namespace tributary::sim {

class ControlledBroker {
 public:
  virtual ~ControlledBroker() = default;
  virtual void live() = 0;  // a millisecond
  virtual void play_faults() = 0;

  virtual NodeId id() const = 0;
  virtual int64_t epoch() const = 0;  // while it is up
  virtual bool is_up() const = 0;
  virtual bool is_paused() const = 0;
  virtual bool serves() const = 0;  // it is registered and not fenced, as far as it knows
  virtual bool has_applied(Offset offset) const = 0;
};

}  // namespace tributary::sim
