#include "tables/table_writers.h"

#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::milliseconds kTableChangeDelay{200};  // changes that follow each other share a round
constexpr std::chrono::milliseconds kStartingPause{2'000}, kLongTurn{5'000};
constexpr int kRoundsBeforeSearch = 10;
// A broker dies or another writer commits first: the next turn usually succeeds.
constexpr int kFailuresOfProblem = 2;
// Scattered updates rewrite most files of a table of the latest rows. It gets a quarter of a thread.
constexpr int64_t kRestOfLatest = 3;
constexpr size_t kLongestTableProblem = 1'500;

bool is_table_for(const table::Table& table, const table::Demand& demand) {
  return table.exists() && !table.metadata().is_stopped && table.metadata().topic_id == demand.topic_id &&
         table.metadata().kind == demand.kind.value_or(table.metadata().kind);
}

}  // namespace

reports::TableFacts facts_of(const std::string& topic, const table::Metadata& table) {
  const table::Amount& total = table.current().total;
  const char* state = table.is_stopped ? "stopped" : table.written_until == 0 ? "backfilling" : "following";
  return {topic,
          std::string(name_of(table.kind)),
          state,
          total.rows,
          total.files,
          total.bytes,
          table.unparsed,
          table.written_until,
          table.complete_until};
}

TableWriters::Task::Task(ArchiveService& service, const std::string& name,
                         const table::WriterOptions& options)
    : topic(name),
      since(service.node.clock.wall_ms()),
      writer({*service.store, service.node.cluster_id, name}, options, Random::from_system()),
      problem(service.problems, ArchiveTrouble::kTable) {}

TableWriters::TableWriters(ArchiveService& service, const config::Values& values,
                           table::OutsideCatalog* outside)
    : service_(service),
      survey_(service),
      finding_(service.pool, [this] { find_stored_tables(); }),
      rounds_(service.pool, [this] { begin_round(); }),
      writing_(
          service.pool, [this] { take_turn(); },
          static_cast<size_t>(values.get_int("tributary.table.threads"))) {
  const archive::HourlyTarget& hourly = service.hourly_writer->target();
  options_.catalog = node_.schemas.asking;
  options_.outside = outside;
  options_.schema_of = hourly.schema_of;
  options_.retention_ms = values.get_long("tributary.table.snapshot.retention.ms");
  options_.batch_limit = hourly.options.batch_limit;
  service.observe_tables = std::bind_front(&TableWriters::observe, this);
}

void TableWriters::observe(const control::Image& image, bool has_other_tables) {
  std::vector<NodeId> active;
  for (const auto& [id, broker] : image.brokers())
    if (broker->active()) active.push_back(id);
  const bool has_other_writers = std::exchange(active_brokers_, active) != active;
  if (has_other_writers && std::ranges::count(active, node_.node_id) > 0)
    finding_.run_after(kRoundsBeforeSearch * interval());
  if (has_other_tables) note_requests(image);
  if (has_other_writers || has_other_tables) rounds_.run_after(kTableChangeDelay);
}

// A broker that is catching up sees old requests, whose tables may have been dropped.
void TableWriters::note_requests(const control::Image& image) {
  const auto before = std::exchange(kinds_, node_.shards[0]->archive().tables().all());
  if (!service_.cluster.may_lead(node_.clock.monotonic_ns())) return;
  const Lock lock(mutex_);
  for (const auto& [name, kind] : kinds_) {
    const auto known = before.find(name);
    const control::TopicPtr topic = image.find_topic(name);
    if (topic && (known == before.end() || known->second != kind) &&
        writer_of_table(name, image) == node_.node_id)
      requests_.try_emplace(name, topic->id, kind);
  }
}

// The last uploads of a deleted topic may never come, and its successor waits meanwhile.
void TableWriters::put_request_first(const std::string& topic, table::Demand& demand) {
  const auto found = requests_.find(topic);
  if (found == requests_.end()) return;
  Request& request = found->second;
  if (demand.topic_id == request.topic_id) {
    demand.kind ? void(request.kind = *demand.kind) : void(requests_.erase(found));
    return;
  }
  const int64_t now_ns = node_.clock.monotonic_ns();
  request.deleted_ns = request.deleted_ns.value_or(now_ns);
  if (std::chrono::nanoseconds(now_ns - *request.deleted_ns) > 2 * kLongestTableInterval)
    return void(requests_.erase(found));
  demand = {request.topic_id, request.kind};
}

