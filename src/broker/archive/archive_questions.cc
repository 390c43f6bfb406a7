#include "archive/archive_questions.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_status.h"
#include "archive/archive_verifier.h"
#include "archive/damaged_objects.h"
#include "archive/hold_watch.h"
#include "archive/hourly_writer.h"
#include "archive/store_watch.h"
#include "shard/within.h"
#include "tributary/archive/verification.h"
#include "tributary/control/current_settings.h"
#include "tributary/formats/row_places.h"
#include "tributary/reports/archive.h"
#include "tributary/schema/columns.h"

namespace tributary::broker {

namespace {

using reports::Parts;
using reports::TakeParts;

constexpr size_t kMostObjectsAsked = 16;
constexpr std::chrono::milliseconds kRepairWait{5'000};  // the comparison goes on after the answer

Result<archive::PartitionAddress> address_in(const reports::Address& named) {
  if (named.topic_id.is_zero() || named.partition < 0 || named.topic.empty() ||
      named.topic.find('/') != std::string::npos)
    return fail(Errc::kInvalidArgument, "the request does not specify a partition");
  return archive::PartitionAddress{named.cluster, named.topic, named.topic_id, named.partition};
}

// ---- what the broker knows

void answer_check(Shard& shard, const std::string&, const TakeParts& done) {
  const auto& service = shard.archive().service();
  service.store_watch->check([&service, done](const std::vector<archive::CheckedAbility>& checked) {
    reports::StoreCheck check{{}, service.store->name()};
    for (const auto& one : checked) check.items.push_back({std::string(name_of(one.ability)), one.fault});
    done(in_parts(check));
  });
}

void answer_chosen(Shard& shard, const std::string&, const TakeParts& done) {
  const control::Image& image = *shard.image();
  reports::List<reports::ChosenTopic> chosen;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    // To resolve the settings of thousands of topics would hold up the shard.
    const control::ConfigMap* own = image.find_config(control::ResourceType::kTopic, topic->name);
    const storage::LogConfig config =
        own != nullptr && own->contains("remote.storage.enable")
            ? control::resolve_log_config(image, shard.values(), shard.node().node_id, topic->name)
            : storage::LogConfig{};
    if (shard.archive().is_uploaded(topic->name, config))
      chosen.items.push_back({topic->name, topic->id, static_cast<int32_t>(topic->partitions.size())});
  });
  done(in_parts(std::move(chosen)));
}

void answer_partitions(Shard& shard, const std::string&, const TakeParts& done) {
  auto& service = shard.archive().service();
  gather_archive_lags(service, [&service, done](const std::vector<ArchiveLag>& lags) {
    reports::List<reports::LeaderLog> logs;
    for (const ArchiveLag& lag : lags) {
      if (lag.archived < 0) continue;
      logs.items.push_back({lag.topic_id,
                            lag.partition,
                            {lag.expected.from, lag.expected.until},
                            lag.log_end,
                            lag.records(),
                            is_late(service, lag),
                            lag.log_start});
    }
    done(in_parts(std::move(logs)));
  });
}

void answer_repair(Shard& shard, const std::string& question, const TakeParts& done) {
  std::vector<Uuid> topics = reports::kRepair.read(question).ids;
  std::erase_if(topics, [&](const Uuid& id) { return !shard.image()->find_topic(id); });
  shard.archive().service().damaged_objects->read_again();
  const std::function<void()> answer = [done] { done(in_parts(reports::List<>{})); };
  shard.archive().service().verifier->verify(
      topics, [&shard, once = within(shard, kRepairWait, answer)] { shard.post(once); });
}

void answer_hourly(Shard& shard, const std::string&, const TakeParts& done) {
  std::vector<std::string> topics;
  shard.image()->for_each_topic([&](const control::TopicPtr& topic) {
    if (shard.archive().is_hourly(topic->name)) topics.push_back(topic->name);
  });
  const auto& writer = shard.archive().service().hourly_writer;
  if (!writer) return done(in_parts(reports::HourlyTopics{}));
  const archive::HourlyTarget& target = writer->target();
  done(in_parts(
      reports::HourlyTopics{{topics}, target.folder, target.options.zone.name(), target.is_in_bucket()}));
}

// ---- what the store knows

Result<Parts> tell_filed(ArchiveService& service, const std::string& question) {
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(reports::kFiled.read(question)));
  TRIBUTARY_ASSIGN(const auto last, archive::last_decision(*service.store, address));
  const Offset until = !last ? 0 : last->is_done ? last->until : last->from;
  reports::Filed filed{{}, until, last ? raw(last->epoch) : 0};
  if (!service.hourly_writer) return in_parts(std::move(filed));
  TRIBUTARY_ASSIGN(const auto predecessors,
                   archive::find_predecessors(service.hourly_writer->target(),
                                              archive::HourlyTopic::of(address), std::nullopt));
  for (const archive::HourlyTopic& topic : predecessors)
    filed.items.push_back(archive::decisions_folder(topic.partition(address.partition)));
  return in_parts(std::move(filed));
}

