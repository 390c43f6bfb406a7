#include "archive/hourly_writer.h"

#include <sys/resource.h>

#include <algorithm>

#include "archive/archive_state.h"
#include "shard/ask_shard.h"
#include "tributary/config/load.h"

namespace tributary::broker {

namespace {

constexpr TimestampMs kHourlyRetryMs = 60'000;
constexpr TimestampMs kLongestPauseMs = 3'600'000;
constexpr size_t kMostWaiting = 1000;  // without the first ones, it is only seen later how far the files are
constexpr int kHourlyNiceness = 10;
constexpr size_t kHourlyMemory = 128 << 20;  // of the files that are made at a time

struct CodecName {
  std::string_view name;
  formats::AvroCodec codec;
};
constexpr CodecName kHourlyCodecs[] = {{"uncompressed", formats::AvroCodec::kNull},
                                       {"deflate", formats::AvroCodec::kDeflate},
                                       {"snappy", formats::AvroCodec::kSnappy},
                                       {"zstandard", formats::AvroCodec::kZstandard}};

}  // namespace

Status HourlyWriter::open(const config::Values& values) {
  const auto setting = [&](const char* name) {
    return values.get_string(fmt::format("tributary.archive.hourly.{}", name));
  };
  options_.format =
      setting("format") == "parquet" ? formats::FileFormat::kParquet : formats::FileFormat::kAvro;
  options_.layout =
      setting("layout") == "hive" ? archive::HourlyLayout::kHive : archive::HourlyLayout::kCamus;
  options_.codec = std::ranges::find(kHourlyCodecs, setting("codec"), &CodecName::name)->codec;
  options_.memory_limit = kHourlyMemory;
  options_.batch_limit = static_cast<size_t>(values.get_long("max.decompressed.batch.bytes"));
  schemas_ = setting("schema.dir");
  folder_ = setting("prefix");
  if (folder_.empty()) folder_ = fmt::format("hourly/{}/", context_.cluster_id);
  grace_ms_ = 2 * values.get_long("tributary.archive.interval.ms");
  const std::string zone = setting("time.zone");
  if (zone == "UTC") return {};
  const auto file = config::real_surroundings().read_file("/usr/share/zoneinfo/" + zone);
  if (!file)
    return fail(Errc::kInvalidArgument,
                fmt::format("tributary.archive.hourly.time.zone: {}; is the package tzdata installed?",
                            file.error().message));
  TRIBUTARY_ASSIGN(options_.zone, archive::TimeZone::parse(as_bytes(*file)));
  return {};
}

void HourlyWriter::start(int threads) {
  begun_ = context_.clock.wall_ms();
  for (int i = 0; i < threads; ++i) threads_.emplace_back([this](const std::stop_token& stop) { run(stop); });
}

void HourlyWriter::stop() {
  for (auto& thread : threads_) thread.request_stop();
  threads_.clear();
}

archive::FileStore& HourlyWriter::destination() const {
  return context_.hourly_store ? *context_.hourly_store : *context_.archive_store;
}

// With the mutex held.
HourlyWriter::Work& HourlyWriter::find_or_add(const ArchivePlace& place,
                                              const archive::PartitionAddress& address) {
  Work& work = partitions_[{place.topic_id, place.partition}];
  // Another leader may have gone on meanwhile, from an earlier offset.
  if (work.place.term != place.term) {
    work.position = {};
    work.waiting.clear();
    work.waiting_bytes = 0;
  }
  work.place = place;
  work.address = address;
  return work;
}

void HourlyWriter::begin(const ArchivePlace& place, const archive::PartitionAddress& address,
                         Offset log_start) {
  const std::lock_guard lock(mutex_);
  Work& work = find_or_add(place, address);
  work.first_new = std::min(work.first_new, log_start);
  work.is_done = false;
  schedule({place.topic_id, place.partition}, work, context_.clock.wall_ms());
}

void HourlyWriter::note(const ArchivePlace& place, const archive::PartitionAddress& address,
                        const archive::SegmentObject& object, const Progress& progress) {
  const std::lock_guard lock(mutex_);
  const bool is_new = !partitions_.contains({place.topic_id, place.partition});
  Work& work = find_or_add(place, address);
  if (is_new || work.is_done) work.complete = progress.before;
  work.is_done = false;
  if (work.waiting.size() == kMostWaiting) {
    work.waiting_bytes -= work.waiting.front().bytes;
    work.waiting.pop_front();
  }
  work.waiting.push_back({object.next, object.epoch, object.size, progress.with_object});
  work.first_new = std::min(work.first_new, object.first);
  work.waiting_bytes += object.size;
  // Clocks of producers can be ahead.
  const TimestampMs latest = std::min(object.latest, context_.clock.wall_ms());
  work.over = std::min(work.over, archive::end_of_hour(latest) + grace_ms_);
  const bool is_enough = work.waiting_bytes >= archive::kHourlyGroupBytes;
  schedule({place.topic_id, place.partition}, work, is_enough ? 0 : work.over);
}

TimestampMs HourlyWriter::complete_until(const ArchiveLag& lag) const {
  const std::lock_guard lock(mutex_);
  const auto known = partitions_.find({lag.topic_id, lag.partition});
  const bool is_done = known == partitions_.end() || known->second.is_done;
  return is_done ? lag.complete : known->second.complete;
}

bool HourlyWriter::is_done(const Uuid& topic_id, int32_t partition) const {
  const std::lock_guard lock(mutex_);
  const auto known = partitions_.find({topic_id, partition});
  return known == partitions_.end() || known->second.is_done;
}

// With the mutex held. An earlier time stays.
void HourlyWriter::schedule(const Key& key, Work& work, TimestampMs due) {
  due = std::max(due, work.retry);
  if (due >= work.due) return;
  unschedule(key, work);
  work.due = due;
  if (work.is_busy) return;
  order_.emplace(due, key);
  changed_.notify_all();
}

// With the mutex held.
void HourlyWriter::unschedule(const Key& key, Work& work) {
  order_.erase({work.due, key});
  work.due = kNever;
}

std::optional<HourlyWriter::Key> HourlyWriter::next_due(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    const TimestampMs now = context_.clock.wall_ms();
    const TimestampMs first = order_.empty() ? kNever : order_.begin()->first;
    if (first <= now) {
      const Key key = order_.begin()->second;
      Work& work = partitions_.at(key);
      unschedule(key, work);
      work.is_busy = true;
      return key;
    }
    // Records may carry times that are far away.
    const TimestampMs pause = std::min(first - now, kLongestPauseMs);
    changed_.wait_for(lock, stop, std::chrono::milliseconds(pause),
                      [&] { return !order_.empty() && order_.begin()->first < first; });
  }
  return std::nullopt;
}

