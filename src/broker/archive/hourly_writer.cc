#include "archive/hourly_writer.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/hour_marker.h"
#include "archive/hourly_settings.h"
#include "shard/ask_shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/name_patterns.h"
#include "tributary/base/text.h"

namespace tributary::broker {

namespace {

constexpr TimestampMs kLongestReviewMs = 60'000;

// What a shard knows of a partition.
struct HourlyStanding {
  bool is_deleted = false;
  bool has_other_leader = false;
  bool is_hourly = false;
  std::optional<archive::HourlyTopic> origin = {};  // of a restored topic
};

HourlyStanding standing_of(Shard& shard, const archive::PartitionAddress& address) {
  const auto topic = shard.image()->find_topic(address.topic_id);
  const replica::Partition* partition = shard.find_partition(address.topic_id, address.partition);
  const auto index = static_cast<size_t>(address.partition);
  // The partition and the image change one after the other.
  const bool leads =
      (partition != nullptr && partition->is_leader()) ||
      (topic && index < topic->partitions.size() && topic->partitions[index].leader == shard.node().node_id);
  HourlyStanding standing{!leads && !topic, !leads && topic, shard.archive().is_hourly(address.topic)};
  const link::MirrorTopic* source = shard.links().mirror_of(address.topic);
  if (source != nullptr)
    standing.origin = archive::HourlyTopic::parse(source->predecessor_of(address.topic_id));
  return standing;
}

}  // namespace

HourlyWriter::Term::Term(ArchiveService& service, const archive::HourlyTarget& target,
                         const ArchivePlace& led, const archive::PartitionAddress& stored_at)
    : place(led),
      address(stored_at),
      files(target, stored_at),
      problem(service.problems, ArchiveTrouble::kHourlyFiles),
      backlog(target),
      notes_version(static_cast<uint64_t>(service.node.clock.wall_ms())) {}

Status HourlyWriter::open(const config::Values& values) {
  TRIBUTARY_ASSIGN(archive::HourlyOptions options, read_hourly_options(values));
  if (values.get_bool("tributary.archive.hourly.registered.schemas")) options.catalog = node_.schemas.asking;
  archive::ObjectStore& store = *service_.store;
  archive::FileStore* files = &store;
  if (service_.hourly_store) files = &hdfs_.emplace(*service_.hourly_store);
  const std::string prefix = values.get_string("tributary.archive.hourly.prefix");
  archive::HourlyTarget& target = target_.emplace(archive::HourlyTarget{
      store, *files, prefix.empty() ? archive::default_hourly_prefix(node_.cluster_id) : prefix,
      values.get_list("tributary.archive.hourly.hdfs.urls"), options,
      2 * values.get_long("tributary.archive.interval.ms")});
  target.schema_of = [directory = values.get_string("tributary.archive.hourly.schema.dir"), options](
                         const std::string& topic) { return read_value_schema(directory, topic, options); };
  TRIBUTARY_ASSIGN(NamePatterns stable,
                   NamePatterns::compile(values.get_list("tributary.archive.hourly.stable.columns")));
  target.wants_stable_columns = [patterns = std::make_shared<NamePatterns>(std::move(stable))](
                                    const std::string& topic) { return patterns->match(topic); };
  target.on_files = [this](const archive::HourlyFiles& made) {
    files_.add(made.files.size());
    unparsed_.add(made.unparsed);
  };
  target.on_gap = [this](const auto& address, const auto& gap, std::string_view consequence) {
    service_.problems.note_gap(address, gap, consequence);
  };
  target.on_untyped = [](const archive::PartitionAddress& address, std::string_view why) {
    spdlog::warn("{}-{}: in the hourly files, {}", address.topic, address.partition,
                 printable(std::string(why)));
  };
  const int threads = values.get_int("tributary.archive.hourly.threads");
  most_retries_ = std::max(threads / 2, 1);
  turn_job_.emplace(service_.pool, [this] { take_turn(); }, static_cast<size_t>(threads));
  review_job_.emplace(service_.pool, [this] { review(); });
  return {};
}

void HourlyWriter::start() {
  begun_ = node_.clock.wall_ms();
  review_later();
}

void HourlyWriter::begin(const ArchivePlace& place, const archive::PartitionAddress& address,
                         Offset log_start, const archive::LogEnd& stored_end) {
  const Lock lock(mutex_);
  Term& term = term_of(place, address);
  term.backlog.begin(log_start, node_.clock.wall_ms(), stored_end);
  enqueue(term);
}

void HourlyWriter::note(const ArchivePlace& place, const archive::PartitionAddress& address,
                        const archive::SegmentObject& object, const archive::UploadProgress& progress) {
  const Lock lock(mutex_);
  Term& term = term_of(place, address);
  // An upload of an earlier term can end late, and may be of another log.
  if (term.place.term == place.term) {
    term.backlog.note(object, progress, node_.clock.wall_ms());
  } else {
    term.backlog.begin(object.first, node_.clock.wall_ms());
  }
  enqueue(term);
}

archive::HourlyProgress HourlyWriter::progress_of(const ArchiveLag& lag) const {
  const Lock lock(mutex_);
  const auto known = terms_.find({lag.topic_id, lag.partition});
  if (known == terms_.end()) return {lag.complete, lag.complete, INT64_MAX, static_cast<uint64_t>(begun())};
  const Term& term = *known->second;
  return {term.backlog.complete_until(lag.complete), lag.complete, term.backlog.oldest_waiting(),
          term.notes_version};
}

bool HourlyWriter::is_done(const Uuid& topic_id, int32_t partition) const {
  const Lock lock(mutex_);
  const auto known = terms_.find({topic_id, partition});
  return known == terms_.end() || known->second->backlog.is_done();
}

// Returns the newest term. Another leader may have gone on between two terms, so a new one starts afresh.
HourlyWriter::Term& HourlyWriter::term_of(const ArchivePlace& place,
                                          const archive::PartitionAddress& address) {
  TermPtr& term = terms_[{place.topic_id, place.partition}];
  if (term && term->place.term >= place.term) return *term;
  const bool was_behind = term && !term->backlog.is_done();
  if (term) dequeue(*term);
  term = std::make_shared<Term>(service_, *target_, place, address);
  if (was_behind) term->backlog.begin(0, node_.clock.wall_ms());
  return *term;
}

bool HourlyWriter::is_current(const Term& term) const {
  const auto known = terms_.find(term.key());
  return known != terms_.end() && known->second.get() == &term;
}

void HourlyWriter::enqueue(Term& term) {
  dequeue(term);
  term.queued_for = term.backlog.due();
  if (term.queued_for != archive::kNeverDue)
    (term.backlog.has_failed() ? retries_ : turns_).emplace(term.queued_for, term.key());
  schedule();
}

void HourlyWriter::dequeue(Term& term) {
  const std::pair entry{std::exchange(term.queued_for, archive::kNeverDue), term.key()};
  turns_.erase(entry);
  retries_.erase(entry);
}

void HourlyWriter::forget(Term& term) {
  if (!is_current(term)) return;
  dequeue(term);
  terms_.erase(term.key());
}

// Returns the queue with the next turn, or null.
HourlyWriter::Queue* HourlyWriter::first_queue() {
  if (retries_.empty() || running_retries_ == most_retries_) return turns_.empty() ? nullptr : &turns_;
  return turns_.empty() || *retries_.begin() < *turns_.begin() ? &retries_ : &turns_;
}

void HourlyWriter::schedule() {
  if (const Queue* queue = first_queue())
    turn_job_->run_after(std::chrono::milliseconds(queue->begin()->first - node_.clock.wall_ms()));
}

void HourlyWriter::take_turn() {
  Lock lock(mutex_);
  const Queue* queue = first_queue();
  if (queue == nullptr || queue->begin()->first > node_.clock.wall_ms()) return schedule();
  const TermPtr term = terms_.at(queue->begin()->second);
  const int retries = queue == &retries_ ? 1 : 0;
  running_retries_ += retries;
  archive::HourlyTurn turn = term->backlog.start_turn();
  enqueue(*term);
  lock.unlock();

  const HourlyStanding standing = ask_shard(*node_.shards[term->place.shard],
                                            [&](Shard& shard) { return standing_of(shard, term->address); });
  turn.origin = standing.origin;
  archive::HourlyOutcome outcome;
  if (!standing.has_other_leader) outcome = term->files.advance(turn, node_.clock.wall_ms());
  if (outcome.status) {
    term->problem.clear();
  } else {
    failures_.add();
    term->problem.raise(fmt::format("cannot write the hourly files of {}-{}, will keep retrying: {}",
                                    term->address.topic, term->address.partition,
                                    outcome.status.error().message));
  }

  lock.lock();
  TRIBUTARY_ASSERT(running_retries_ >= retries);
  running_retries_ -= retries;
  if (standing.has_other_leader) forget(*term);
  if (!is_current(*term)) return schedule();
  term->backlog.end_turn(outcome, node_.clock.wall_ms());
  if (outcome.has_noted_hours) ++term->notes_version;
  enqueue(*term);
  const bool is_done = term->backlog.is_done();
  lock.unlock();
  if (is_done) service_.state->note_change();
}

void HourlyWriter::review_later() {
  review_job_->run_after(std::chrono::milliseconds(std::min(target_->grace_ms / 2, kLongestReviewMs)));
}

// Forgets the partitions that are no longer led here, and hands deleted topics over. If a topic is no longer
// chosen for hourly files, what was waiting is still written, but a failure is not repeated.
void HourlyWriter::review() {
  review_later();
  std::map<size_t, std::vector<TermPtr>> by_shard;
  Lock lock(mutex_);
  for (const auto& [key, term] : terms_) by_shard[term->place.shard].push_back(term);
  lock.unlock();
  for (const auto& on_shard : by_shard) {
    const std::vector<TermPtr>& terms = on_shard.second;
    const auto standings = ask_shard(*node_.shards[on_shard.first], [&](Shard& shard) {
      std::vector<HourlyStanding> found;
      found.reserve(terms.size());
      for (const TermPtr& term : terms) found.push_back(standing_of(shard, term->address));
      return found;
    });
    for (size_t i = 0; i < terms.size(); ++i) {
      Term& term = *terms[i];
      if (standings[i].is_deleted) service_.hour_marker->note_deleted(archive::HourlyTopic::of(term.address));
      const Lock guard(mutex_);
      const bool is_given_up =
          !standings[i].is_hourly && (term.backlog.is_done() || term.backlog.has_failed());
      if (standings[i].is_deleted || standings[i].has_other_leader || is_given_up) forget(term);
    }
  }
  lock.lock();
  schedule();  // the wall clock may have been set
}

}  // namespace tributary::broker
