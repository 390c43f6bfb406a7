// What is read from the archive: restored topics and hourly files.
#include <snappy.h>

#include "features/features.h"
#include "tributary/base/text.h"
#include "tributary/base/varint.h"
#include "world/bucket.h"
#include "world/kafka.h"
#include "world/requests.h"

namespace tributary::sim::daemon {
namespace {

enum class Wanted {
  kSoFar,    // while records are written
  kLive,     // all that nobody has deleted
  kDeleted,  // those too
};

class Restores final : public Workload {
 public:
  explicit Restores(Day& day) : day_(day), cluster_id_(day.metadata(day.region).cluster_id) {}

  // Nobody knows how far the archive is. But it has no holes.
  void do_chore(Dice& dice) override {
    const Topic topic = dice.pick(day_.ledger.topics());
    const Cluster& cluster = *dice.pick(day_.clusters());
    if (cluster.tool("restore {} --into never --cluster {} --dry-run", topic.name, cluster_id_))
      restore(cluster, topic, Wanted::kSoFar);
  }

  void audit() override {
    await_archive(day_, topic_names(day_));
    accept_unknown_ends();
    day_.insist(day_.region, "archive verify --deep");
    for (const Topic& topic : day_.ledger.topics())
      restore(*day_.dice.pick(day_.clusters()), topic, Wanted::kLive);
    restore(*day_.dice.pick(day_.clusters()), day_.dice.pick(day_.ledger.topics()), Wanted::kDeleted);
    restore_span();
    if (!day_.has(Feature::kDefaultTimes))
      day_.has(Feature::kTransactions) ? outlive_deletion() : outlive_retention();
  }

 private:
  // If a restored topic was deleted while all its replicas were recovering from a crash, none knows whether
  // it has the last records. No other finding is accepted.
  void accept_unknown_ends() const {
    const Outcome verified = day_.region.tool("archive verify");
    for (int number = 1; number <= count_; ++number) {
      const std::string start = fmt::format("tributary: restored{}-", number);
      Words lines = split(verified.errors, '\n');
      std::erase_if(lines, [&](const std::string& line) {
        return !line.starts_with(start) || line.contains("is normal");
      });
      const auto is_unknown_end = [](const std::string& line) {
        return line.contains("no replica has recorded where its log ended");
      };
      if (!lines.empty() && std::ranges::all_of(lines, is_unknown_end))
        day_.region.tool("archive verify restored{} --accept-gaps", number);
    }
  }

  void write_line(const std::string& topic, const std::string& line) const {
    // For a moment a broker may not know the new topic. Nothing is sent then.
    day_.eventually(
        "failed command",
        [&] { return run_tool(day_.region.command("produce " + topic), line + "\n").complaint(); }, kNotice);
  }

  void expect_restored_lines(const std::string& topic, std::string_view lines) const {
    day_.insist(day_.region, "restore {0} --into {0}.restored --wait", topic);
    const Outcome read = day_.insist(day_.region, "consume {}.restored -o :end --read-committed", topic);
    if (read.output != lines)
      found("lost", "the backup of {} should have {:?}, and has {:?}", topic, lines, read.output);
  }

  // Retention waits for a store that works.
  void outlive_retention() const {
    day_.insist(day_.region, "topic create brief -p 1 -c retention.ms=1 --if-not-exists");
    for (const char* line : {"a", "b"}) {
      write_line("brief", line);
      await_archive(day_, {"brief"});
    }
    expect_restored_lines("brief", "a\nb\n");
  }

  // A record behind an open transaction waits, and is uploaded when its topic is deleted.
  void outlive_deletion() const {
    day_.insist(day_.region, "topic create doomed -p 1 --if-not-exists");
    write_line("doomed", "a");
    await_archive(day_, {"doomed"});
    const Handle open = write_in_transaction(day_.region, "doomed");
    write_line("doomed", "b");
    os::sleep(2 * day_.archive_interval);
    for (const Json status = day_.region.tool("archive status --output json").json();
         const Json& topic : status["topics"]) {
      if (topic["topic"] == "doomed" && topic["lag"] == 0)
        found("health lies", "a record waits behind a transaction, and the archive has no lag");
    }
    day_.insist(day_.region, "topic delete doomed --if-exists");
    os::sleep(day_.archive_interval);
    expect_restored_lines("doomed", "a\nb\n");
  }

