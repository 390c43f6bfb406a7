// The topic and the view of the share coordinators.
#pragma once
#include "coordinators/coordinators.h"

namespace tributary::broker {

class ShareStateService {
 public:
  ShareStateService(Node& own_node, Coordinators& coordinators);

  Node& node;
  Coordinators::Kind& kind;
};

// Any thread.
void show_share_states(MetricSink& sink, const ShareStateService& service);

}  // namespace tributary::broker