// Returns whether the table of a deleted topic has just begun.
bool TableWriters::end_request(const Task& task, const table::Demand& demand, const Status& status) {
  const auto found = requests_.find(task.topic);
  if (found == requests_.end() || found->second.topic_id != demand.topic_id) return false;
  if (!status && found->second.deleted_ns) found->second.deleted_ns = node_.clock.monotonic_ns();
  return is_table_for(task.writer.table(), demand) && requests_.extract(found).mapped().deleted_ns;
}

std::chrono::milliseconds TableWriters::interval() const {
  return std::min(service_.interval.load(), kLongestTableInterval);
}

// Another broker may have left the table of a deleted topic unfinished. Most clusters have no tables, and
// their credentials may not allow this listing.
void TableWriters::find_stored_tables() {
  const auto names = table::list_tables(*service_.store, node_.cluster_id);
  if (!names && names.error().code == Errc::kIo) finding_.run_after(kRoundsBeforeSearch * interval());
  for (const std::string& name : names.value_or(std::vector<std::string>())) wake(name);
}

void TableWriters::wake(const std::string& topic) {
  const Lock lock(mutex_);
  woken_.insert(topic);
  rounds_.run_after(kTableChangeDelay);
}

void TableWriters::begin_round() {
  Lock lock(mutex_);
  const std::set<std::string> woken = std::exchange(woken_, {});
  std::set<std::string> known = woken;
  for (const auto& [topic, task] : tasks_) known.insert(topic);
  const auto surveyed = requests_;
  for (const auto& [topic, request] : surveyed) known.insert(topic);
  lock.unlock();
  const int64_t began_ns = node_.clock.monotonic_ns();
  TableSurvey::Found found = survey_.take(known);
  const auto taken = std::chrono::milliseconds((node_.clock.monotonic_ns() - began_ns) / 1'000'000);
  lock.lock();
  for (const auto& [topic, request] : surveyed) {
    const auto own = found.demands.find(topic);
    own != found.demands.end() ? put_request_first(topic, own->second) : void(requests_.erase(topic));
  }
  assign(std::move(found.demands), woken);
  if (!tasks_.empty()) rounds_.run_after(interval() - std::min(taken, interval() / 2));
  if (!turns_.empty()) writing_.run_now();
}

void TableWriters::assign(std::map<std::string, table::Demand> demands, const std::set<std::string>& woken) {
  std::map<std::string, TaskPtr> assigned;
  for (auto& [topic, demand] : demands) {
    const auto known = tasks_.find(topic);
    const TaskPtr task =
        known != tasks_.end() ? known->second : std::make_shared<Task>(service_, topic, options_);
    if (task->is_at_rest && !task->has_turn && !demand.kind && !woken.contains(topic)) continue;
    task->demand = std::move(demand);
    if (task->facts.topic.empty()) task->facts.topic = topic;
    if (node_.clock.monotonic_ns() >= task->rests_until_ns && !std::exchange(task->has_turn, true))
      enqueue(task);
    assigned.emplace(topic, task);
  }
  tasks_ = std::move(assigned);
  std::erase_if(turns_, [&](const TaskPtr& task) { return !demands.contains(task->topic); });
}

void TableWriters::enqueue(const TaskPtr& task) {
  task->has_turn_since_ns = node_.clock.monotonic_ns();
  turns_.push_back(task);
}

void TableWriters::take_turn() {
  Lock lock(mutex_);
  if (turns_.empty()) return;
  const TaskPtr task = turns_.front();
  turns_.pop_front();
  if (!turns_.empty()) writing_.run_now();
  const table::Demand demand = task->demand;
  lock.unlock();

  const int64_t began_ns = node_.clock.monotonic_ns();
  const table::Writer::Outcome outcome = write(*task, demand);
  const int64_t ended_ns = node_.clock.monotonic_ns();
  reports::TableFacts facts = describe(*task, demand, outcome);

  lock.lock();
  task->facts = std::move(facts);
  if (end_request(*task, demand, outcome.status)) rounds_.run_after(kTableChangeDelay);
  task->is_at_rest = outcome.status && task->writer.is_at_rest();
  const auto current = tasks_.find(task->topic);
  task->has_turn = outcome.has_more && current != tasks_.end() && current->second == task;
  if (task->has_turn) {
    enqueue(task);
    return writing_.run_now();
  }
  if (outcome.status && demand.kind == table::Kind::kLatest)
    task->rests_until_ns = ended_ns + kRestOfLatest * (ended_ns - began_ns);
  // It waits for the topic's first upload or manifest, or for the store's check.
  if (demand.kind && task->facts.state == "starting" &&
      node_.clock.wall_ms() - task->since < kLongestTableInterval.count())
    rounds_.run_after(kStartingPause);
}

