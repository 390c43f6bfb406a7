#include "archive/archiver.h"

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/hold_watch.h"
#include "archive/hour_marker.h"
#include "archive/hourly_writer.h"
#include "archive/store_watch.h"
#include "shard/ask_shard.h"
#include "tributary/base/backoff.h"
#include "tributary/base/random.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::milliseconds kFirstUploadPause{250}, kLongestUploadPause{10'000}, kThrottled{1'000};

// Calls `use` on the partition's shard and waits for it, unless the term has ended.
void with_partition(ArchiveService& service, const ArchivePlace& place,
                    const std::function<void(LedPartition&)>& use) {
  ask_shard(*service.node.shards[place.shard], [&](Shard& shard) {
    LedPartition* led = shard.archive().find(place);
    if (led != nullptr) use(*led);
    return led != nullptr;
  });
}

// After an unclean election the store may have records that the log lacks, and only a listing shows them.
bool is_cleanly_elected(const control::Image& image, const ArchivePlace& place) {
  const auto topic = image.find_topic(place.topic_id);
  const auto index = static_cast<size_t>(place.partition);
  return topic && index < topic->partitions.size() && !topic->partitions[index].recovering;
}

}  // namespace

// A task, and what else the uploader needs to know of the partition.
struct Archiver::Assignment {
  archive::PartitionUpload::Task task;
  ArchivePlace place;
  archive::PartitionAddress address;
  bool is_hourly = false;
  archive::TopicManifest manifest;
  control::ImagePtr image;
  std::vector<NodeId> replicas;
};

Archiver::Archiver(ArchiveService& service, const config::Values& values)
    : service_(service),
      store_(*service.store),
      threads_(static_cast<size_t>(values.get_int("remote.log.manager.copier.thread.pool.size"))),
      serving_(
          service.pool, [this] { serve_next(); }, threads_),
      retrying_(service.pool, [this] { retry(threads_); }) {}

void Archiver::submit(const ArchivePlace& place) {
  const Lock lock(mutex_);
  ready_.push_back({place});
  serving_.run_now();
}

void Archiver::note_stall(const storage::TopicPartition& name, bool is_stalled) {
  constexpr const char* kBacklog = "archive_backlog";
  const Lock lock(mutex_);
  is_stalled ? void(stalled_.insert(name)) : void(stalled_.extract(name));
  if (stalled_.empty()) return node_.problems.clear(kBacklog);
  node_.problems.raise(
      {kBacklog, "",
       fmt::format(
           "the uploads of {}-{}{} have stalled. Retention keeps the records that wait for the archive, "
           "so the disks fill; 'tributary archive status' shows the cause",
           stalled_.begin()->topic, stalled_.begin()->partition,
           stalled_.size() > 1 ? fmt::format(" and {} more partitions", stalled_.size() - 1) : ""),
       HealthProblem::Severity::kWarning});
}

void Archiver::serve_next() {
  if (is_throttled()) return serving_.run_after(kThrottled);
  Lock lock(mutex_);
  if (ready_.empty()) return;
  const Submitted next = ready_.front();
  ready_.pop_front();
  if (!ready_.empty()) serving_.run_now();
  lock.unlock();
  const Result<bool> has_asked_store = carry_out(next.place);
  if (!has_asked_store) return note_failure(next.place, has_asked_store.error());
  if (next.has_failed) *has_asked_store ? note_recovery() : retry(1);
}

Result<bool> Archiver::carry_out(const ArchivePlace& place) {
  TRIBUTARY_ASSIGN(Assignment assignment, assignment_for(place));
  if (std::holds_alternative<std::monostate>(assignment.task)) return false;
  if (!assignment.manifest.is_tiered_restore() || service_.hold_watch->is_replaced())
    TRIBUTARY_TRY(service_.hold_watch->allow_writes());
  const auto* first = std::get_if<archive::TakeOverTask>(&assignment.task);
  const bool takes_over = first != nullptr;
  if (takes_over) {
    TRIBUTARY_TRY(take_over(assignment, *first));
    TRIBUTARY_ASSIGN(assignment, assignment_for(place));
  }
  auto* task = std::get_if<archive::UploadTask>(&assignment.task);
  if (task != nullptr) TRIBUTARY_TRY(upload(assignment, *task));
  return takes_over || task != nullptr;
}

Result<Archiver::Assignment> Archiver::assignment_for(const ArchivePlace& place) const {
  return ask_shard(*node_.shards[place.shard], [&](Shard& shard) -> Result<Assignment> {
    LedPartition* led = shard.archive().find(place);
    if (led == nullptr) return Assignment{};
    TRIBUTARY_ASSIGN(auto task, led->upload().next_task());
    if (std::holds_alternative<std::monostate>(task)) {
      led->upload_problem.clear();
      return Assignment{};
    }
    return Assignment{std::move(task),
                      place,
                      led->address(),
                      led->upload().options().is_hourly,
                      shard.archive().manifest_of(led->partition()),
                      shard.image(),
                      led->partition().state().replicas};
  });
}