  // It has exactly the committed records before the time.
  void restore_span() {
    const TimestampMs until =
        wall_ms() -
        static_cast<TimestampMs>(day_.dice.below(static_cast<uint64_t>(os::now()) * 3)) / kMillisecond;
    if (!day_.region.tool("restore orders --into span --to {} --wait", until))
      return;  // it may have no record
    day_.eventually(
        "broken promise",
        [&] {
          const auto contents = read_topics(day_.region, {"span"});
          Complaint complaint = contents ? "" : contents.error().message;
          for (int32_t index = 0; complaint.empty() && index < std::ssize(contents->at("span")); ++index) {
            for (const Seen& seen : contents->at("span")[static_cast<size_t>(index)])
              if (seen.timestamp >= until || seen.offset < day_.ledger.trimmed_until({"orders", index}))
                found("changed", "the restored span has a later or trimmed record at offset {}", seen.offset);
            complaint =
                day_.ledger.check_log({"the restored span",
                                       {"orders", index},
                                       contents->at("span")[static_cast<size_t>(index)],
                                       0,
                                       INT64_MAX,
                                       [until](const Record& record) { return record.timestamp >= until; }});
          }
          return complaint;
        },
        kStall);
  }

  void restore(const Cluster& cluster, const Topic& topic, Wanted wanted) {
    const bool is_whole = wanted != Wanted::kSoFar;
    const std::string target = fmt::format("restored{}", ++count_);
    // If the archive has grown since the restore ended, the command refuses to call it done, and says what to
    // do.
    day_.eventually("failed command", [&] {
      const std::string line =
          fmt::format("restore {} --into {} --cluster {} --wait{}", topic.name, target, cluster_id_,
                      wanted == Wanted::kDeleted ? " --include-deleted" : "");
      const Outcome done = run_tool(cluster.command(line), {}, 20 * kMinute);
      if (done.code < 0) found("no way out", "tributary {} does not end: {}", line, done.errors);
      if (!is_whole && done.errors.find(kRestoreIsOutdated) != std::string::npos)
        cluster.tool("topic delete {}", target);
      return done.complaint();
    });
    day_.eventually(
        "broken promise",
        [&] {
          const auto contents = read_topics(cluster, {target});
          if (!contents) return contents.error().message;
          const auto& partitions = contents->at(target);
          if (is_whole && std::ssize(partitions) < topic.partitions) return target + " lacks partitions";
          for (int32_t index = 0; index < std::ssize(partitions); ++index) {
            Complaint complaint = check({topic.name, index}, "the restored topic " + target,
                                        partitions[static_cast<size_t>(index)], wanted);
            if (!complaint.empty()) return complaint;
          }
          return Complaint();
        },
        kStall);
    if (is_whole) expect_no_false_repeat(cluster, {target, 0});
    day_.insist(cluster, "topic delete {} --if-exists", target);
  }

  void expect_nothing_deleted(const Partition& partition, const std::string& reader,
                              const std::vector<Seen>& records) const {
    if (!records.empty() && records.front().offset < day_.ledger.trimmed_until(partition))
      found("changed", "{} has the trimmed offset {}", reader, records.front().offset);
    if (!day_.ledger.topic(partition.first).is_compacted) return;
    std::set<std::string> with_values;
    for (const Seen& seen : records) {
      if (seen.value) with_values.insert(seen.key);
      if (!seen.value && with_values.contains(seen.key))
        found("changed", "{} has a value that the tombstone at offset {} has deleted", reader, seen.offset);
    }
  }

  // The marker of a producer's last transaction may come after the last object.
  Complaint check(const Partition& partition, const std::string& reader, const std::vector<Seen>& records,
                  Wanted wanted) {
    if (wanted == Wanted::kLive) expect_nothing_deleted(partition, reader, records);
    if (wanted != Wanted::kSoFar)
      return day_.ledger.check_log(
          {.reader = reader,
           .partition = partition,
           .records = records,
           .kept_from = wanted == Wanted::kLive ? day_.ledger.trimmed_until(partition) : 0});
    const Offset end = records.empty() ? 0 : records.back().offset + 1;
    std::map<std::string, const Transaction*> last;
    for (const auto& [offset, record] : day_.ledger.placed(partition)) {
      if (offset < end && record->transaction != nullptr)
        last[record->transaction->transactional_id] = record->transaction;
    }
    return day_.ledger.check_log({reader, partition, records, 0, end, [&](const Record& record) {
                                    return record.transaction != nullptr &&
                                           last[record.transaction->transactional_id] == record.transaction;
                                  }});
  }