void HourlyWriter::run(const std::stop_token& stop) {
  ::setpriority(PRIO_PROCESS, 0, kHourlyNiceness);
  while (const auto key = next_due(stop)) {
    Work work = take(*key);
    const Owner owner = owner_of(work.place);
    if (owner == Owner::kNobody) work.over = 0;  // no more records come
    Position position = work.position;
    const auto rest = owner == Owner::kOther ? Result<TimestampMs>(kNever) : advance(work, position);
    if (stop.stop_requested()) return;
    const std::lock_guard lock(mutex_);
    Work& known = partitions_.at(*key);
    known.is_busy = false;
    const TimestampMs due = std::exchange(known.due, kNever);
    // It may have begun to lead again meanwhile.
    const bool is_same = known.place.term == work.place.term;
    if (is_same && rest && owner != Owner::kLeader) {
      partitions_.erase(*key);
      continue;
    }
    if (is_same) take_progress(*key, work, position, rest);
    schedule(*key, known, due);
  }
}

HourlyWriter::Work HourlyWriter::take(const Key& key) {
  const std::lock_guard lock(mutex_);
  Work& work = partitions_.at(key);
  Work taken = work;
  // But for what is stored from now on.
  work.over = kNever;
  work.first_new = INT64_MAX;
  return taken;
}

// With the mutex held.
void HourlyWriter::take_progress(const Key& key, const Work& work, const Position& position,
                                 const Result<TimestampMs>& rest) {
  Work& known = partitions_.at(key);
  known.position = position;
  const auto has_files = [&](const Stored& stored) {
    return position && stored.until <= position->next && stored.epoch <= position->epoch;
  };
  for (auto& waiting = known.waiting; !waiting.empty() && has_files(waiting.front());) {
    known.complete = std::max(known.complete, waiting.front().complete);
    known.waiting_bytes -= waiting.front().bytes;
    waiting.pop_front();
  }
  known.retry = rest ? 0 : context_.clock.wall_ms() + kHourlyRetryMs;
  if (rest) {
    fault_.clear();
    known.is_done = *rest == kNever && known.waiting.empty();
    if (known.is_done) context_.archive_state->note_change();
    known.over = std::min(known.over, *rest);
    schedule(key, known, *rest);
    return;
  }
  failures_.add();
  known.over = std::min(known.over, work.over);
  known.first_new = std::min(known.first_new, work.first_new);
  schedule(key, known, known.retry);
  if (std::exchange(fault_, rest.error().message) != rest.error().message)
    spdlog::error("cannot write the hourly files of {}, trying again until it works: {}", work.address.topic,
                  fault_);
}

HourlyWriter::Owner HourlyWriter::owner_of(const ArchivePlace& place) const {
  return ask_shard(*context_.shards[place.shard], [&](Shard& shard) {
    const replica::Partition* partition = shard.find_partition(place.topic_id, place.partition);
    if (partition != nullptr && partition->is_leader()) return Owner::kLeader;
    return shard.image()->find_topic(place.topic_id) ? Owner::kOther : Owner::kNobody;
  });
}