Status Archiver::take_over(const Assignment& assignment, const archive::TakeOverTask& task) {
  const ArchivePlace& place = assignment.place;
  std::optional<archive::Progress::Partition> recorded;
  if (is_cleanly_elected(*assignment.image, place) && !task.marks.was_untiered) {
    const archive::Progress::Partition needed{task.log_end, {}, assignment.is_hourly, task.marks.is_tiered};
    TRIBUTARY_ASSIGN(recorded, service_.state->find_archived(place, assignment.replicas, needed));
  }
  archive::SegmentListing stored;
  if (!recorded) {
    const auto find_log_end = [&] {
      Offset end = INT64_MAX;
      with_partition(service_, place, [&](LedPartition& led) { end = led.partition().log().end_offset(); });
      return end;
    };
    TRIBUTARY_ASSIGN(stored, archive::take_over(store_, assignment.address, task, find_log_end));
    if (assignment.is_hourly)
      service_.hourly_writer->begin(place, assignment.address, task.marks.first_expected,
                                    archive::end_of(stored, task));
  }
  with_partition(service_, place, [&](LedPartition& led) {
    recorded ? led.upload().on_recorded(*recorded) : led.upload().on_listed(stored);
    led.find_age();
  });
  if (assignment.is_hourly && place.partition == 0) service_.hour_marker->wake();
  // Retention may have deleted records before their upload, under a leader that could not mark that.
  const Offset start = task.marks.first_expected;
  const bool is_unconnected =
      !recorded && start > 0 && (stored.objects.empty() || stored.objects.front().first > start);
  if (stored.had_gap || is_unconnected) service_.problems.suspect_gap(assignment.address);
  return {};
}

Result<archive::UploadRecords> Archiver::read(const Assignment& assignment, archive::UploadTask& task) const {
  auto records = archive::read_records(task, [&](const storage::ReadRequest& request) {
    std::optional<storage::ReadPlan> plan;
    with_partition(service_, assignment.place, [&](LedPartition& led) {
      auto planned = led.partition().log().plan_read(request, led.partition().high_watermark());
      if (planned) plan = std::move(*planned);
    });
    return plan;
  });
  if (records) return records;
  return fail(records.error().code, fmt::format("cannot read its log from offset {}: {}", task.offsets.from,
                                                records.error().message));
}

void Archiver::fit_to_line(archive::UploadTask& task) {
  const Lock lock(mutex_);
  task.most_bytes = std::min(task.most_bytes, pace_.object_bytes());
  if (task.first_read) task.first_read->lower_max_bytes(task.most_bytes);
}

// Uploads begin in the order of their arrival. A small one never waits.
Result<std::optional<archive::SegmentObject>> Archiver::send(const Assignment& assignment,
                                                             const archive::UploadTask& task,
                                                             const archive::UploadRecords& records) {
  const size_t bytes = records.batches.size();
  Lock lock(mutex_);
  if (!archive::UploadPace::is_small(bytes)) {
    for (const uint64_t ticket = arrived_++; ticket != admitted_ || !pace_.has_room_for(bytes);)
      line_changed_.wait(lock);
    ++admitted_;
    line_changed_.notify_all();
  }
  const size_t load = pace_.begin(bytes);
  lock.unlock();
  const int64_t began_ns = node_.clock.monotonic_ns();
  auto object = archive::upload(store_, assignment.address, task, records, Random::from_system().next(),
                                node_.clock.wall_ms());
  lock.lock();
  object ? pace_.end(bytes, load, (node_.clock.monotonic_ns() - began_ns) / 1'000'000) : pace_.fail(bytes);
  line_changed_.notify_all();
  return object;
}

Status Archiver::upload(const Assignment& assignment, archive::UploadTask& task) {
  const ArchivePlace& place = assignment.place;
  fit_to_line(task);
  TRIBUTARY_ASSIGN(const archive::UploadRecords records, read(assignment, task));
  TRIBUTARY_TRY(service_.state->keep_manifests(assignment.image, assignment.address, assignment.manifest));
  TRIBUTARY_ASSIGN(const auto object, send(assignment, task, records));
  if (object) {
    if (assignment.is_hourly)
      service_.hourly_writer->note(place, assignment.address, *object,
                                   {task.complete, task.complete_with(object->next)});
    stored_objects_.add();
    stored_bytes_.add(records.size());
    (void)throttle_.delay_ns(records.size(), node_.clock.monotonic_ns());
  }
  with_partition(service_, place, [&](LedPartition& led) {
    led.upload_problem.clear();
    led.upload().on_uploaded(records.next, records.batches.size());
  });
  return {};
}

// Retention or compaction may remove a segment while it is read. That is no failure; the next task goes on.
void Archiver::note_failure(const ArchivePlace& place, const Error& error) {
  if (error.code != Errc::kOutOfRange && !service_.problems.has(ArchiveTrouble::kHold)) {
    with_partition(service_, place, [&](LedPartition& led) {
      const auto& name = led.partition().name();
      led.upload_problem.raise(fmt::format("cannot archive {}-{}, will keep retrying: {}", name.topic,
                                           name.partition, error.message));
    });
    failures_.add();
  }
  const Lock lock(mutex_);
  failed_.push_back(place);
  retrying_.run_after(std::min(doubled(kFirstUploadPause, failed_rounds_, 10), kLongestUploadPause));
}

// The store works again, so the others need not wait for the end of their pauses.
void Archiver::note_recovery() {
  retry(SIZE_MAX);
  service_.store_watch->check_if_failed();
  service_.state->retry_if_failed();
  const Lock lock(mutex_);
  failed_rounds_ = 0;
}

// While the store fails, only a few partitions try after each pause.
void Archiver::retry(size_t most) {
  const Lock lock(mutex_);
  if (failed_.empty()) return;
  failed_rounds_ = std::min(failed_rounds_ + 1, 100);
  for (; most > 0 && !failed_.empty(); --most) {
    ready_.push_back({failed_.front(), true});
    failed_.pop_front();
  }
  serving_.run_now();
}

}  // namespace tributary::broker
