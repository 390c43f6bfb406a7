// The way from a broker to the controller that its own node follows, for one request at a time. Requests and
// responses are late and get lost as the quorum's messages do. A request that was given up may still be
// served, also after later ones.
#pragma once
#include "controller_run.h"

namespace tributary::sim {

class ClusterLine {
 public:
  static constexpr int64_t kTimeoutMs = 120, kLongestStraggleMs = 700;

  // One in `straggling` requests is held up for far longer than its sender waits; 0: none.
  ClusterLine(ControllerRun& run, QuorumNode& from, uint64_t straggling)
      : run_(run), from_(from), straggling_(straggling) {}

  bool is_free() const { return !awaited_ && from_.raft().leader().leader != kNoNode; }
  void close() { awaited_.reset(); }  // the process has ended

  // `take` gets the response, or null if none comes in time.
  template <typename Response, typename Request>
  void call(const Request& request, const std::function<void(const Response*)>& take) {
    const uint64_t number = awaited_.emplace(++sent_);
    QuorumNode& to = run_.node_of(from_.raft().leader().leader);
    run_.after(kTimeoutMs, [this, number, take] { finish(number, [take] { take(nullptr); }); });
    const auto answer = [this, &to, number, take](const Response& response) {
      if (!run_.is_lost(to, from_)) finish(number, [take, response] { take(&response); });
    };
    deliver(to, [this, &to, answer, bytes = std::make_shared<const Bytes>(encoded(request))] {
      run_.serve<Request, Response>(to, bytes, answer);
    });
  }

 private:
  void deliver(QuorumNode& to, const SimWorld::Event& serve);
  void finish(uint64_t number, const SimWorld::Event& take);
  void when_awake(QuorumNode& node, const SimWorld::Event& event);

  ControllerRun& run_;
  QuorumNode& from_;
  const uint64_t straggling_;
  uint64_t sent_ = 0;  // the number of the last request
  std::optional<uint64_t> awaited_;
};

}  // namespace tributary::sim
