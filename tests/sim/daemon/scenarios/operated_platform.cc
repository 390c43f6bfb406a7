#include "scenarios/operated_platform.h"

#include "scenarios/archived.h"
#include "tributary/base/time_text.h"
#include "world/ledger.h"

namespace tributary::sim::daemon::promise {
namespace {

using Arrived = std::array<std::set<int>, 2>;  // numbers of records, by Flow::mirrors

std::string describe(const Model& model, int number) {
  const Record& record = model.records.at(static_cast<size_t>(number));
  const Source& source = model.sources[record.source];
  return fmt::format("{} {}, offset {} of {}-{} (id {}) in {}", record.kind, number, record.offset,
                     source.name, record.partition, source.id, source.region);
}

// Also finds records that are doubled, out of order, or there against the definition.
void read_partition(const OperatedPlatform& platform, const std::string& topic, int partition,
                    Arrived& arrived) {
  const Model& model = platform.model;
  const bool mirrors = topic != kGathered;
  const Operator centre = platform.at(kCentral);
  const Offset committed = mirrors ? -1 : centre.committed("billing", topic, partition);
  std::map<std::pair<size_t, int>, int> last;
  for (const std::string& line :
       lines_of(centre.tool(R"(consume {} -p {} -o :end -f '%o <value-%k> %v\n')", topic, partition))) {
    const Ids numbers = numbers_in(line);  // of the key and the value
    const int number = numbers.back();
    const Record& record = model.records.at(static_cast<size_t>(number));
    // A filter turns a record of a compacted source into a tombstone.
    if (numbers.size() == 1 && !mirrors && model.sources[record.source].is_compacted) continue;
    EXPECT(numbers == Ids({number, number}));
    if (!arrived[mirrors].insert(number).second) found("doubled", "{}: {}", topic, describe(model, number));
    if (!record.copies[mirrors].may_be_kept) found("unselected", "{}: {}", topic, describe(model, number));
    if (std::exchange(last[{record.source, record.partition}], number) > number)
      found("reordered", "{}: {}", topic, describe(model, number));
    if (std::stoll(line) < committed && !record.is_read)
      found("skipped", "the group is at {} of {}-{}, and has not read {}", committed, topic, partition,
            describe(model, number));
  }
}

Arrived read_centre(const OperatedPlatform& platform) {
  Arrived arrived;
  for (const Json& topic : platform.at(kCentral).json("topic list")) {
    const std::string name = topic.at("name");
    if (name != kGathered && !has(name, ".t")) continue;
    for (int partition = 0; partition < topic.at("partitions").get<int>(); ++partition)
      read_partition(platform, name, partition, arrived);
  }
  return arrived;
}

bool names(const Json& finding, const Source& source, const Record& record, bool mirrors) {
  const auto fits = [&](const char* field, const Json& value) {
    return finding.at(field).is_null() || finding.at(field) == value;
  };
  if (finding.at("link") != source.region || finding.at("topic") != source.name ||
      !fits("into", mirrors ? OperatedPlatform::mirror_of(source) : kGathered))
    return false;
  // A mirror that stands still has one finding for all topics that its source's name has had.
  if (mirrors && finding.at("kind") == "unchecked" && finding.at("topic_id") != source.id) return true;
  return fits("topic_id", source.id) && fits("partition", record.partition) &&
         (finding.at("first_offset").is_null() ||
          (finding.at("first_offset") <= record.offset && finding.at("last_offset") >= record.offset));
}

// Then the link says so, and copies the later values when the operator has accepted that.
bool has_stopped_for_tombstones(const OperatedPlatform& platform, const std::string& region) {
  return platform.may_miss_tombstones &&
         has(platform.at(kCentral).attempt("link describe {} --output json", region).output,
             "may have removed tombstones");
}

// Returns the keys that are deleted in their region, and that the centre still serves.
Words judge_users(const OperatedPlatform& platform) {
  std::map<std::string, std::string> served;
  for (const std::string& line :
       lines_of(platform.at(kCentral).tool(R"(consume users -o :end -f '%k=%v\n')")))
    served[line.substr(0, line.find('='))] = line.substr(line.find('=') + 1);
  Words erased;
  for (const auto& [key, value] : platform.users) {
    if (value.empty() && !served[key].empty()) erased.push_back(key);
    if (has(value, "yes") && served[key] != value && !has_stopped_for_tombstones(platform, key.substr(0, 2)))
      found("lost", "{} is {}, not {}", key, served[key], value);
  }
  if (!erased.empty() && !platform.may_miss_tombstones) found("undeleted", "the centre still has {}", erased);
  return erased;
}

bool has_cause(const OperatedPlatform& platform, const Json& finding, const Words& erased) {
  if (finding.at("kind") == "doubled" || !finding.at("topic").is_string() || finding.at("link").is_null())
    return false;
  const std::string region = finding.at("link"), topic = finding.at("topic");
  if (topic == "users")
    return std::ranges::any_of(erased, [&](const auto& key) { return key.starts_with(region); }) ||
           has_stopped_for_tombstones(platform, region);
  const Model& model = platform.model;
  const bool has_lost = std::ranges::any_of(model.sources, [&](const Source& one) {
    return one.region == region && one.name == topic && one.has_lost_records;
  });
  return has_lost || (finding.at("kind") == "unchecked" &&
                      (model.is_displaced(topic, "win") || model.is_displaced(topic, "click") ||
                       platform.disturbed.contains(region + "." + topic)));
}

// Returns the findings. None may be without cause, or call a record missing that has arrived.
Json judge_findings(const OperatedPlatform& platform, const std::string& options, const Arrived& arrived) {
  const Model& model = platform.model;
  const Words erased = judge_users(platform);
  const Outcome audit = platform.run("verify", options + " --output json");
  const Json findings = audit.json().at("findings");
  EXPECT(audit.code == (findings.empty() ? 0 : 1));
  for (const Json& finding : findings) {
    if (!has_cause(platform, finding, erased)) found("false alarm", "verify {}: {}", options, finding.dump());
    for (const bool mirrors : {false, true}) {
      for (const int number : arrived[mirrors]) {
        const Record& record = model.records[static_cast<size_t>(number)];
        if (finding.at("kind") == "missing" && names(finding, model.sources[record.source], record, mirrors))
          found("false alarm", "verify {} names {}: {}", options, describe(model, number), finding.dump());
      }
    }
  }
  for (const std::string& key : options.empty() ? Words() : erased) {
    const auto names_users = [&](const Json& one) {
      return one.at("topic") == "users" && one.at("link") == key.substr(0, 2);
    };
    if (std::ranges::none_of(findings, names_users))
      found("undeleted", "{}, and verify --deep is silent", key);
  }
  return findings;
}

// Calls `visit` with each owed record that has not arrived.
void for_each_missing(
    const Model& model, const Arrived& arrived,
    const std::function<void(int number, const Record&, const Source&, bool mirrors)>& visit) {
  for (int number = 0; number < std::ssize(model.records); ++number) {
    const Record& record = model.records[static_cast<size_t>(number)];
    for (const bool mirrors : {false, true}) {
      if (model.due(record, mirrors) == Due::kOwed && !arrived[mirrors].contains(number))
        visit(number, record, model.sources[record.source], mirrors);
    }
  }
}

std::string state_of_link(const OperatedPlatform& platform, const std::string& region) {
  return platform.at(kCentral).json("link describe {}", region).at("state");
}

}  // namespace

TimestampMs OperatedPlatform::time_of(int hour) {
  constexpr TimestampMs kHourMs = kHour / kMillisecond;
  static const TimestampMs first = (wall_ms() / kHourMs - 60) * kHourMs;
  return first + hour * kHourMs;
}

std::string OperatedPlatform::folder_of(int hour) {
  std::string time = to_rfc3339(time_of(hour)).substr(0, 13);
  std::ranges::replace_if(time, [](char one) { return one == '-' || one == 'T'; }, '/');
  return fmt::format("/{}/hourly/{}/", kGathered, time);
}

bool OperatedPlatform::has_topic(const std::string& name) const {
  return std::ranges::any_of(at(kCentral).json("topic list"),
                             [&](const Json& one) { return one.at("name") == name; });
}

void OperatedPlatform::judge_marked_hours() const {
  const Words marks = keys_with({"/_SUCCESS"});
  const Ids rows = hourly_rows();
  for (int number = 0; number < std::ssize(model.records); ++number) {
    const Record& record = model.records[static_cast<size_t>(number)];
    const Source& source = model.sources[record.source];
    const bool is_awaited = record.precedes_files && record.is_at_source &&
                            record.copies[false].is_promised && model.due(record, false) == Due::kOwed &&
                            !model.is_displaced(source.name, record.kind);
    const auto is_its_mark = [&](const std::string& key) { return has(key, folder_of(record.hour)); };
    if (is_awaited && std::ranges::any_of(marks, is_its_mark) && !std::ranges::binary_search(rows, number))
      found("incomplete hour", "{} has _SUCCESS without {}", folder_of(record.hour), describe(model, number));
  }
}

void OperatedPlatform::judge_copies() const {
  const Arrived arrived = read_centre(*this);
  for (const std::string options : {"", "--deep"}) {
    const Json findings = judge_findings(*this, options, arrived);
    for_each_missing(
        model, arrived, [&](int number, const Record& record, const Source& source, bool mirrors) {
          if (std::ranges::none_of(findings,
                                   [&](const Json& one) { return names(one, source, record, mirrors); }))
            found("lost", "{}{}, and verify {} does not name it", describe(model, number),
                  mirrors ? " in its mirror" : "", options);
        });
  }
  std::set<std::string> behind;
  for_each_missing(model, arrived, [&](int, const Record& record, const Source& source, bool) {
    if (record.is_at_source) behind.insert(source.region);
  });
  for (const std::string& region : behind) {
    if (state_of_link(*this, region) == "running")
      found("false success", "link {} runs, and lacks records", region);
  }
  for (const std::string& mirror : kept_for_audit) {
    if (!has(at(kCentral).tool("config get --topic {} retention.ms", mirror), "60480000000"))
      found("undone", "the link has taken back the retention of {}", mirror);
  }
}

void OperatedPlatform::judge_delivery() const {
  for (const std::string& region : kRegions) EVENTUALLY(state_of_link(*this, region) == "running");
  os::sleep(3 * kSecond);
  const Arrived arrived = read_centre(*this);
  for_each_missing(model, arrived, [&](int number, const Record& record, const Source&, bool mirrors) {
    if (record.is_at_source)
      found("undelivered", "{}{}", describe(model, number), mirrors ? " to its mirror" : "");
  });
  for (const int number : arrived[true]) {
    if (model.records[static_cast<size_t>(number)].is_trimmed)
      found("undeleted", "the mirror still has the trimmed {}", describe(model, number));
  }
  for (const Json& finding : judge_findings(*this, "--deep", arrived)) {
    if (finding.at("kind") != "missing") found("stuck", "{}", finding.dump());
  }
  if (!model.has_archive) return;
  const auto is_marked = [&](int number) {
    return !keys_with({folder_of(model.records[static_cast<size_t>(number)].hour) + "_SUCCESS"}).empty();
  };
  EVENTUALLY(std::ranges::all_of(arrived[false], is_marked));
  judge_marked_hours();
}

}  // namespace tributary::sim::daemon::promise