// A file that cannot be decoded is no fault of the request.
Result<Parts> tell_rows(ArchiveService& service, const std::string& question) {
  constexpr size_t kNumbersInItem = 600, kMostRows = 1 << 21, kMostMemory = 256 << 20;
  const reports::SomeRows asked = reports::kFileRows.read(question);
  if (!service.hourly_writer || !asked.key.starts_with(service.hourly_writer->target().folder) ||
      asked.size > 4 * kMostMemory)
    return fail(Errc::kInvalidArgument, "the request does not specify an hourly file");
  TRIBUTARY_ASSIGN(const auto file, archive::get_in_ranges(*service.store, asked.key, asked.size));
  std::map<int32_t, std::pair<Offset, Offset>> spans;
  reports::FileRows rows;
  auto& items = rows.items;
  size_t count = 0;
  std::array<uint64_t, 2> before{};
  const Status read =
      formats::read_row_places(file, kMostMemory, schema::read_file_head, [&](const formats::RowPlace& row) {
        if (spans.size() > kMostObjectsAsked) return;
        auto& [first, last] = spans.try_emplace(row.partition, row.offset, row.offset).first->second;
        first = std::min(first, row.offset);
        last = std::max(last, row.offset);
        if (row.partition != asked.partition || row.offset < asked.from || row.offset >= asked.until) return;
        if (++count > kMostRows) return;
        if (items.empty() || items.back().size() == kNumbersInItem) items.emplace_back();
        const std::array now{static_cast<uint64_t>(row.offset), static_cast<uint64_t>(row.timestamp)};
        for (size_t i = 0; i < now.size(); ++i)
          items.back().push_back(static_cast<int64_t>(now[i] - before[i]));
        before = now;
      });
  const bool is_too_much = spans.size() > kMostObjectsAsked || count > kMostRows;
  if (!read || is_too_much)
    return in_parts(
        reports::FileRows{{}, read ? "it has too many partitions or rows" : read.error().message, {}});
  for (const auto& [partition, span] : spans) rows.spans.push_back({partition, {span.first, span.second}});
  return in_parts(std::move(rows));
}

Result<Parts> remake_files(ArchiveService& service, const std::string& question) {
  const reports::FilesToRemake asked = reports::kRemakeFiles.read(question);
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(asked.address));
  if (!service.hourly_writer || address.cluster_id != service.node.cluster_id || asked.offset < 0 ||
      asked.offset > INT64_MAX / 2)
    return fail(Errc::kInvalidArgument, "the request does not specify hourly files of this cluster");
  TRIBUTARY_TRY(service.hold_watch->allow_writes());
  archive::HourlyPartition files(service.hourly_writer->target(), address);
  TRIBUTARY_ASSIGN(auto made, files.remake(asked.offset, {asked.keys.begin(), asked.keys.end()}));
  reports::RemadeFiles remade{{}, made.has_untyped_values};
  for (std::string& key : made.keys) {
    if (std::ranges::count(asked.keys, key) > 0) spdlog::warn("rewrote {} at an operator's request", key);
    remade.items.push_back({std::move(key)});
  }
  return in_parts(std::move(remade));
}

Result<Parts> list_page(ArchiveService& service, const std::string& question) {
  const reports::PageStart start = reports::kListObjects.read(question);
  TRIBUTARY_ASSIGN(const archive::Listing listing, service.store->list({start.prefix, start.after, ""}));
  reports::Page page{{}, listing.next};
  for (const auto& [key, size] : listing.objects) page.items.push_back({key, size});
  return in_parts(std::move(page));
}

Result<Parts> list_ends(ArchiveService& service, const std::string& question) {
  const std::string cluster = reports::kRecordedEnds.read(question).cluster;
  TRIBUTARY_ASSIGN(const auto ends, archive::read_recorded_ends(*service.store, cluster));
  reports::List<reports::RecordedEnd> list;
  for (const auto& [key, one] : ends)
    list.items.push_back({key.first, key.second, one.end.offset, raw(one.end.epoch), one.has_start_mark});
  return in_parts(std::move(list));
}

// A recovery asks each broker this first. One that has just started then knows whether the cluster is held.
Result<Parts> tell_last_state(ArchiveService& service, const std::string& question) {
  std::ignore = service.hold_watch->allow_writes();
  const std::string cluster = reports::kLastState.read(question).cluster;
  TRIBUTARY_ASSIGN(const auto recorded, archive::read_recorded_logs(*service.store, cluster));
  reports::LastState state{{}, recorded.written_ms};
  for (const auto& [key, log] : recorded.logs) {
    if (!recorded.has_transactions) break;
    if (state.items.empty() || state.items.back().topic_id != key.first)
      state.items.push_back({key.first, INT64_MAX});
    state.items.back().until = std::min(state.items.back().until, log.complete);
  }
  return in_parts(std::move(state));
}

