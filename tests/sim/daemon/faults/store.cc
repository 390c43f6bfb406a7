// What happens to the object store.
#include "faults/faults.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/record_batch.h"
#include "world/bucket.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

// Leaders change meanwhile.
void trouble_store(const Scene& at, Bucket::Mood mood) {
  say("the object store fails");
  bucket().mood = mood;
  at.dice.wait_up_to(20 * kSecond);
  Node& victim = *at.dice.pick(at.day.region.brokers());
  victim.kill();
  at.day.expect_writes(at.day.region);
  at.dice.wait_up_to(20 * kSecond);
  victim.start();
  os::sleep(at.dice.pick({5 * kSecond, 100 * kSecond}));
  say("the object store works again");
  bucket().mood = Bucket::Mood::kWorking;
}

// All that it has must be committed.
void recognize_all(Day& day, const Cluster& cluster, const std::string& copy, const std::string& topic) {
  const auto contents = read_topics(cluster, {copy});
  for (int32_t index = 0; contents && index < std::ssize(contents->at(copy)); ++index) {
    for (const Seen& seen : contents->at(copy)[static_cast<size_t>(index)])
      day.ledger.observe("the topic " + copy, {topic, index}, seen);
  }
  day.insist(cluster, "topic delete {} --if-exists", copy);
}

void expect_told_of_gap(Day& day, const Partition& partition) {
  Reader reader(day.region, "error");
  reader.begin(partition);
  std::set<Offset> got;
  for (const Nanos end = os::after(kStall); os::now() < end;) {
    const Message message = reader.poll(kSecond);
    if (message && message->err == RD_KAFKA_RESP_ERR_NO_ERROR) got.insert(message->offset);
    if (message && message->err != RD_KAFKA_RESP_ERR_NO_ERROR) break;
  }
  const Complaint complaint = day.ledger.check_skips(
      "a consumer with auto.offset.reset=none", {{partition, got.empty() ? 0 : *got.rbegin()}},
      [&](Offset offset, const Record&) { return got.contains(offset); });
  if (!complaint.empty()) found("skipped", "{}", complaint);
}

// True if it has the end of an aborted transaction that has begun in an earlier object.
bool aborts_earlier_records(ByteView object) {
  std::set<ProducerId> seen;
  for (; const auto batch = wire::BatchView::parse(object); object = object.subspan(batch->size())) {
    if (!seen.insert(batch->producer_id()).second || !batch->is_control()) continue;
    const auto marker = wire::RecordIterator(batch->payload(), 1).next();
    if (marker && wire::parse_control_key(*marker->key) == wire::ControlType::kAbort) return true;
  }
  return false;
}

// Somebody deletes an object, and later puts it back. Nobody passes its offsets untold, and no reader takes
// the marker behind the gap for that of a transaction before it.
void lost_object(const Scene& at) {
  Day& day = at.day;
  const std::string topic = day.has(Feature::kTiering) ? "history" : "orders";
  os::sleep(kMinute);
  auto objects = bucket().objects.objects();
  std::erase_if(objects, [&](const auto& one) {
    return !one.first.ends_with(".log") || one.first.find("/" + topic + "/") == std::string::npos;
  });
  if (objects.empty()) return;
  const auto is_harmless = [](const auto& one) { return !aborts_earlier_records(one.second); };
  if (!std::ranges::all_of(objects, is_harmless)) std::erase_if(objects, is_harmless);
  const auto [key, bytes] = at.dice.pick(objects);
  say("somebody deletes {}", key);
  static_cast<void>(bucket().objects.remove(key));
  const std::string folder = key.substr(0, key.rfind('/')),
                    link = fmt::format("gapped{}", os::now() / kSecond), copy = link + topic;
  if (day.has(Feature::kMirrors)) {
    const std::string flow = fmt::format(
        R"({{"name": "f", "topics": ["{}"], "into": "{{link}}{{topic}}", "lost": "gap"}})", topic);
    day.create_link(link, Json::parse(flow));
    os::sleep(15 * kSecond);
    day.insist(*day.centre, "link delete {}", link);
    recognize_all(day, *day.centre, copy, topic);
  }
  expect_told_of_gap(day, {topic, std::stoi(folder.substr(folder.rfind('/') + 1))});
  day.region.tool("restore {} --into {} --wait", topic, copy);
  recognize_all(day, day.region, copy, topic);
  say("the object is put back");
  static_cast<void>(bucket().objects.put(key, bytes));
  Day::within(kRecovery, "no way out",
              [&] { return day.region.tool("archive verify {}", topic).complaint(); });
}

}  // namespace

std::vector<Fault> faults_of_the_store() {
  const auto has_archive = [](const Plan& plan) { return plan.features.has_archive(); };
  return {{"store-down", [](const Scene& at) { trouble_store(at, Bucket::Mood::kDown); }, has_archive},
          {"store-flaky", [](const Scene& at) { trouble_store(at, Bucket::Mood::kFlaky); }, has_archive},
          {"lost-object", lost_object, has_archive, {Feature::kReplays, Feature::kRestores}}};
}

}  // namespace tributary::sim::daemon
