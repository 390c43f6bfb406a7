// Reads Iceberg tables as the specification says, without the code that writes them. It throws if a table
// breaks a rule on which query engines rely.
#pragma once
#include <nlohmann/json.hpp>
#include <set>

#include "unit/formats/avro_reader.h"
#include "unit/formats/parquet_reader.h"

namespace tributary::table::test {

using Json = nlohmann::json;
using Objects = std::map<std::string, std::vector<uint8_t>>;

// Strings of bytes have a character for each byte.
inline std::string bytes_in(const Json& value) {
  const std::string& text = value.get_ref<const std::string&>();
  std::string bytes;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto lead = static_cast<uint8_t>(text[i]);
    bytes += static_cast<char>(lead < 0x80 ? lead : lead << 6 | (text[++i] & 0x3f));
  }
  return bytes;
}

class TableContent {
 public:
  Json metadata;               // null: there is no table
  std::vector<Json> rows;      // of the current snapshot, by partition and offset
  size_t files = 0;            // the same
  std::set<std::string> used;  // the keys that any snapshot needs

  // `folder` has the metadata files.
  TableContent(const Objects& objects, const std::string& folder) : objects_(objects) {
    const auto end = objects.lower_bound(folder + ":");
    if (end == objects.begin() || !std::prev(end)->first.starts_with(folder) ||
        std::prev(end)->second.empty())
      return;
    metadata = Json::parse(std::prev(end)->second);
    for (const Json& schema : metadata["schemas"])
      if (schema["schema-id"] == metadata["current-schema-id"]) name_fields(schema);
    check(names_.rbegin()->first == metadata["last-column-id"], "another last column");
    int64_t time = 0, sequence = 0;
    for (const Json& snapshot : metadata["snapshots"]) {
      check(std::exchange(time, snapshot["timestamp-ms"].get<int64_t>()) < snapshot["timestamp-ms"],
            "time goes back");
      check(std::exchange(sequence, snapshot["sequence-number"].get<int64_t>()) < snapshot["sequence-number"],
            "a sequence goes back");
      read_snapshot(snapshot, snapshot["snapshot-id"] == metadata["current-snapshot-id"]);
    }
    check(time <= metadata["last-updated-ms"] && sequence <= metadata["last-sequence-number"],
          "a snapshot of the future");
    std::ranges::stable_sort(rows, {}, [](const Json& row) {
      return std::pair(row["partition"].get<int64_t>(), row["offset"].get<int64_t>());
    });
  }

 private:
  static void check(bool condition, const char* what) { formats::test::expect(condition, what); }

  void name_fields(const Json& type) {
    if (!type.is_object()) return;
    const auto add = [&](const Json& id, const std::string& name, const Json& inner) {
      check(names_.emplace(id.get<int64_t>(), name).second, "two fields have one ID");
      name_fields(inner);
    };
    for (const Json& field : type.value("fields", Json::array()))
      add(field["id"], field["name"].get<std::string>(), field["type"]);
    for (const std::string part : {"element", "key", "value"})
      if (type.contains(part)) add(type[part + "-id"], part, type[part]);
  }

  const std::vector<uint8_t>& object_at(const Json& url) {
    const std::string key = url.get<std::string>().substr(std::string_view("store://").size());
    if (!objects_.contains(key)) throw std::runtime_error(key + " is missing");
    used.insert(key);
    return objects_.at(key);
  }

  // Fields are named by their IDs. Bounds become numbers, unless they are keys.
  static Json decode(formats::test::AvroCursor& in, const Json& type) {
    if (type.is_array()) return decode(in, type.at(static_cast<size_t>(in.number())));
    const std::string kind = (type.is_object() ? type["type"] : type).get<std::string>();
    Json value;
    if (kind == "record")
      for (const Json& field : type["fields"]) value[field["field-id"].dump()] = decode(in, field["type"]);
    for (int64_t left = 0; kind == "array" && (left > 0 || (left = in.number()) > 0); --left)
      value.push_back(decode(in, type["items"]));
    if (kind == "string") value = in.text();
    if (kind == "int" || kind == "long") value = in.number();
    if (kind == "boolean") value = in.take(1)[0] != 0;
    if (kind == "bytes") {
      const ByteView bytes = in.bytes();
      value = Json::binary({bytes.begin(), bytes.end()});
    }
    return value;
  }

  std::vector<Json> read_avro(const Json& url) {
    const formats::test::AvroContent content(object_at(url));
    const Json schema = Json::parse(content.metadata.at("avro.schema"));
    formats::test::AvroCursor in(content.rows);
    std::vector<Json> items;
    while (!in.at_end()) items.push_back(decode(in, schema));
    check(std::ssize(items) == content.count && content.metadata.at("format-version") == "2",
          "a malformed manifest");
    return items;
  }

  static int64_t number_in(const Json& bound) {
    formats::test::ParquetCursor in(bound.get_binary());
    return in.left() == sizeof(int32_t) ? in.number<int32_t>() : in.number<int64_t>();
  }

  void read_snapshot(const Json& snapshot, bool is_current) {
    int64_t total = 0;
    for (const Json& manifest : read_avro(snapshot["manifest-list"])) {
      check(manifest["501"] == object_at(manifest["500"]).size(), "a manifest has another size");
      if (!manifests_.contains(manifest["500"])) manifests_[manifest["500"]] = read_avro(manifest["500"]);
      int64_t listed = 0;
      for (const Json& entry : manifests_[manifest["500"]]) {
        if (entry["0"] == 2) continue;
        const Json& file = entry["2"];
        check(file["104"] == object_at(file["100"]).size(), "a data file has another size");
        const int64_t part = file["102"]["1000"].get<int64_t>();
        check(number_in(manifest["507"][0]["510"]) <= part && part <= number_in(manifest["507"][0]["511"]),
              "a file is outside of its manifest's partitions");
        listed += file["103"].get<int64_t>();
        if (is_current) read_file(file, part);
      }
      check(listed == manifest["512"].get<int64_t>() + manifest["513"].get<int64_t>(),
            "a manifest has other rows");
      total += listed;
    }
    check(snapshot["summary"]["total-records"] == std::to_string(total), "a snapshot has other rows");
  }

  void read_file(const Json& file, int64_t part) {
    constexpr int64_t kMicrosOfDay = 86'400'000'000;
    const bool is_by_day = metadata["partition-specs"][0]["fields"][0]["transform"] == "day";
    const formats::test::ParquetContent content(object_at(file["100"]), names_);
    check(file["103"] == content.rows.size(), "a data file has other rows");
    ++files;
    for (const std::string& text : content.rows) {
      const Json& row = rows.emplace_back(Json::parse(text));
      const int64_t day =
          (row["timestamp"].get<int64_t>() + 1'000'000 * kMicrosOfDay) / kMicrosOfDay - 1'000'000;
      check(part == (is_by_day ? day : row["partition"].get<int64_t>()), "a row is in another partition");
      for (size_t i = 0; i < file["125"].size(); ++i) {
        const Json &lower = file["125"][i]["127"], &upper = file["128"][i]["130"];
        const Json& value = row[names_.at(file["125"][i]["126"].get<int64_t>())];
        check(value.is_string()
                  ? as_text(lower.get_binary()) <= bytes_in(value) &&
                        bytes_in(value) <= as_text(upper.get_binary())
                  : number_in(lower) <= value.get<int64_t>() && value.get<int64_t>() <= number_in(upper),
              "a row is outside of its file's bounds");
      }
    }
  }

  const Objects& objects_;
  std::map<int64_t, std::string> names_;
  std::map<Json, std::vector<Json>> manifests_;
};

}  // namespace tributary::table::test