Result<Parts> accept_gap(ArchiveService& service, const std::string& question) {
  const reports::Gap asked = reports::kAcceptGap.read(question);
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(asked.address));
  const archive::OffsetRange gap{asked.from, asked.until};
  if (address.cluster_id != service.node.cluster_id || gap.from < 0 || gap.until <= gap.from)
    return fail(Errc::kInvalidArgument, "the request does not specify a gap in the archive of this cluster");
  TRIBUTARY_TRY(archive::accept_gap(*service.store, address, gap));
  spdlog::warn("{}-{}: an operator has accepted that the archive is missing {}", address.topic,
               address.partition, archive::to_string(gap));
  return in_parts(reports::List<>{});
}

Result<Parts> accept_compaction(ArchiveService& service, const std::string& question) {
  const reports::Gap asked = reports::kAcceptCompaction.read(question);
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(asked.address));
  if (address.cluster_id != service.node.cluster_id || asked.from < 0)
    return fail(Errc::kInvalidArgument,
                "the request does not specify an offset in the archive of this cluster");
  TRIBUTARY_TRY(archive::mark_compacted(*service.store, address, asked.from, true));
  spdlog::warn("{}-{}: an operator has accepted that the archive may be missing tombstones from offset {} on",
               address.topic, address.partition, asked.from);
  return in_parts(reports::List<>{});
}

template <Result<Parts> (*ask)(ArchiveService&, const std::string&)>
void answer_from_store(Shard& shard, const std::string& question, const TakeParts& done) {
  auto& service = shard.archive().service();
  service.cache->run([&service, question, done] {
    auto parts = ask(service, question);
    done(parts ? std::move(*parts) : reports::as_fault(parts.error().message));
  });
}

Status check_object(ArchiveService& service, const reports::ObjectToRead& asked) {
  archive::ObjectStore& store = *service.store;
  if (!asked.name)
    return archive::check_settings(store, asked.key, !asked.key.starts_with(service.node.cluster_id + "/"));
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(asked.address));
  auto object = archive::SegmentObject::parse(*asked.name);
  if (!object) return fail(Errc::kInvalidArgument, "the request does not specify an object");
  object->size = asked.size;
  object->has_txn_index = asked.has_txn_index == 1;
  Status checked = archive::check_records(store, address, *object);
  if (checked || checked.error().code != Errc::kCorruption) return checked;
  checked.error().message +=
      "; restore an intact copy. If only a .txnindex is lost, you can also restore the topic with --into. If "
      "you delete the object, you lose those of its records that the leader no longer has";
  if (address.cluster_id == service.node.cluster_id)
    service.damaged_objects->add(address, *object, checked.error().message);
  return checked;
}

// The objects are read side by side. The shard collects the rows.
void answer_read(Shard& shard, const std::string& question, const TakeParts& done) {
  const auto objects = reports::kReadObjects.read(question).objects;
  if (objects.empty() || objects.size() > kMostObjectsAsked)
    return done(
        reports::as_fault(fmt::format("the request must specify 1 to {} objects", kMostObjectsAsked)));
  auto& service = shard.archive().service();
  const auto rows = std::make_shared<reports::List<reports::ReadObject>>();
  for (const reports::ObjectToRead& asked : objects) {
    service.cache->run([&shard, &service, asked, rows, count = objects.size(), done] {
      const Status checked = check_object(service, asked);
      const reports::ReadObject row{asked.key, checked ? "" : checked.error().message,
                                    !checked && checked.error().code == Errc::kIo};
      shard.post([rows, row, count, done] {
        rows->items.push_back(row);
        if (rows->items.size() == count) done(in_parts(*rows));
      });
    });
  }
}

struct Question {
  std::string_view name;
  void (*answer)(Shard&, const std::string&, const TakeParts&);
  bool writes = false;
};
constexpr Question kQuestions[] = {
    {reports::kCheckStore.ask, answer_check, true},
    {reports::kChosenTopics.ask, answer_chosen},
    {reports::kLeaderLogs.ask, answer_partitions},
    {reports::kHourlyTopics.ask, answer_hourly},
    {reports::kFiled.ask, answer_from_store<tell_filed>},
    {reports::kFileRows.ask, answer_from_store<tell_rows>},
    {reports::kListObjects.ask, answer_from_store<list_page>},
    {reports::kReadObjects.ask, answer_read},
    {reports::kRecordedEnds.ask, answer_from_store<list_ends>},
    {reports::kLastState.ask, answer_from_store<tell_last_state>},
    {reports::kAcceptGap.ask, answer_from_store<accept_gap>, true},
    {reports::kAcceptCompaction.ask, answer_from_store<accept_compaction>, true},
    {reports::kRemakeFiles.ask, answer_from_store<remake_files>, true},
    {reports::kRepair.ask, answer_repair, true}};

}  // namespace

bool writes_to_store(std::string_view question) {
  const auto* known =
      std::ranges::find(kQuestions, reports::understood<reports::Asking<>>(question).ask, &Question::name);
  return known != std::end(kQuestions) && known->writes;
}

void answer_question(Shard& shard, const std::string& question, const TakeParts& done) {
  const auto* known =
      std::ranges::find(kQuestions, reports::understood<reports::Asking<>>(question).ask, &Question::name);
  if (known == std::end(kQuestions)) return done(reports::as_fault(reports::kUnknownQuestion));
  known->answer(shard, question, done);
}

}  // namespace tributary::broker
