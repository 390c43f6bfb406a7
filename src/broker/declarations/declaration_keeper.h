// Creates what this broker's files declare and the cluster has never had, and reports other differences.
// It changes nothing that exists, so brokers with different files cannot undo each other's work. Passwords
// are slow to compute, so it is a job, which runs only if there is something to do.
#pragma once
#include "cluster/cluster_service.h"
#include "declarations/declaration_report.h"
#include "tributary/base/mutex.h"
#include "tributary/declared/image_facts.h"
#include "tributary/declared/requests.h"

namespace tributary::net {
class PeerChannel;
}

namespace tributary::broker {

class DeclarationKeeper {
 public:
  using DeclarationsPtr = std::shared_ptr<const config::Declarations>;

  explicit DeclarationKeeper(ClusterService& cluster) : cluster_(cluster), report_(cluster.node.problems) {}

  // Main thread, before links and clients can create topics or ask for the node's health.
  void start(DeclarationsPtr declarations, control::ImagePtr image);
  void reload(DeclarationsPtr declarations);  // main thread
  void stop();                                // main thread, after the control thread has ended
  void follow(control::ImagePtr image);       // control thread; also after a change of the settings
  void show(MetricSink& sink) const { report_.show(sink); }

 private:
  struct Inputs {
    DeclarationsPtr declarations;
    control::ImagePtr image;
    std::shared_ptr<const config::Values> values;
    bool operator==(const Inputs&) const = default;
  };

  void run();
  // Returns whether something is left to do.
  bool compare(const Inputs& inputs);
  void note_brokers(const control::Image& image);
  void publish(const Inputs& inputs, const declared::Plan& plan);
  void reserve(std::set<std::string, std::less<>> topics);
  void create(const declared::Plan& plan, const control::Image& image, int32_t default_replicas);
  // Returns whether the cluster has them.
  bool keep_marks(const control::Image& image);
  void back_off();
  Result<declared::Outcomes> send(declared::AnyCall& call);
  template <typename Call>
  void ask_controller(Call& call);
  void answer(Result<declared::Outcomes> outcomes);

  ClusterService& cluster_;
  Node& node_ = cluster_.node;
  DeclarationReport report_;
  std::shared_ptr<net::PeerChannel> channel_;  // control thread

  Mutex mutex_;
  ConditionVariable changed_;
  Inputs inputs_ GUARDED_BY(mutex_);
  std::optional<Result<declared::Outcomes>> answer_ GUARDED_BY(mutex_);
  bool is_active_ GUARDED_BY(mutex_) = false;  // there have been declarations
  int64_t rests_until_ms_ GUARDED_BY(mutex_) =
      INT64_MAX;  // also while the job runs, because it then plans its next run
  std::atomic<bool> stopping_{false};

  // Of the job.
  Inputs seen_;
  declared::PasswordChecks passwords_;
  declared::Marks marks_;
  DeclarationReport::Refusals refusals_;
  std::set<NodeId> running_;
  int64_t running_since_ms_ = 0, retry_at_ms_ = 0, retry_after_ms_ = 0;
  JobPool::Job job_{node_.jobs, [this] { run(); }};
};

}  // namespace tributary::broker