Result<TimestampMs> HourlyWriter::advance(const Work& work, Position& position) {
  archive::ObjectStore& store = *context_.archive_store;
  if (!position) {
    TRIBUTARY_ASSIGN(position, find_position(work));
  }
  TRIBUTARY_ASSIGN(const auto timeline,
                   archive::list_waiting(store, work.address, work.first_new, *position));
  while (const auto group = archive::next_group(timeline, *position)) {
    position->list_from = group->list_from;
    const TimestampMs over = std::min(work.over, group->hour_end + grace_ms_);
    if (!group->is_full && context_.clock.wall_ms() < over) return over;
    TRIBUTARY_ASSIGN(const auto decision, archive::decide(store, work.address, *group));
    const bool is_ours =
        decision.from == group->from && decision.until == group->until && decision.epoch == group->epoch;
    if (!is_ours) {
      TRIBUTARY_TRY(write_decided(work, decision));
      position = decision.end();
      return advance(work, position);  // another leader's log may be another one
    }
    TRIBUTARY_TRY(write(work, timeline, decision));
    position = decision.end();
  }
  return kNever;
}

// The last files may not all have been written.
Result<archive::HourlyPosition> HourlyWriter::find_position(const Work& work) {
  TRIBUTARY_ASSIGN(const auto last, archive::last_decision(*context_.archive_store, work.address));
  if (last && !last->is_done) TRIBUTARY_TRY(write_decided(work, *last));
  return last ? last->end() : archive::HourlyPosition{};
}

Status HourlyWriter::write_decided(const Work& work, const archive::HourlyDecision& decision) {
  TRIBUTARY_ASSIGN(const auto stored,
                   archive::list_segments(*context_.archive_store, work.address, decision.list_from));
  Offset end = 0;  // also of later leaders
  for (const auto& object : stored.objects) end = std::max(end, object.next);
  // What is marked as done is never looked at again.
  if (decision.until > end)
    return fail(Errc::kIo, fmt::format("offsets {} to {} are not in the archive", end, decision.until - 1));
  return write(work, archive::Timeline::of(stored, decision.epoch), decision);
}

Status HourlyWriter::write(const Work& work, const archive::Timeline& timeline,
                           const archive::HourlyDecision& decision) {
  archive::ObjectStore& store = *context_.archive_store;
  TRIBUTARY_ASSIGN(const auto all, archive::read_group(store, work.address, timeline, decision));
  TRIBUTARY_ASSIGN(const archive::HourlyOptions options, options_for(work.address.topic));
  archive::LogPiece piece{work.address.topic, work.address.partition, decision.from,    all.batches,
                          all.aborted,        work.address.topic_id,  decision.repeated};
  while (!piece.batches.empty()) {
    TRIBUTARY_ASSIGN(const archive::HourlyFiles made, archive::make_hourly_files(piece, options));
    for (const auto& file : made.files) {
      TRIBUTARY_TRY(destination().put(folder_ + file.name, file.content));
      files_.add();
    }
    unparsed_.add(made.unparsed);
    piece.first = made.next;
    while (!piece.batches.empty()) {
      const auto batch = wire::BatchView::parse(piece.batches);
      if (!batch || batch->last_offset() >= made.next) break;
      piece.batches = piece.batches.subspan(batch->size());
    }
  }
  return archive::set_done(store, work.address, decision);
}

Status HourlyWriter::mark_hours(const std::string& topic, TimestampMs after, TimestampMs until) const {
  for (const archive::Hour hour : archive::ended_hours(after, until, options_.zone)) {
    TRIBUTARY_TRY(destination().put(
        fmt::format("{}{}/_SUCCESS", folder_, archive::hour_folder(topic, hour, options_.layout)), {}));
  }
  return {};
}

// A topic with a file TOPIC.avsc has typed values.
Result<archive::HourlyOptions> HourlyWriter::options_for(const std::string& topic) const {
  archive::HourlyOptions options = options_;
  const std::string path = fmt::format("{}/{}.avsc", schemas_, topic);
  if (schemas_.empty()) return options;
  // Without the directory, this broker would write untyped files among the typed ones of the others.
  std::error_code error;
  const bool has_schema =
      std::filesystem::is_directory(schemas_ + "/", error) && std::filesystem::exists(path, error);
  if (error)
    return fail(Errc::kIo, fmt::format("cannot look for {}: {}; check tributary.archive.hourly.schema.dir",
                                       path, error.message()));
  if (!has_schema) return options;
  TRIBUTARY_ASSIGN(const std::string text, config::real_surroundings().read_file(path));
  auto schema = formats::ValueSchema::read(text);
  if (!schema) return fail(schema.error().code, fmt::format("{}: {}", path, schema.error().message));
  options.values = std::move(*schema);
  return options;
}

}  // namespace tributary::broker
