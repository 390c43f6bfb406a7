// Gives the tables that this broker writes their turns, on the archive's pool. table/writer.h decides what a
// turn does. Any thread.
#pragma once
#include <deque>

#include "tables/table_survey.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

// Has neither a broker nor a problem.
reports::TableFacts facts_of(const std::string& topic, const table::Metadata& table);

class TableWriters {
 public:
  // `outside` may be null.
  TableWriters(ArchiveService& service, const config::Values& values, table::OutsideCatalog* outside);
  void stop() { survey_.stop(); }  // to be called while the shards and the control thread still run

  const table::WriterOptions& options() const { return options_; }
  // Has the table looked at soon if this broker writes it, even if no topic asks for it.
  void wake(const std::string& topic);
  std::vector<reports::TableFacts> facts() const;
  void show(MetricSink& sink) const;

 private:
  struct Task {
    Task(ArchiveService& service, const std::string& name, const table::WriterOptions& options);

    const std::string topic;
    const TimestampMs since;
    // These belong to the thread that has the turn.
    table::Writer writer;
    ArchiveProblem problem;
    int failures = 0;  // in a row
    // These are guarded by the mutex.
    table::Demand demand;
    reports::TableFacts facts;
    bool has_turn = false;  // or waits for one
    int64_t has_turn_since_ns = 0;
    bool is_at_rest = false;
    int64_t rests_until_ns = 0;
  };
  using TaskPtr = std::shared_ptr<Task>;

  // A topic has asked for a table, which has not begun yet. It gets one even if it is deleted meanwhile.
  struct Request {
    Uuid topic_id;
    table::Kind kind;
    std::optional<int64_t> deleted_ns = {};  // or when the last turn failed
  };

  void observe(const control::Image& image, bool has_other_tables);
  void note_requests(const control::Image& image);
  void put_request_first(const std::string& topic, table::Demand& demand) REQUIRES(mutex_);
  bool end_request(const Task& task, const table::Demand& demand, const Status& status) REQUIRES(mutex_);
  std::chrono::milliseconds interval() const;
  void find_stored_tables();
  void begin_round();
  void assign(std::map<std::string, table::Demand> demands, const std::set<std::string>& woken)
      REQUIRES(mutex_);
  void enqueue(const TaskPtr& task) REQUIRES(mutex_);
  void take_turn();
  table::Writer::Outcome write(Task& task, const table::Demand& demand);
  reports::TableFacts describe(const Task& task, const table::Demand& demand,
                               const table::Writer::Outcome& outcome) const;

  ArchiveService& service_;
  Node& node_ = service_.node;
  table::WriterOptions options_;
  TableSurvey survey_;
  // Only the first shard uses these.
  std::vector<NodeId> active_brokers_;
  std::map<std::string, table::Kind> kinds_;

  mutable Mutex mutex_;
  std::map<std::string, TaskPtr> tasks_ GUARDED_BY(mutex_);
  std::deque<TaskPtr> turns_ GUARDED_BY(mutex_);
  std::set<std::string> woken_ GUARDED_BY(mutex_);
  std::map<std::string, Request> requests_ GUARDED_BY(mutex_);
  JobPool::Job finding_, rounds_, writing_;
};

}  // namespace tributary::broker
