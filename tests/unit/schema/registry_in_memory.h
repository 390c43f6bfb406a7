// The REST API on a topic in memory.
#pragma once
#include <gmock/gmock.h>

#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/schema/rest.h"

namespace tributary::schema {

struct RightsOfTest final : Rights {
  bool has(Right right, std::string_view subject) const override { return allows(right, subject); }
  std::string deny(Right, std::string_view subject) const override {
    return "no right to " + std::string(subject);
  }
  std::function<bool(Right, std::string_view)> allows = [](Right, std::string_view) { return true; };
};

class RegistryInMemory {
 public:
  using Json = nlohmann::json;

  // `line` is METHOD /path?name=value. Returns the body, or the code of an error, which sets `message`.
  Json operator()(const std::string& line, const Json& body = Json()) {
    const std::vector<std::string> words = split(line, ' '), target = split(words.at(1), '?');
    const std::string text = body.is_string() ? body.get<std::string>() : json_text(body);
    Request request{words.at(0), split(target.at(0), '/'), {}, text};
    for (const std::string& option : split(target.size() > 1 ? target[1] : "", '&'))
      request.query[option.substr(0, option.find('='))] = option.substr(option.find('=') + 1);
    const Outcome outcome = answer(request, rights, site, *store, topic_id, cache_);
    EXPECT_EQ(outcome.records.empty(), outcome.change.empty());
    for (const Record& record : outcome.records) EXPECT_TRUE(append(record));
    Json reply = read_json(outcome.reply.body);
    if (outcome.reply.status == 200) return reply;
    message = reply["message"];
    return reply["error_code"];
  }

  Json add(const std::string& subject, const Json& body) {
    const Json reply = (*this)("POST /subjects/" + subject + "/versions", body);
    return reply.is_object() ? reply["id"] : reply;
  }

  Status append(const Record& record) {
    log.push_back(record);
    return store->apply("", std::ssize(log) - 1, record.key, record.value);
  }

  // Keeps the last record of each key unless it is a tombstone, and loads the rest anew.
  void compact() {
    std::vector<Record> before = std::exchange(log, {});
    std::map<std::string, const Record*> last;
    for (const Record& record : before) last[record.key] = &record;
    store = std::make_unique<Store>();
    for (const Record& record : before) {
      if (last[record.key] == &record && record.value) std::ignore = append(record);
    }
  }

  // Applies the records that a link has not brought yet.
  void copy_from(const std::string& link, RegistryInMemory& source) {
    for (; source.copied < source.log.size(); ++source.copied) {
      const Record& record = source.log[source.copied];
      EXPECT_TRUE(store->apply(link, linked_++, record.key, record.value));
    }
  }

  Site site;
  RightsOfTest rights;
  std::string topic_id = "first", message;
  std::vector<Record> log;
  size_t copied = 0;
  std::unique_ptr<Store> store = std::make_unique<Store>();

 private:
  ParseCache cache_;
  Offset linked_ = 0;
};

// The body for an Avro record. Fields whose names end in ? have a default.
inline nlohmann::json record_with(const std::vector<std::string>& fields, const std::string& name = "R") {
  nlohmann::json schema{{"type", "record"}, {"name", name}, {"fields", nlohmann::json::array()}};
  for (const std::string& field : fields) {
    schema["fields"].push_back({{"name", trim(field, "?")}, {"type", "int"}});
    if (field.ends_with('?')) schema["fields"].back()["default"] = 0;
  }
  return {{"schema", json_text(schema, 2)}};
}

// The body for a record with a field of the type Part, which is that version of the subject `part`.
inline nlohmann::json whole_with_part(int version) {
  return {{"schema", R"({"type":"record","name":"Whole","fields":[{"name":"part","type":"Part"}]})"},
          {"references", {{{"name", "Part"}, {"subject", "part"}, {"version", version}}}}};
}

}  // namespace tributary::schema
