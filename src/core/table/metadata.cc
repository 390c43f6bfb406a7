#include "tributary/table/metadata.h"

#include <fmt/format.h>

#include "rows.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/time_text.h"
#include "tributary/reports/report.h"

namespace tributary::table {
namespace {

using formats::TableField;
using nlohmann::json;
using Properties = std::map<std::string, std::string>;

constexpr const char* kStateProperty = "tributary.state";
constexpr int32_t kStateFormat = 1;
constexpr std::string_view kKindNames[] = {"records", "latest"};

// ---- schemas

json type_json(const TableField& field);

json struct_json(const std::vector<TableField>& fields) {
  json list = json::array();
  for (const TableField& one : fields)
    list.push_back(
        {{"id", one.id}, {"name", one.name}, {"required", one.is_required}, {"type", type_json(one)}});
  return {{"type", "struct"}, {"fields", std::move(list)}};
}

json type_json(const TableField& field) {
  if (field.type == "struct") return struct_json(field.fields);
  if (field.fields.empty()) return field.type;
  json type = {{"type", field.type}};
  for (const TableField& part : field.fields) {
    type[part.name] = type_json(part);
    type[part.name + "-id"] = part.id;
    if (part.name != "key") type[part.name + "-required"] = part.is_required;
  }
  return type;
}

const json& member(const json& object, const std::string& name) {
  static const json kNull;
  const auto found = object.find(name);
  return found == object.end() ? kNull : *found;
}

std::optional<int32_t> id_in(const json& number) {
  const bool is_id = number.is_number_unsigned() && number <= INT32_MAX / 2;
  return is_id ? std::optional(number.get<int32_t>()) : std::nullopt;
}

bool read_type(const json& type, TableField& into) {
  into.type = type.is_string() ? type.get<std::string>() : text_member(type, "type");
  const auto add = [&](const json& id, const std::string& name, bool is_required, const json& inner) {
    return id_in(id) && read_type(inner, into.fields.emplace_back(*id_in(id), name, "", is_required));
  };
  const auto add_part = [&](const std::string& name) {
    return add(member(type, name + "-id"), name, member(type, name + "-required") != false,
               member(type, name));
  };
  if (into.type == "list") return add_part("element");
  if (into.type == "map") return add_part("key") && add_part("value");
  if (into.type != "struct") return type.is_string();
  return std::ranges::all_of(member(type, "fields"), [&](const json& one) {
    return add(member(one, "id"), text_member(one, "name"), member(one, "required") == true,
               member(one, "type"));
  });
}

// ---- the form of the file

struct StoredPosition : Position {
  void cells(auto& f) {
    int32_t number = raw(epoch);
    f.cells(start, next, list_from, number, earlier_end);
    epoch = LeaderEpoch{number};
  }
};

struct StoredCheckpoint : Checkpoint {
  void cells(auto& f) { f.cells(version, time, manifest_list); }
};

struct StoredState {
  int32_t format = 0;
  int64_t version = 0;
  Uuid topic_id = {};
  std::vector<Uuid> ancestors = {}, former_topics = {};
  bool is_stopped = false;
  TimestampMs written_until = 0, complete_until = 0;
  int64_t unparsed = 0;
  StoredCheckpoint checkpoint = {}, swept = {};
  reports::RawJson columns = {};
  std::vector<StoredPosition> positions = {};

  void fields(auto& f) {
    f("format", format, "version", version, "topic_id", topic_id, "ancestors", ancestors);
    f("former_topics", former_topics, "stopped", is_stopped, "written_until", written_until);
    f("complete_until", complete_until, "unparsed", unparsed, "checkpoint", checkpoint, "swept", swept);
    f("columns", columns, "positions", positions);
  }
};

struct StoredSnapshot {
  int64_t id = 0, parent = 0, version = 0;
  TimestampMs time = 0;
  int32_t schema_id = 0;
  std::string manifest_list;
  Properties summary;

  void fields(auto& f) {
    f("snapshot-id", id, "sequence-number", version, "timestamp-ms", time, "schema-id", schema_id);
    if (f.has(parent != 0)) f("parent-snapshot-id", parent);
    f("manifest-list", manifest_list, "summary", summary);
  }
};

struct StoredVersion {
  TimestampMs time = 0;
  std::string file;