  Day& day_;
  const std::string cluster_id_;
  int count_ = 0;
};

// Knows just enough of Avro for the rows of topics without a schema.
class AvroReader {
 public:
  explicit AvroReader(std::string_view bytes) : rest_(bytes) {}

  void read_file(std::map<Partition, std::vector<Seen>>& rows) {
    constexpr size_t kMagic = 4, kMarker = 16, kChecksum = 4;
    take(kMagic);
    for (int64_t entries = 0; (entries = number()) > 0;) {
      for (int64_t left = 2 * entries; left > 0; --left) bytes();
    }
    for (take(kMarker); !rest_.empty(); take(kMarker)) {
      const int64_t count = number();
      const std::string_view packed = bytes();
      std::string plain;
      if (!snappy::Uncompress(packed.data(), packed.size() - kChecksum, &plain))
        found("changed", "an hourly file has a damaged block");
      AvroReader block(plain);
      for (int64_t left = count; left > 0; --left) block.read_row(rows);
    }
  }

 private:
  void read_row(std::map<Partition, std::vector<Seen>>& rows) {
    const std::string topic(bytes());
    Seen& seen = rows[{topic, static_cast<int32_t>(number())}].emplace_back();
    seen.offset = number();
    seen.timestamp = number();
    seen.key = nullable().value_or("");
    seen.value = nullable();
    for (int64_t headers = 0; (headers = number()) > 0;) {
      for (; headers > 0; --headers) {
        const bool is_id = bytes() == "id";
        if (const auto value = nullable(); is_id) seen.id = id_in(as_bytes(value.value()));
      }
    }
  }

  std::string_view take(size_t size) {
    if (size > rest_.size()) found("changed", "an hourly file is cut");
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }
  int64_t number() {
    uint64_t value = 0;
    for (int shift = 0;; shift += 7) {
      const auto byte = static_cast<uint8_t>(take(1)[0]);
      value |= uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return unzigzag64(value);
    }
  }
  std::string_view bytes() { return take(static_cast<size_t>(number())); }
  std::optional<std::string> nullable() {
    return number() == 0 ? std::nullopt : std::optional<std::string>(bytes());
  }

  std::string_view rest_;
};

class HourlyFiles final : public Workload {
 public:
  explicit HourlyFiles(Day& day) : day_(day) {}

  // All clocks jump, so that the last hour is over without the wait.
  void audit() override {
    await_archive(day_, topic_names(day_));
    say("two hours pass at once");
    os::current_process().machine.wall_offset += 2 * kHour;
    for (const Cluster* cluster : day_.clusters()) {
      for (Node* node : cluster->nodes) node->machine.wall_offset += 2 * kHour;
    }
    for (const Cluster* cluster : day_.clusters()) {
      if (cluster != &day_.region && (!day_.has(Feature::kMirrors) || day_.has_failed_over)) continue;
      const std::string folder = "hourly/" + day_.metadata(*cluster).cluster_id;
      day_.eventually(
          "lost", [&] { return check(folder, "the hourly files of " + cluster->name); },
          kRecovery + 3 * day_.archive_interval);
    }
  }

 private:
  Complaint check(const std::string& folder, const std::string& reader) {
    std::map<Partition, std::vector<Seen>> rows;
    for (const auto& [key, bytes] : bucket().objects.objects()) {
      if (key.starts_with(folder) && key.ends_with(".avro"))
        AvroReader(as_text(ByteView(bytes))).read_file(rows);
    }
    for (const auto& [partition, end] : day_.ledger.ends()) {
      std::vector<Seen>& records = rows[partition];
      std::ranges::sort(records, {}, &Seen::offset);
      if (const auto twice = std::ranges::adjacent_find(records, {}, &Seen::offset); twice != records.end())
        found("doubled", "{} have offset {} of {} twice", reader, twice->offset, partition);
      const Ledger::Log log{.reader = reader,
                            .partition = partition,
                            .records = records,
                            .kept_from = day_.ledger.trimmed_until(partition)};
      if (Complaint complaint = day_.ledger.check_log(log); !complaint.empty()) return complaint;
    }
    return {};
  }

  Day& day_;
};

}  // namespace

Work run_restores(Day& day) { return std::make_unique<Restores>(day); }
Work run_hourly_files(Day& day) { return std::make_unique<HourlyFiles>(day); }

}  // namespace tributary::sim::daemon