// The hold and a failed check of the store are problems of their own.
table::Writer::Outcome TableWriters::write(Task& task, const table::Demand& demand) {
  Status allowed = service_.hold_watch->allow_writes();
  if (allowed && demand.kind && !service_.store_watch->has_conditional_writes())
    allowed = fail(Errc::kBusy, "the object store has not passed the check of conditional writes");
  if (allowed && !service_.cluster.may_lead(node_.clock.monotonic_ns()))
    allowed = fail(Errc::kBusy, "this broker has lost contact with the controller");
  if (!allowed) {
    task.problem.clear();
    ++task.failures;
    return {allowed};
  }
  table::Writer::Outcome outcome = task.writer.take_turn(demand, node_.clock.wall_ms());
  task.failures = outcome.status ? 0 : task.failures + 1;
  if (task.failures >= kFailuresOfProblem) {
    task.problem.raise(fmt::format("cannot update the table {}, will keep retrying: {}", task.topic,
                                   outcome.status.error().message));
  } else {
    task.problem.clear();
  }
  return outcome;
}

reports::TableFacts TableWriters::describe(const Task& task, const table::Demand& demand,
                                           const table::Writer::Outcome& outcome) const {
  const table::Table& table = task.writer.table();
  const bool is_wanted_table = is_table_for(table, demand);
  reports::TableFacts facts{task.topic, "", ""};
  if (demand.kind && !is_wanted_table) {
    facts = {task.topic, std::string(name_of(*demand.kind)), "starting"};
  } else if (table.exists()) {
    facts = facts_of(task.topic, table.metadata());
    facts.written_until = task.writer.written_until();
    facts.complete_until = task.writer.complete_until();
    if (!table.metadata().is_stopped && facts.written_until > 0) facts.state = "following";
  }
  facts.broker = raw(node_.node_id);
  if (task.failures < kFailuresOfProblem) return facts;
  facts.problem = outcome.status.error().message.substr(0, kLongestTableProblem);
  if (is_wanted_table && !outcome.follows) facts.state = "stalled";
  return facts;
}

// A call to the store repeats its request for a minute before the turn fails.
std::vector<reports::TableFacts> TableWriters::facts() const {
  const std::string delay = service_.store->delay();
  const int64_t late_ns = node_.clock.monotonic_ns() - std::chrono::nanoseconds(kLongTurn).count();
  const Lock lock(mutex_);
  std::vector<reports::TableFacts> all;
  all.reserve(requests_.size() + tasks_.size());
  for (const auto& [topic, request] : requests_)
    all.push_back({topic, std::string(name_of(request.kind)), "starting"});
  for (const auto& [topic, task] : tasks_) {
    if (!task->facts.broker) continue;
    reports::TableFacts& facts = all.emplace_back(task->facts);
    if (delay.empty() || !task->has_turn || task->has_turn_since_ns > late_ns) continue;
    facts.problem = "the object store is unavailable: " + delay.substr(0, kLongestTableProblem);
    if (facts.state == "following" || facts.state == "backfilling") facts.state = "stalled";
  }
  return all;
}

// As long as it is not known how far a table is, it lacks what has come since this broker took it over.
void TableWriters::show(MetricSink& sink) const {
  const Lock lock(mutex_);
  for (const auto& [topic, task] : tasks_) {
    if (!task->demand.kind) continue;
    const reports::TableFacts& facts = task->facts;
    const TimestampMs written = facts.written_until > 0 ? facts.written_until : task->since;
    sink.gauge("tributary_table_lag_seconds",
               "Age of the oldest records that may be missing in the topic's Iceberg table.",
               {{"topic", topic}},
               static_cast<double>(std::max<TimestampMs>(node_.clock.wall_ms() - written, 0)) / 1000);
    if (!facts.rows) continue;
    const auto gauge = [&](std::string_view name, std::string_view help, int64_t value) {
      sink.gauge(name, help, {{"topic", topic}}, static_cast<double>(value));
    };
    gauge("tributary_table_rows", "Rows in the topic's Iceberg table.", *facts.rows);
    gauge("tributary_table_files", "Data files in the current snapshot of the topic's Iceberg table.",
          *facts.files);
    gauge("tributary_table_size_bytes",
          "Size of the data files in the current snapshot of the topic's Iceberg table.", *facts.bytes);
    gauge("tributary_table_unparsed_values",
          "Values that did not fit their schema when they were written to the topic's Iceberg table.",
          *facts.unparsed);
  }
}

}  // namespace tributary::broker
