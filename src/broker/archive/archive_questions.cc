#include "archive/archive_questions.h"

#include <algorithm>

#include "archive/archive_cache.h"
#include "archive/archive_status.h"
#include "archive/archive_verifier.h"
#include "archive/damaged_objects.h"
#include "archive/hourly_writer.h"
#include "archive/shard_archive.h"
#include "archive/store_watch.h"
#include "shard/within.h"
#include "tributary/archive/verification.h"
#include "tributary/control/current_settings.h"
#include "tributary/formats/row_places.h"

namespace tributary::broker {

namespace {

using nlohmann::json;

constexpr size_t kMostObjectsAsked = 16;
constexpr std::chrono::milliseconds kRepairWait{5'000};  // the comparison goes on after the answer

std::string text_field(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

int64_t number_field(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_integer() ? found->get<int64_t>() : -1;
}

json array_field(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_array() ? *found : json::array();
}

Result<archive::PartitionAddress> address_in(const json& object) {
  const auto id = Uuid::parse(text_field(object, "topic_id"));
  const int64_t partition = number_field(object, "partition");
  const std::string topic = text_field(object, "topic");
  if (!id || partition < 0 || partition > INT32_MAX || topic.empty() || topic.find('/') != std::string::npos)
    return fail(Errc::kInvalidArgument, "the request names no partition");
  return archive::PartitionAddress{text_field(object, "cluster"), topic, *id,
                                   static_cast<int32_t>(partition)};
}

ReportParts as_rows(const json& rows) { return in_parts(json::object(), "items", rows); }

// ---- what the broker knows

void answer_check(Shard& shard, const json&, const TakeReport& done) {
  const auto& service = shard.archive().service();
  service.store_watch->check([&service, done](const std::vector<archive::CheckedAbility>& checked) {
    json rows = json::array();
    for (const auto& one : checked) rows.push_back(json::array({name_of(one.ability), one.fault}));
    done(in_parts({{"store", service.store->name()}}, "items", rows));
  });
}

void answer_chosen(Shard& shard, const json&, const TakeReport& done) {
  const control::Image& image = *shard.image();
  json rows = json::array();
  image.for_each_topic([&](const control::TopicPtr& topic) {
    // To resolve the settings of thousands of topics would hold up the shard.
    const control::ConfigMap* own = image.find_config(control::ResourceType::kTopic, topic->name);
    const storage::LogConfig config =
        own != nullptr && own->contains("remote.storage.enable")
            ? control::resolve_log_config(image, shard.values(), shard.node().node_id, topic->name)
            : storage::LogConfig{};
    if (shard.archive().is_uploaded(topic->name, config))
      rows.push_back(json::array({topic->name, topic->id.to_string(), topic->partitions.size()}));
  });
  done(as_rows(rows));
}

void answer_partitions(Shard& shard, const json&, const TakeReport& done) {
  auto& service = shard.archive().service();
  gather_archive_lags(service, [&service, done](const std::vector<ArchiveLag>& lags) {
    json rows = json::array();
    for (const ArchiveLag& lag : lags) {
      if (lag.archived < 0) continue;
      rows.push_back(
          json::array({lag.topic_id.to_string(), lag.partition, lag.expected.from, lag.expected.until,
                       lag.log_end, lag.records(), is_late(service, lag), lag.log_start}));
    }
    done(as_rows(rows));
  });
}

void answer_repair(Shard& shard, const json& question, const TakeReport& done) {
  std::vector<Uuid> topics;
  for (const json& text : array_field(question, "topic_ids")) {
    const auto id = Uuid::parse(text.is_string() ? text.get<std::string>() : "");
    if (id && shard.image()->find_topic(*id)) topics.push_back(*id);
  }
  shard.archive().service().damaged_objects->read_again();
  const std::function<void()> answer = [done] { done(as_rows(json::array())); };
  shard.archive().service().verifier->verify(
      topics, [&shard, once = within(shard, kRepairWait, answer)] { shard.post(once); });
}

void answer_hourly(Shard& shard, const json&, const TakeReport& done) {
  json rows = json::array();
  shard.image()->for_each_topic([&](const control::TopicPtr& topic) {
    if (shard.archive().is_hourly(topic->name)) rows.push_back(topic->name);
  });
  const auto& writer = shard.archive().service().hourly_writer;
  if (!writer) return done(as_rows(json::array()));
  const archive::HourlyTarget& target = writer->target();
  done(in_parts({{"folder", target.folder},
                 {"zone", target.options.zone.name()},
                 {"is_in_bucket", target.is_in_bucket()}},
                "items", rows));
}

// ---- what the store knows

Result<ReportParts> tell_filed(ArchiveService& service, const json& question) {
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(question));
  TRIBUTARY_ASSIGN(const auto last, archive::last_decision(*service.store, address));
  const Offset until = !last ? 0 : last->is_done ? last->until : last->from;
  return in_parts({{"until", until}, {"epoch", last ? raw(last->epoch) : 0}}, "items", json::array());
}

// A file that cannot be decoded is no fault of the request.
Result<ReportParts> tell_rows(ArchiveService& service, const json& question) {
  constexpr size_t kNumbersInItem = 600, kMostRows = 1 << 21, kMostMemory = 256 << 20;
  const std::string key = text_field(question, "key");
  const auto size = static_cast<uint64_t>(number_field(question, "size"));
  if (!service.hourly_writer || !key.starts_with(service.hourly_writer->target().folder) ||
      size > 4 * kMostMemory)
    return fail(Errc::kInvalidArgument, "the request names no hourly file");
  TRIBUTARY_ASSIGN(const auto file, archive::get_in_ranges(*service.store, key, size));
  const int64_t partition = number_field(question, "partition");
  const archive::OffsetRange wanted{number_field(question, "from"), number_field(question, "until")};
  std::map<int32_t, std::pair<Offset, Offset>> spans;
  json items = json::array();
  size_t count = 0;
  std::array<uint64_t, 2> before{};
  const Status read = formats::read_row_places(file, kMostMemory, [&](const formats::RowPlace& row) {
    if (spans.size() > kMostObjectsAsked) return;
    auto& [first, last] = spans.try_emplace(row.partition, row.offset, row.offset).first->second;
    first = std::min(first, row.offset);
    last = std::max(last, row.offset);
    if (row.partition != partition || row.offset < wanted.from || row.offset >= wanted.until) return;
    if (++count > kMostRows) return;
    if (items.empty() || items.back().size() == kNumbersInItem) items.push_back(json::array());
    const std::array now{static_cast<uint64_t>(row.offset), static_cast<uint64_t>(row.timestamp)};
    for (size_t i = 0; i < now.size(); ++i) items.back().push_back(static_cast<int64_t>(now[i] - before[i]));
    before = now;
  });
  const bool is_too_much = spans.size() > kMostObjectsAsked || count > kMostRows;
  if (!read || is_too_much)
    return in_parts({{"damage", read ? "it has too many partitions or rows" : read.error().message}}, "items",
                    json::array());
  return in_parts({{"spans", spans}}, "items", items);
}

Result<ReportParts> list_page(ArchiveService& service, const json& question) {
  TRIBUTARY_ASSIGN(const archive::Listing page,
                   service.store->list({text_field(question, "prefix"), text_field(question, "after"), ""}));
  json rows = json::array();
  for (const archive::Listing::Object& object : page.objects)
    rows.push_back(json::array({object.key, object.size}));
  return in_parts({{"next", page.next}}, "items", rows);
}

Result<ReportParts> list_ends(ArchiveService& service, const json& question) {
  TRIBUTARY_ASSIGN(const auto ends,
                   archive::read_recorded_ends(*service.store, text_field(question, "cluster")));
  json rows = json::array();
  for (const auto& [key, recorded] : ends)
    rows.push_back(json::array({key.first.to_string(), key.second, recorded.end.offset,
                                raw(recorded.end.epoch), recorded.has_start_mark}));
  return as_rows(rows);
}

Result<ReportParts> accept_gap(ArchiveService& service, const json& question) {
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(question));
  const archive::OffsetRange gap{number_field(question, "from"), number_field(question, "until")};
  if (address.cluster_id != service.node.cluster_id || gap.from < 0 || gap.until <= gap.from)
    return fail(Errc::kInvalidArgument, "the request names no gap in the archive of this cluster");
  TRIBUTARY_TRY(archive::accept_gap(*service.store, address, gap));
  spdlog::warn("{}-{}: an operator has accepted that the archive lacks {}", address.topic, address.partition,
               archive::to_string(gap));
  return as_rows(json::array());
}

template <Result<ReportParts> (*ask)(ArchiveService&, const json&)>
void answer_from_store(Shard& shard, const json& question, const TakeReport& done) {
  auto& service = shard.archive().service();
  service.cache->run([&service, question, done] {
    auto parts = ask(service, question);
    done(parts ? std::move(*parts) : as_fault(parts.error().message));
  });
}

Status check_object(ArchiveService& service, const json& asked) {
  archive::ObjectStore& store = *service.store;
  const std::string key = text_field(asked, "key");
  if (!asked.contains("name"))
    return archive::check_settings(store, key, !key.starts_with(service.node.cluster_id + "/"));
  TRIBUTARY_ASSIGN(const archive::PartitionAddress address, address_in(asked));
  auto object = archive::SegmentObject::parse(text_field(asked, "name"));
  if (!object) return fail(Errc::kInvalidArgument, "the request names no object");
  object->size = static_cast<uint64_t>(std::max<int64_t>(number_field(asked, "size"), 0));
  object->has_txn_index = number_field(asked, "txn_index") == 1;
  Status checked = archive::check_records(store, address, *object);
  if (checked || checked.error().code != Errc::kCorruption) return checked;
  checked.error().message += "; put back a good copy, or else delete it";
  if (address.cluster_id == service.node.cluster_id)
    service.damaged_objects->add(address, *object, checked.error().message);
  return checked;
}

// The objects are read side by side. The shard collects the rows.
void answer_read(Shard& shard, const json& question, const TakeReport& done) {
  const json objects = array_field(question, "objects");
  if (objects.empty() || objects.size() > kMostObjectsAsked)
    return done(as_fault(fmt::format("the request must name 1 to {} objects", kMostObjectsAsked)));
  auto& service = shard.archive().service();
  const auto rows = std::make_shared<json>(json::array());
  for (const json& asked : objects) {
    service.cache->run([&shard, &service, asked, rows, count = objects.size(), done] {
      const Status checked = check_object(service, asked);
      const json row = json::array({text_field(asked, "key"), checked ? "" : checked.error().message,
                                    !checked && checked.error().code == Errc::kIo});
      shard.post([rows, row, count, done] {
        rows->push_back(row);
        if (rows->size() == count) done(as_rows(*rows));
      });
    });
  }
}

struct Question {
  std::string_view name;
  void (*answer)(Shard&, const json&, const TakeReport&);
  bool writes = false;
};
constexpr Question kQuestions[] = {{"check", answer_check, true},
                                   {"chosen", answer_chosen},
                                   {"partitions", answer_partitions},
                                   {"hourly", answer_hourly},
                                   {"filed", answer_from_store<tell_filed>},
                                   {"rows", answer_from_store<tell_rows>},
                                   {"list", answer_from_store<list_page>},
                                   {"read", answer_read},
                                   {"ends", answer_from_store<list_ends>},
                                   {"accept", answer_from_store<accept_gap>, true},
                                   {"repair", answer_repair, true}};

}  // namespace

bool writes_to_store(const json& question) {
  const auto* known = std::ranges::find(kQuestions, text_field(question, "ask"), &Question::name);
  return known != std::end(kQuestions) && known->writes;
}

void answer_question(Shard& shard, const json& question, const TakeReport& done) {
  const auto* known = std::ranges::find(kQuestions, text_field(question, "ask"), &Question::name);
  if (known == std::end(kQuestions))
    return done(as_fault("this broker does not know the request; upgrade it"));
  known->answer(shard, question, done);
}

}  // namespace tributary::broker