  void fields(auto& f) { f("timestamp-ms", time, "metadata-file", file); }
};

// The part that is read again. The rest is derived from it.
struct StoredTable {
  std::string uuid, location;
  TimestampMs updated = 0;
  Properties properties = {};
  std::vector<reports::RawJson> schemas = {};
  std::vector<StoredSnapshot> snapshots = {};
  std::vector<StoredVersion> log = {};

  void fields(auto& f) {
    f("table-uuid", uuid, "location", location, "last-updated-ms", updated, "properties", properties);
    f("schemas", schemas, "snapshots", snapshots, "metadata-log", log);
  }
};

struct LoggedSnapshot {
  TimestampMs time = 0;
  int64_t id = 0;

  void fields(auto& f) { f("timestamp-ms", time, "snapshot-id", id); }
};

struct WholeTable {
  const Metadata& table;
  StoredTable stored;

  void fields(reports::Writer& f) {
    using reports::RawJson;
    const Snapshot& current = table.current();
    std::vector<LoggedSnapshot> log;
    log.reserve(table.snapshots.size());
    for (const Snapshot& one : table.snapshots) log.push_back({one.time, one.id});
    f("format-version", 2);
    stored.fields(f);
    f("last-sequence-number", current.version, "current-snapshot-id", current.id, "snapshot-log", log);
    f("refs", RawJson{fmt::format(R"({{"main":{{"snapshot-id":{},"type":"branch"}}}})", current.id)});
    f("current-schema-id", table.schemas.rbegin()->first, "last-column-id", highest_field_id(table.fields()));
    f("default-spec-id", 0, "last-partition-id", kPartitionFieldId, "partition-specs",
      RawJson{fmt::format(R"([{{"spec-id":0,"fields":{}}}])", partition_fields_json(table.kind))});
    f("default-sort-order-id", 0, "sort-orders", RawJson{R"([{"order-id":0,"fields":[]}])"});
  }
};

void for_each_total(auto& snapshot, const auto& visit) {
  const auto each = [&](std::string_view what, auto& amount) {
    visit(fmt::format("{}-data-files", what), amount.files);
    visit(fmt::format("{}-records", what), amount.rows);
    visit(fmt::format("{}-files-size", what == "deleted" ? "removed" : what), amount.bytes);
  };
  each("added", snapshot.added);
  each("deleted", snapshot.deleted);
  each("total", snapshot.total);
}

StoredSnapshot stored_form(const Snapshot& one, const std::string& location) {
  Properties summary{{"operation", one.operation},
                     {"total-delete-files", "0"},
                     {"total-equality-deletes", "0"},
                     {"total-position-deletes", "0"}};
  for_each_total(one, [&](const std::string& name, int64_t number) {
    if (number != 0 || name.starts_with("total")) summary[name] = std::to_string(number);
  });
  return {one.id,
          one.parent,
          one.version,
          one.time,
          one.schema_id,
          location + '/' + one.manifest_list,
          std::move(summary)};
}

Snapshot snapshot_of(StoredSnapshot& stored) {
  Snapshot one{stored.id,
               stored.parent,
               stored.version,
               stored.time,
               stored.schema_id,
               relative_name(stored.manifest_list),
               stored.summary["operation"],
               {},
               {},
               {}};
  for_each_total(one, [&](const std::string& name, int64_t& number) {
    number = parse_number<int64_t>(stored.summary[name]).value_or(0);
  });
  return one;
}

Properties properties_of(const Metadata& table) {
  StoredState state{kStateFormat,        table.version,      table.topic_id,      table.ancestors,
                    table.former_topics, table.is_stopped,   table.written_until, table.complete_until,
                    table.unparsed,      {table.checkpoint}, {table.swept},       {table.names.to_json()}};
  for (const Position& position : table.positions) state.positions.push_back({position});
  // Without gc.enabled=false, a job that maintains all tables of a bucket could delete files.
  Properties properties{{"gc.enabled", "false"},
                        {"tributary.table", std::string(name_of(table.kind))},
                        {kStateProperty, reports::to_text(state)}};
  if (table.complete_until > 0) properties["tributary.complete-until"] = to_rfc3339(table.complete_until);
  return properties;
}

Status read_state(const std::string& text, Metadata& table) {
  StoredState state;
  if (!reports::Reader().read(text, state) || state.format != kStateFormat)
    return fail(Errc::kCorruption, "another program, or a later version of Tributary, has written it");
  TRIBUTARY_ASSIGN(table.names, formats::ColumnNames::parse(state.columns.text));
  table.version = state.version;
  table.topic_id = state.topic_id;
  table.ancestors = std::move(state.ancestors);
  table.former_topics = std::move(state.former_topics);
  table.is_stopped = state.is_stopped;
  table.positions.assign(state.positions.begin(), state.positions.end());
  table.written_until = state.written_until;
  table.complete_until = state.complete_until;
  table.unparsed = state.unparsed;
  table.checkpoint = state.checkpoint;
  table.swept = state.swept;
  return {};
}

}  // namespace

std::string_view name_of(Kind kind) { return kKindNames[static_cast<size_t>(kind)]; }

std::optional<Kind> kind_named(std::string_view name) {
  const auto* found = std::ranges::find(kKindNames, name);
  return found == std::end(kKindNames) ? std::nullopt : std::optional(static_cast<Kind>(found - kKindNames));
}

std::string schema_json(int32_t id, const std::vector<TableField>& fields) {
  json schema = struct_json(fields);
  schema["schema-id"] = id;
  return json_text(schema);
}

std::string partition_fields_json(Kind kind) {
  const bool is_by_day = kind == Kind::kRecords;
  return fmt::format(R"([{{"name":"{}","transform":"{}","source-id":{},"field-id":{}}}])",
                     partition_field_name(kind), is_by_day ? "day" : "identity",
                     is_by_day ? kTimestampId : kPartitionId, kPartitionFieldId);
}

std::string version_name(int64_t version) { return fmt::format("{:012}.metadata.json", version); }

std::optional<int64_t> version_in(std::string_view key) {
  const std::string_view name = key.substr(key.rfind('/') + 1);
  return name.size() > 12 && (name[12] == '-' || name[12] == '.') ? parse_number<int64_t>(name.substr(0, 12))
                                                                  : std::nullopt;
}

std::string relative_name(std::string_view url) {
  return std::string(url.substr(url.substr(0, url.rfind('/')).rfind('/') + 1));
}

std::string to_json(const Metadata& metadata, const std::string& versions_url) {
  WholeTable whole{metadata, {metadata.uuid, metadata.location, metadata.updated, properties_of(metadata)}};
  for (const auto& [id, fields] : metadata.schemas) whole.stored.schemas.push_back({schema_json(id, fields)});
  for (const Snapshot& one : metadata.snapshots)
    whole.stored.snapshots.push_back(stored_form(one, metadata.location));
  for (const auto& [version, time] : metadata.log)
    whole.stored.log.push_back({time, versions_url + version_name(version)});
  return reports::to_text(whole);
}

Result<Metadata> parse_metadata(std::string_view text) {
  const auto malformed = fail(Errc::kCorruption, "it is not the metadata of a table");
  StoredTable stored;
  if (!reports::Reader().read(text, stored) || stored.schemas.empty() || stored.snapshots.empty())
    return malformed;
  Metadata table;
  TRIBUTARY_TRY(read_state(stored.properties[kStateProperty], table));
  const auto kind = kind_named(stored.properties["tributary.table"]);
  if (!kind || stored.uuid.empty() || stored.uuid.contains('/')) return malformed;
  table.kind = *kind;
  table.uuid = std::move(stored.uuid);
  table.location = std::move(stored.location);
  table.updated = stored.updated;
  for (const reports::RawJson& one : stored.schemas) {
    const json schema = read_json(one.text);
    const auto id = id_in(member(schema, "schema-id"));
    TableField root;
    if (!id || !read_type(schema, root)) return malformed;
    table.schemas[*id] = std::move(root.fields);
  }
  for (StoredSnapshot& one : stored.snapshots) table.snapshots.push_back(snapshot_of(one));
  for (const auto& [time, file] : stored.log) table.log[version_in(file).value_or(0)] = time;
  return table;
}

}  // namespace tributary::table
