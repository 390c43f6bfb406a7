// Measures the lag of the groups that this broker coordinates. Each round reads their offsets, asks all
// leaders at the same time, and publishes the result for /metrics and the console. Control thread, except
// the methods that are const.
#pragma once
#include "groups/lag_history.h"
#include "groups/lag_offsets.h"
#include "groups/lag_probe.h"
#include "groups/progress_watch.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class GroupLag {
 public:
  explicit GroupLag(GroupService& service);

  int64_t interval_ms() const { return interval_ms_; }  // 0: never
  void measure();                                       // does nothing while a round runs
  void stop() { probes_.clear(); }                      // after the control thread has ended
  // Somebody watches. Begins a round if the last one ended some seconds ago, and later if it took long.
  void refresh();
  void show(MetricSink& sink) const;
  std::vector<LagHistory::Point> history_of(std::string_view group, size_t most_points) const;
  int64_t deleted_of(std::string_view group) const;
  std::optional<reports::GroupProgress> progress_of(std::string_view group) const;
  reports::Activity<reports::TopicReader> readers_of(std::string_view topic) const;

 private:
  struct Row {
    std::string group, topic;
    link::LagSum sum = {};
  };
  struct Report {
    std::vector<Row> rows;
    size_t incomplete = 0;
    int64_t made_ns = 0;
    std::map<std::string, ProgressWatch, std::less<>> watches = {};
  };

  void take(LagOffsets offsets);
  void ask_leaders();
  Endpoint address_of(NodeId broker, const control::EndpointImage& advertised) const;
  void one_answered();
  void publish();
  std::shared_ptr<const Report> last_report() const;
  static std::vector<LagHistory::Lag> by_group(const std::vector<Row>& rows);

  GroupService& service_;
  Node& node_ = service_.node;
  const int64_t interval_ms_;
  std::map<std::pair<Uuid, int32_t>, link::PartitionLag> partitions_;
  std::map<NodeId, LagProbe> probes_;
  int64_t fresh_until_ns_ = 0;

  // Of the present round:
  size_t awaited_ = 0;  // the offsets, and then the leaders
  control::ImagePtr image_;
  LagOffsets offsets_;
  TimestampMs now_ = 0;
  int64_t began_ns_ = 0;

  mutable Mutex mutex_;
  std::shared_ptr<const Report> report_ GUARDED_BY(mutex_);
  LagHistory history_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
