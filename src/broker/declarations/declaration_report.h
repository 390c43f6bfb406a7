// Shows how the cluster differs from this broker's declarations: in the log, in `cluster health`, and in
// metrics. One thread at a time; show() on any.
#pragma once
#include <atomic>

#include "shard/health_problems.h"
#include "tributary/base/metrics.h"
#include "tributary/declared/plan.h"

namespace tributary::broker {

class DeclarationReport {
 public:
  using Refusals = std::map<std::string, std::string>;  // of the controller, by the title of a difference

  explicit DeclarationReport(HealthProblems& problems) : problems_(problems) {}

  // What is about to be created makes the node unhealthy. What cannot be created does so only in a new
  // cluster, until that has been complete once: it must not stop the roll that corrects the file.
  void set_cluster_is_new() { is_new_ = true; }
  void update(size_t declarations, const declared::Plan& plan, const Refusals& refusals);
  void show(MetricSink& sink) const;

 private:
  HealthProblems& problems_;
  bool is_new_ = false;
  std::atomic<size_t> declarations_{0}, missing_{0}, differing_{0};
};

}  // namespace tributary::broker
