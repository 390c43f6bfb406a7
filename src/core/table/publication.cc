#include "publication.h"

#include <fmt/format.h>

#include "tributary/base/json.h"

namespace tributary::table {
namespace {

using nlohmann::json;

// The catalog numbers the schemas itself.
constexpr const char* kSchemaProperty = "tributary.schema-id";
constexpr const char* kCompleteProperty = "tributary.complete-until";

int64_t number_in(const json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_integer() ? found->get<int64_t>() : -1;
}

// The catalog writes a metadata file of its own for each change, and deletes those in the log. So the log
// must not name the brokers' files.
json published_form(const Metadata& table) {
  json form = read_json(to_json(table, ""));
  form["metadata-log"] = json::array();
  json& properties = form["properties"];
  properties.erase("tributary.state");
  properties[kSchemaProperty] = std::to_string(table.schemas.rbegin()->first);
  properties["write.metadata.delete-after-commit.enabled"] = "true";
  properties["write.metadata.previous-versions-max"] = "10";
  return form;
}

json set_property(const char* name, const std::string& value) {
  return {{"action", "set-properties"}, {"updates", {{name, value}}}};
}

json schema_updates(const json& ours, const Published& theirs) {
  const std::string id = text_member(ours["properties"], kSchemaProperty);
  if (theirs.properties.at(kSchemaProperty) == id) return json::array();
  return {{{"action", "add-schema"},
           {"schema", ours["schemas"].back()},
           {"last-column-id", ours["last-column-id"]}},
          {{"action", "set-current-schema"}, {"schema-id", -1}},
          set_property(kSchemaProperty, id)};
}

json snapshot_updates(const json& ours, const Published& theirs) {
  json updates = json::array();
  std::map<int64_t, std::string> expired = theirs.manifest_lists;
  for (json one : ours["snapshots"]) {
    expired.erase(number_in(one, "snapshot-id"));
    if (number_in(one, "sequence-number") <= theirs.last_version) continue;
    one["schema-id"] = theirs.schema_id;
    // Java's catalogs refuse times that go back.
    one["timestamp-ms"] = std::max(number_in(one, "timestamp-ms"), theirs.updated);
    updates.push_back({{"action", "add-snapshot"}, {"snapshot", std::move(one)}});
  }
  if (const int64_t current = number_in(ours, "current-snapshot-id"); current != theirs.current)
    updates.push_back(
        {{"action", "set-snapshot-ref"}, {"ref-name", "main"}, {"type", "branch"}, {"snapshot-id", current}});
  // Some catalogs take only one ID in each update.
  for (const auto& [id, list] : expired)
    updates.push_back({{"action", "remove-snapshots"}, {"snapshot-ids", json::array({id})}});
  const std::string complete = text_member(ours["properties"], kCompleteProperty);
  if (complete == theirs.properties.at(kCompleteProperty)) return updates;
  updates.push_back(
      complete.empty() ? json{{"action", "remove-properties"}, {"removals", json::array({kCompleteProperty})}}
                       : set_property(kCompleteProperty, complete));
  return updates;
}

constexpr std::string_view kWayOut =
    "drop the table in that catalog, without PURGE, and it is registered again";

// Creating the table instead would give its fields other IDs.
Status add_table(const Table& table, OutsideCatalog& catalog, const std::string& root) {
  const std::string key = table.key_of("metadata/published.metadata.json");
  TRIBUTARY_TRY(table.place().store.replace(key, as_bytes(json_text(published_form(table.metadata())))));
  Status added = catalog.add(table.place().topic, root + key);
  // The catalog has an entry of this name, and cannot load it.
  if (added || (added.error().code != Errc::kExists && added.error().code != Errc::kNotFound)) return added;
  return fail(Errc::kExists, fmt::format("{}. If the name is taken, {}", added.error().message, kWayOut));
}

Status update_table(const Table& table, OutsideCatalog& catalog, Published theirs) {
  if (!std::ranges::all_of(theirs.manifest_lists,
                           [](const auto& one) { return version_in(one.second).has_value(); }))
    return fail(Errc::kExists,
                fmt::format("another program has committed to the table in the catalog; {}", kWayOut));
  if (theirs.last_version > table.metadata().current().version) return {};  // another broker has taken over
  const json ours = published_form(table.metadata());
  for (const auto step : {schema_updates, snapshot_updates}) {
    const json updates = step(ours, theirs);
    if (updates.empty()) continue;
    const json requirements = {
        {{"type", "assert-table-uuid"}, {"uuid", theirs.uuid}},
        {{"type", "assert-ref-snapshot-id"}, {"ref", "main"}, {"snapshot-id", theirs.current}},
        {{"type", "assert-current-schema-id"}, {"current-schema-id", theirs.schema_id}}};
    const std::string request = json_text(json{{"requirements", requirements}, {"updates", updates}});
    TRIBUTARY_ASSIGN(theirs, catalog.update(table.place().topic, request).and_then(read_published));
  }
  if (theirs.current == table.metadata().current().id) return {};
  return fail(Errc::kCorruption, "the catalog has accepted a snapshot, but does not show it");
}

}  // namespace

Result<Published> read_published(const std::string& response) {
  json whole = read_json(response);
  if (!whole.is_object() || text_member(whole["metadata"], "table-uuid").empty())
    return fail(Errc::kCorruption, "the catalog's response has no table metadata");
  json& table = whole["metadata"];
  Published found{text_member(table, "table-uuid"),
                  text_member(table, "location"),
                  {},
                  number_in(table, "current-schema-id"),
                  number_in(table, "last-sequence-number"),
                  number_in(table, "current-snapshot-id"),
                  number_in(table, "last-updated-ms"),
                  {}};
  for (const char* name : {kSchemaProperty, kCompleteProperty})
    found.properties[name] = text_member(table["properties"], name);
  for (const json& one : table["snapshots"])
    found.manifest_lists[number_in(one, "snapshot-id")] = text_member(one, "manifest-list");
  return found;
}

Status publish(const Table& table, OutsideCatalog& catalog) {
  const Place& place = table.place();
  TRIBUTARY_ASSIGN(const std::string root, place.store.url());
  Result<Published> theirs = catalog.load(place.topic).and_then(read_published);
  if (!theirs && theirs.error().code != Errc::kNotFound) return tl::unexpected(theirs.error());
  if (theirs && !theirs->location.starts_with(root + place.folder())) {
    if (!table.exists()) return {};
    return fail(Errc::kExists,
                fmt::format("the catalog has another table of this name, at {}; give this cluster its own "
                            "tributary.table.catalog.namespace",
                            theirs->location));
  }
  if (theirs && table.exists() && theirs->uuid == table.metadata().uuid)
    return update_table(table, catalog, std::move(*theirs));
  if (theirs) TRIBUTARY_TRY(catalog.remove(place.topic));
  return table.exists() ? add_table(table, catalog, root) : Status();
}

}  // namespace tributary::table
