// What the records of the topic _schemas say, and how they are written. The format is that of Confluent's
// Schema Registry: keys and values are JSON, and a null value deletes.
#pragma once
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/schema/framing.h"
#include "tributary/schema/schema.h"

namespace tributary::schema {

struct Reference {
  std::string name, subject;
  int32_t version = 0;
  bool operator==(const Reference&) const = default;
};

// A schema as it is registered. Equal ones have one id in a context.
struct Definition {
  Type type = Type::kAvro;
  std::string text;
  std::vector<Reference> references;
  std::string metadata, rules;  // JSON for clients; empty if there is none

  // As Confluent's registry computes it. An empty object counts for that registry, but is not kept here.
  Guid guid(bool has_empty_metadata = false, bool has_empty_rules = false) const;
  // Of the exact content. Earlier versions gave it as the GUID, so records may have it.
  Guid digest() const;
  bool operator==(const Definition&) const = default;
};

struct Version {
  std::string subject;  // qualified, as it is called in this cluster
  int32_t number = 0;
  int32_t id = 0;
  Guid guid = {};  // it stays if the definition is written differently
  bool is_deleted = false;
  std::shared_ptr<const Definition> definition;
  std::string link = {};       // that has brought it; empty if it is this cluster's own
  Offset since = 0;            // in its topic
  Guid digest = {};            // of the definition
  bool is_normalized = false;  // by this registry; others may sort a text without being asked to
  // A mirror's subject lists the versions of its source. If it has given this one another number, its name.
  std::string renumbered_by = {};

  std::string subject_of(const Reference& reference) const;
};
using VersionPtr = std::shared_ptr<const Version>;

enum class Level : uint8_t {
  kNone,
  kBackward,
  kBackwardTransitive,
  kForward,
  kForwardTransitive,
  kFull,
  kFullTransitive
};
enum class Mode : uint8_t { kReadWrite, kReadOnly, kReadOnlyOverride, kImport };
std::string_view name_of(Level level);
std::string_view name_of(Mode mode);
std::optional<Level> level_named(std::string_view name);  // in any case
std::optional<Mode> mode_named(std::string_view name);

struct Config {
  std::optional<Level> level;
  std::optional<bool> normalize;
  std::optional<std::string> alias;  // another subject, for which this one stands
  std::optional<std::string> group;  // only versions with the same value of this property are compared
  std::string others = {};           // a JSON object with all further members; empty if there are none
};

// Adds the members that records and the REST API have in common.
void add_members(const Definition& definition, nlohmann::ordered_json& to);
void add_members(const Config& config, std::string_view name_of_level, nlohmann::ordered_json& to);

// `subject` can be a whole context in kConfig, kMode and kClearSubject.
struct Key {
  enum class Kind : uint8_t {
    kSchema,
    kConfig,
    kMode,
    kDeleteSubject,  // soft-deletes all versions up to one
    kClearSubject,   // drops the soft-deleted versions
    kHighestId,      // ours; other registries skip it
    kAdoption,       // ours too; `subject` is the name of a promotion (schema/adoption.h)
  };
  Kind kind = Kind::kSchema;
  std::string subject;
  int32_t number = 0;  // the version in kSchema; the range of ids in kHighestId

  std::string text() const;
  auto operator<=>(const Key&) const = default;
};

struct Record {
  std::string key;
  std::optional<std::string> value;
};
Record record_of(const Version& version);
Record config_record(const std::string& scope, const Config& config);
Record mode_record(const std::string& scope, Mode mode);
Record deleted_subject_record(const std::string& subject, int32_t last_version);
// `topic_id` tells a later reader whether the record has been copied into another topic.
Record highest_id_record(int32_t id, std::string_view topic_id);
Record adoption_record(const std::string& promotion, std::string_view token);

// A record that was read. Its key's kind says which members count.
struct Entry {
  Key key;
  bool is_tombstone = false;
  // Redpanda's writers name the offset that they expect. A record at another one has lost a race.
  std::optional<Offset> expected_offset;

  int32_t id = 0;  // kSchema and kHighestId
  bool is_deleted = false;
  bool is_normalized = false;
  Definition definition;
  Guid guid = {};
  Config config;
  Mode mode = Mode::kReadWrite;
  int32_t last_version = 0;
  std::string topic_id;
  std::string token;  // kAdoption
};

// One thread.
class EntryReader {
 public:
  EntryReader();
  ~EntryReader();
  // Returns null for the kinds that mean nothing here. Fails if the record is no registry's.
  Result<std::optional<Entry>> read(std::string_view key, std::optional<std::string_view> value);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::schema
