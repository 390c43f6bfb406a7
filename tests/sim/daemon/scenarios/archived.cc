#include "scenarios/archived.h"

#include <re2/re2.h>

#include "world/ledger.h"

namespace tributary::sim::daemon {
namespace {

void refuse(const std::string& method, const std::string& part, Errc code, const char* text) {
  say("the store answers {} to {} *{}*", text, method, part);
  bucket().gate = [=](std::string_view asked, const std::string& key) {
    os::sleep(5 * kMillisecond);
    return has(asked, method) && has(key, part) ? Status(fail(code, fmt::format("{}: {}", key, text)))
                                                : Status();
  };
}

}  // namespace

void use_bucket(Site& site, const std::string& topics) {
  bucket().objects.set_page(1000);
  site.settings.insert({{"tributary.archive.s3.bucket", "backup"},
                        {"tributary.archive.interval.ms", "500"},
                        {"tributary.archive.topics", topics},
                        {"log.retention.check.interval.ms", "300"}});
}

void use_hourly_files(Site& site, const std::string& topics) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.hourly.topics"] = topics;
  site.settings["tributary.archive.hourly.codec"] = "uncompressed";
}

std::string cluster_in_bucket() {
  const std::string key = stored_segments("orders").at(0);
  return key.substr(0, key.find('/'));
}

Words keys_with(const Words& parts) {
  Words keys;
  const auto visit = [&](const archive::Listing& page) {
    for (const auto& one : page.objects) {
      if (std::ranges::all_of(parts, [&](const std::string& part) { return has(one.key, part); }))
        keys.push_back(one.key);
    }
  };
  EXPECT(archive::list_all(bucket().objects, {}, visit));
  return keys;
}

Words stored_segments(const std::string& topic, int partition) {
  Words keys = keys_with({fmt::format("/{}/", topic)});
  std::erase_if(keys, [&](const std::string& key) {
    return !key.ends_with(".log") || !key.substr(0, key.rfind('/')).ends_with(fmt::format("/{}", partition));
  });
  return keys;
}

Range offsets_of(const std::string& key) {
  const std::string name = key.substr(key.rfind('/') + 1);
  return {std::stoi(name), std::stoi(name.substr(name.find('-') + 1)) + 1};
}

void wait_for_upload(const std::string& topic, int end, int partition) {
  const auto ends_there = [end](const std::string& key) { return offsets_of(key).end == end; };
  wait_until(fmt::format("{}-{} is archived up to offset {}", topic, partition, end).c_str(), kPatience,
             [&] { return std::ranges::any_of(stored_segments(topic, partition), ends_there); });
}

std::string object_at(const std::string& key) {
  return std::string(as_text(bucket().objects.get(key, 0, UINT64_MAX).value_or(std::vector<uint8_t>())));
}

bool progress_has(std::string_view text) {
  return std::ranges::any_of(keys_with({"/progress-"}),
                             [&](const std::string& key) { return has(object_at(key), text); });
}

Ids numbers_in(std::string_view text) {
  constexpr std::string_view kLabel = "<value-";
  Ids numbers;
  for (size_t at = text.find(kLabel); at != text.npos; at = text.find(kLabel, at + 1))
    std::from_chars(&text[at + kLabel.size()], text.end(), numbers.emplace_back());
  return numbers;
}

Ids hourly_rows(const std::string& pattern) {
  std::string all;
  for (const std::string& key : keys_with({".avro"})) {
    if (RE2::PartialMatch(key, pattern)) all += object_at(key);
  }
  return sorted(numbers_in(all));
}

Objects lose(const Words& keys) {
  say("the bucket loses {}", keys);
  Objects lost;
  for (const std::string& key : keys) {
    lost[key] = object_at(key);
    EXPECT(bucket().objects.remove(key));
  }
  return lost;
}

void put_back(const Objects& objects) {
  for (const auto& [key, content] : objects) EXPECT(bucket().objects.replace(key, as_bytes(content)));
}

void deny(const std::string& method, const std::string& part) {
  refuse(method, part, Errc::kInvalidArgument, "AccessDenied");
}
void overload(const std::string& method, const std::string& part) {
  refuse(method, part, Errc::kIo, "SlowDown");
}
void admit_all() {
  say("the store answers all requests");
  bucket().gate = Bucket().gate;
}

TimestampMs hour(double number) {
  constexpr TimestampMs kHourMs = kHour / kMillisecond;
  static const TimestampMs begin = wall_ms() - 24 * kHourMs;
  return begin + static_cast<TimestampMs>(number * kHourMs);
}

void write_hour(const Operator& site, const std::string& topic, int number, int partition) {
  std::string lines;
  for (int i = 0; i < 100; ++i) lines += fmt::format("{} {}\n", hour(number) + i, 100 * number + i);
  site.feed(lines).tool(R"(produce {} -p {} -f '%d %v\n')", topic, partition);
}

void fill_hours(const Operator& site, const std::string& topic, int hours, int partition) {
  for (int number = 0; number < hours; ++number) {
    write_hour(site, topic, number, partition);
    wait_for_upload(topic, 100 * number + 100, partition);
  }
}

void create_filled(const Operator& site, const std::string& topic, int hours, const char* options) {
  site.tool("topic create {} {}", topic, options);
  fill_hours(site, topic, hours);
}

void create_tiered(const Site& site, const std::string& topic, int hours) {
  create_filled(site, topic, hours, kTiered);
  leave_disks(site, topic, Offset{100} * hours);
}

Words values_of_hours(const Ids& numbers) {
  Words values;
  for (const int number : numbers)
    std::ranges::move(Words(Range{100 * number, 100 * number + 100}), std::back_inserter(values));
  return values;
}

Words objects_of_hour(const std::string& topic, int number, int partition) {
  Words keys = stored_segments(topic, partition);
  std::erase_if(keys, [&](const std::string& key) { return offsets_of(key).first / 100 != number; });
  return keys;
}

void leave_disks(const Site& site, const std::string& topic, Offset end) {
  const auto has_left = [&](const Node* node) {
    const Words segments = Files(*node).segments(topic + "-0");
    return segments.empty() || base_offset(segments[0]) >= end;
  };
  EVENTUALLY(std::ranges::all_of(site.cluster.nodes, has_left));
}

void status_says(const Operator& site, int code, const Words& texts) {
  EVENTUALLY(says(site.attempt("archive status"), code, texts));
}

}  // namespace tributary::sim::daemon
