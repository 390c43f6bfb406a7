#include "tables/table_report.h"

#include <spdlog/spdlog.h>

#include "archive/archive_cache.h"
#include "archive/archive_report.h"
#include "archive/archive_status.h"
#include "archive/hold_watch.h"
#include "archive/shard_archive.h"
#include "tables/table_checks.h"
#include "tables/table_writers.h"
#include "tributary/config/archive_store.h"
#include "tributary/control/protected_topics.h"

namespace tributary::broker {

namespace {

void tell_archived_partitions(TableService& tables, const std::string&, const reports::TakeParts& done) {
  gather_archive_lags(tables.archive, [done](const std::vector<ArchiveLag>& lags) {
    reports::List<reports::ArchivedPartition> led;
    for (const ArchiveLag& lag : lags) {
      if (!lag.has_table || lag.archived < 0) continue;
      led.items.push_back({lag.topic_id,
                           lag.partition,
                           raw(lag.epoch),
                           lag.archived,
                           {lag.expected.from, lag.expected.until},
                           lag.complete,
                           lag.copied,
                           lag.told});
    }
    done(in_parts(std::move(led)));
  });
}

void on_first_table_shard(TableService& tables, std::function<void(Shard&)> tell) {
  Shard& shard = *tables.archive.node.shards[0];
  shard.post([&shard, tell = std::move(tell)] { tell(shard); });
}

void tell_written_tables(TableService& tables, const std::string&, const reports::TakeParts& done) {
  on_first_table_shard(tables, [&tables, done](Shard& shard) {
    reports::List<reports::TableFacts> all{tables.writers->facts()};
    for (const auto& [topic, kind] : shard.archive().tables().all())
      all.items.push_back({topic, std::string(name_of(kind)), "starting"});
    done(in_parts(std::move(all)));
  });
}

void tell_verification(TableService& tables, const std::string& question, const reports::TakeParts& done) {
  const auto [topic, token] = reports::kVerifyTable.read(question);
  if (const auto place = tables.place_of(topic); !place)
    return done(reports::as_fault(place.error().message));
  const auto ended = tables.checks->poll(topic, token);
  if (!ended) {
    reports::VerifiedTable running;
    running.delay = tables.archive.store->delay();
    return done(in_parts(running));
  }
  if (!*ended) return done(reports::as_fault(ended->error().message));
  const table::Verification& one = **ended;
  done(in_parts(reports::VerifiedTable{{one.examples},
                                       true,
                                       one.rows,
                                       one.matched,
                                       one.missing,
                                       one.duplicated,
                                       one.unexpected,
                                       one.unchecked}));
}

// ---- what the store knows

using TableAnswer = Result<reports::Parts> (*)(TableService&, const std::string& question);

template <TableAnswer kAnswer>
void tell_from_store(TableService& tables, const std::string& question, const reports::TakeParts& done) {
  tables.archive.cache->run([&tables, question, done] {
    auto parts = kAnswer(tables, question);
    done(parts ? std::move(*parts) : reports::as_fault(parts.error().message));
  });
}

Result<reports::Parts> stored_tables(TableService& tables, const std::string&) {
  TRIBUTARY_ASSIGN(auto names, table::list_tables(*tables.archive.store, tables.archive.node.cluster_id));
  return in_parts(reports::List<std::string>{std::move(names)});
}

void add_table_columns(const std::vector<formats::TableField>& fields, const std::string& parent,
                       std::vector<reports::TableColumn>& columns) {
  constexpr size_t kLongestColumnName = 1000;
  for (const formats::TableField& field : fields) {
    const std::string name = (parent + field.name).substr(0, kLongestColumnName);
    columns.push_back({field.id, name, field.type});
    add_table_columns(field.fields, name + '.', columns);
  }
}

Result<reports::Parts> stored_table(TableService& tables, const std::string& question) {
  constexpr size_t kMostFormerTables = 20;
  TRIBUTARY_ASSIGN(const table::Place place, tables.place_of(reports::kStoredTable.read(question).topic));
  TRIBUTARY_ASSIGN(const table::Head head, table::read_head(place));
  reports::StoredTable stored;
  if (head.text.empty()) return in_parts(stored);
  TRIBUTARY_ASSIGN(const table::Metadata metadata, table::parse_head(place, head));
  TRIBUTARY_ASSIGN(const std::string root, place.store.url());
  stored.facts = facts_of(place.topic, metadata);
  stored.location = metadata.location;
  stored.metadata_location = root + place.version_key(head.version);
  stored.snapshots = std::ssize(metadata.snapshots);
  add_table_columns(metadata.fields(), "", stored.items);
  reports::Parts parts = in_parts(stored, stored.items);
  TRIBUTARY_ASSIGN(const auto former, table::find_former_tables(place, metadata.uuid, kMostFormerTables));
  for (const std::string& key : former) stored.former_locations.push_back(root + key);
  parts.push_back(to_text(stored));
  return parts;
}

Result<reports::Parts> drop_stored_table(TableService& tables, const std::string& question) {
  TRIBUTARY_ASSIGN(const table::Place place, tables.place_of(reports::kDropTable.read(question).topic));
  TRIBUTARY_TRY(tables.archive.hold_watch->allow_writes());
  TRIBUTARY_TRY(table::drop_table(place));
  spdlog::warn("an operator has dropped the table {}", place.topic);
  tables.writers->wake(place.topic);
  return in_parts(reports::List<>{});
}

void tell_dropped(TableService& tables, const std::string& question, const reports::TakeParts& done) {
  on_first_table_shard(tables, [&tables, question, done](Shard& shard) {
    const std::string topic = reports::kDropTable.read(question).topic;
    if (shard.archive().tables().kind_of(topic))
      return done(reports::as_fault("its topic still asks for a table; set tributary.table=none first"));
    if (control::is_protected(topic, shard.image()->find_config(control::ResourceType::kTopic, topic)))
      return done(reports::as_fault("its topic is protected; set tributary.protected=false for it first"));
    tell_from_store<drop_stored_table>(tables, question, done);
  });
}

struct TableQuestion {
  std::string_view name;
  void (*answer)(TableService&, const std::string&, const reports::TakeParts&);
  bool needs_store = false;
};
constexpr TableQuestion kTableQuestions[] = {
    {reports::kArchivedPartitions.ask, tell_archived_partitions},
    {reports::kWrittenTables.ask, tell_written_tables},
    {reports::kStoredTables.ask, tell_from_store<stored_tables>, true},
    {reports::kStoredTable.ask, tell_from_store<stored_table>, true},
    {reports::kVerifyTable.ask, tell_verification},
    {reports::kDropTable.ask, tell_dropped}};

}  // namespace

void answer_table_question(Shard& shard, TableService& tables, const std::string& question,
                           const reports::TakeParts& done) {
  if (!tables.writers)
    return done(
        reports::as_fault(fmt::format("tables need an archive; set {}", config::kAnyArchiveStoreSetting)));
  const auto* known = std::ranges::find(kTableQuestions, reports::understood<reports::Asking<>>(question).ask,
                                        &TableQuestion::name);
  if (known == std::end(kTableQuestions)) return done(reports::as_fault(reports::kUnknownQuestion));
  known->answer(tables, question, known->needs_store ? with_slow_report(shard, done) : done);
}

bool changes_table(std::string_view question) {
  return reports::understood<reports::Asking<>>(question).ask == reports::kDropTable.ask;
}

}  // namespace tributary::broker
