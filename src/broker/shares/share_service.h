// What the shards share for the members of share groups: their sessions. Any thread.
#pragma once
#include "shard/node.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/share/sessions.h"

namespace tributary::broker {

class ShareService {
 public:
  explicit ShareService(Node& node);

  // See share::Sessions.
  tl::expected<share::Sessions::Stepped, share::Refusal> step(const share::Sessions::Step& step);
  std::vector<share::SessionState> close_all_of(share::Sessions::Connection connection);
  void show(MetricSink& sink) const;

 private:
  Node& node_;
  mutable Mutex mutex_;
  share::Sessions sessions_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
