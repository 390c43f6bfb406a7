// Iceberg tables of all topics, in the region and of the mirrors in the central cluster.
#include "features/features.h"
#include "unit/table/table_reader.h"
#include "world/bucket.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

class IcebergTables final : public Workload {
 public:
  // Some tables begin later, with a backfill.
  explicit IcebergTables(Day& day) : day_(day) {
    for (const Topic& topic : day.ledger.topics())
      if (day.dice.one_in(2)) enable(day.region, topic);
  }

  // At any time, all snapshots of a table can be read, and it has no record twice.
  void await(const Ends&) override {
    for (const Cluster* cluster : clusters_with_tables()) {
      for (const Topic& topic : day_.ledger.topics()) {
        enable(*cluster, topic);
        std::ignore = rows_of(*cluster, topic);
      }
    }
  }

  void audit() override {
    for (const Cluster* cluster : clusters_with_tables()) {
      for (const Topic& topic : day_.ledger.topics()) {
        enable(*cluster, topic);
        day_.eventually("lost", [&] { return check(*cluster, topic); }, kRecovery + kMinute);
        day_.insist(*cluster, "table verify {}", topic.name);
      }
      day_.insist(*cluster, "table list");
    }
  }

 private:
  using Rows = std::map<int32_t, std::vector<Seen>>;

  std::vector<Cluster*> clusters_with_tables() const {
    return day_.has(Feature::kMirrors) && !day_.has_failed_over ? day_.clusters() : std::vector{&day_.region};
  }

  void enable(const Cluster& cluster, const Topic& topic) {
    if (!cluster_ids_.contains(&cluster)) cluster_ids_[&cluster] = day_.metadata(cluster).cluster_id;
    if (enabled_.contains({&cluster, topic.name})) return;
    if (cluster.tool("topic alter-config {} --set tributary.table={}", topic.name,
                     topic.is_compacted ? "latest" : "records"))
      enabled_.emplace(&cluster, topic.name);
  }

  Rows rows_of(const Cluster& cluster, const Topic& topic) const {
    using table::test::bytes_in;
    std::vector<Json> stored;
    try {
      const std::string folder = fmt::format("tables/{}/{}/metadata/", cluster_ids_.at(&cluster), topic.name);
      stored = table::test::TableContent(bucket().objects.objects(), folder).rows;
    } catch (const std::exception& error) {
      found("changed", "the table {} of {} cannot be read: {}", topic.name, cluster.name, error.what());
    }
    Rows rows;
    for (const Json& row : stored) {
      std::vector<Seen>& partition = rows[row["partition"].get<int32_t>()];
      Seen seen{row["offset"].get<Offset>(),
                0,
                row["key_bytes"].is_null() ? "" : bytes_in(row["key_bytes"]),
                {},
                row["timestamp"].get<TimestampMs>() / 1000};
      if (row["tombstone"] == false)
        seen.value = bytes_in(row[row["value_bytes"].is_null() ? "value_text" : "value_bytes"]);
      for (const Json& header : row["headers"])
        if (header["key"] == "id") seen.id = id_in(as_bytes(bytes_in(header["value"])));
      if (!partition.empty() && partition.back().offset == seen.offset)
        found("doubled", "the table {} of {} has offset {} twice", topic.name, cluster.name, seen.offset);
      partition.push_back(std::move(seen));
    }
    return rows;
  }

  Complaint check(const Cluster& cluster, const Topic& topic) {
    enable(cluster, topic);
    const std::string reader = fmt::format("the table {} of {}", topic.name, cluster.name);
    Rows rows = rows_of(cluster, topic);
    for (int32_t index = 0; index < topic.partitions; ++index) {
      const Partition partition{topic.name, index};
      const Ledger::Log log{.reader = reader,
                            .partition = partition,
                            .records = rows[index],
                            .kept_from = day_.ledger.trimmed_until(partition)};
      Complaint complaint = topic.is_compacted ? check_latest(log) : day_.ledger.check_log(log);
      if (!complaint.empty()) return complaint;
    }
    return {};
  }

  Complaint check_latest(const Ledger::Log& log) {
    std::map<std::string, Offset> wanted, stored;
    for (const auto& [offset, record] : day_.ledger.placed(log.partition)) {
      if (!record->is_committed()) continue;
      record->value&& offset >= log.kept_from ? void(wanted[record->key] = offset)
                                              : void(wanted.erase(record->key));
    }
    for (const Seen& seen : log.records) {
      day_.ledger.recognize(log.reader, seen);
      if (seen.offset >= log.kept_from && !stored.emplace(seen.key, seen.offset).second)
        found("doubled", "{} has two rows with the key {}", log.reader, seen.key);
    }
    return stored == wanted ? ""
                            : fmt::format("{} has {} in partition {}, and not {}", log.reader, stored,
                                          log.partition.second, wanted);
  }

  Day& day_;
  std::map<const Cluster*, std::string> cluster_ids_;
  std::set<std::pair<const Cluster*, std::string>> enabled_;
};

}  // namespace

Work run_tables(Day& day) { return std::make_unique<IcebergTables>(day); }

}  // namespace tributary::sim::daemon
