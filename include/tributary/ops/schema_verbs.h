// Declares the verbs of `tributary schema`. They work with the session's registry, which may be somebody
// else's.
//
// They fail with kUnsupported if there is no registry, kNotFound for an unknown subject, version or id,
// kInvalidArgument for what the registry refuses as invalid or incompatible, kExists if a mode or a reference
// forbids a change, and kDenied without the right.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"
#include "tributary/schema/schema.h"

namespace tributary::ops {

inline constexpr int32_t kLatestVersion = -1;

struct SchemaReference {
  std::string name;  // Avro's full name, Protobuf's import path, or the value of a $ref
  std::string subject;
  int32_t version = kLatestVersion;
};

struct SchemaVersion {
  std::string subject;  // empty if the schema was asked for by its id
  int32_t version = -1, id = -1;
  schema::Type type = schema::Type::kAvro;
  std::string text;  // as the registry has it
  std::vector<SchemaReference> references = {};
  bool is_deleted = false;  // softly
};
// {subject, version, id, type, schema, references: [{name, subject, version}], deleted}. JSON in `schema` is
// indented.
Json to_json(const SchemaVersion& version);
// Returns the text for people: JSON is indented.
std::string readable_text(const SchemaVersion& version);

struct SchemaListOptions {
  std::string prefix = {};
  bool deleted = false;  // also subjects that are softly deleted
};
struct SubjectRow {
  std::string subject;
  // Of its latest version. Unknown beyond the first 1,000 subjects, and for deleted ones.
  std::optional<int32_t> version = {}, id = {};
  std::optional<schema::Type> type = {};
  bool is_deleted = false;
};
// {subject, version, id, type, deleted}
Json to_json(const SubjectRow& row);
// Sorted by name.
Result<std::vector<SubjectRow>> schema_list(Session& session, const SchemaListOptions& options);

struct SchemaVersionsOptions {
  std::string subject;
  bool deleted = false;
};
// Oldest first. Of more than 200 versions it returns the newest ones, with a note.
Result<std::vector<SchemaVersion>> schema_versions(Session& session, const SchemaVersionsOptions& options);

struct SchemaGetOptions {
  std::string subject = {};
  int32_t version = kLatestVersion;
  int32_t id = -1;  // in place of the version; `subject` then only chooses among contexts
  bool deleted = false;
};
// By an id, it names the first subject and version that have the schema, if there is one.
Result<SchemaVersion> schema_get(Session& session, const SchemaGetOptions& options);

struct SchemaRegisterOptions {
  std::string subject;
  std::string text;
  std::optional<schema::Type> type = {};  // null: the text shows it
  std::vector<SchemaReference> references = {};
  bool normalize = false;
  bool dry_run = false;
};
struct RegisteredSchema {
  std::string subject;
  std::optional<int32_t> version, id;  // missing in a dry run, if it is new
  bool is_new = false;                 // else the subject has had it
};
// {subject, version, id, new}
Json to_json(const RegisteredSchema& registered);
Result<RegisteredSchema> schema_register(Session& session, const SchemaRegisterOptions& options);

struct SchemaCheckOptions {
  std::string subject;
  std::string text;
  std::optional<schema::Type> type = {};
  std::vector<SchemaReference> references = {};
  std::optional<int32_t> version = {};  // null: those that the subject's level asks for
};
struct SchemaVerdict {
  std::string subject;
  bool is_compatible = false;
  std::vector<std::string> reasons = {};
};
// {subject, compatible, reasons}
Json to_json(const SchemaVerdict& verdict);
Result<SchemaVerdict> schema_check(Session& session, const SchemaCheckOptions& options);

struct SchemaDiffOptions {
  std::string subject;
  std::optional<int32_t> from = {};  // null: the version before `to`
  int32_t to = kLatestVersion;
};
struct DiffLine {
  char change = ' ';  // or '-' or '+'
  std::string text;
};
struct SchemaDiff {
  std::string subject;
  int32_t from = -1, to = -1;
  std::vector<DiffLine> lines = {};  // all lines of both readable texts, and of their references
};
// {subject, from, to, lines: [{change: "same", "removed" or "added", text}]}
Json to_json(const SchemaDiff& diff);
Result<SchemaDiff> schema_diff(Session& session, const SchemaDiffOptions& options);

struct SchemaDeleteOptions {
  std::string subject;
  std::optional<int32_t> version = {};  // null: all
  bool permanent = false;               // deletes softly first, if that is still to do
  bool dry_run = false;
};
struct DeletedSchemas {
  std::string subject;
  std::vector<int32_t> versions;
  bool is_permanent = false;
};
// {subject, versions, permanent}
Json to_json(const DeletedSchemas& deleted);
Result<DeletedSchemas> schema_delete(Session& session, const SchemaDeleteOptions& options);

// Without `value` and `reset`, nothing changes.
struct SchemaSettingOptions {
  std::string subject = {};  // empty: the registry's default
  std::string value = {};    // in upper or lower case
  bool reset = false;        // the subject follows the default again
  bool force = false;        // enters the mode IMPORT although there are schemas
  bool dry_run = false;
};
struct SchemaSetting {
  std::string subject;
  std::string value;
  bool is_inherited = false;  // the subject has none of its own
};
// {subject, value, inherited}
Json to_json(const SchemaSetting& setting);
// The level of compatibility: BACKWARD, FORWARD or FULL, each also with _TRANSITIVE, or NONE.
Result<SchemaSetting> schema_config(Session& session, const SchemaSettingOptions& options);
// READWRITE, READONLY, READONLY_OVERRIDE or IMPORT.
Result<SchemaSetting> schema_mode(Session& session, const SchemaSettingOptions& options);

struct EncodingOptions {
  std::string subject = {};
  int32_t version = kLatestVersion;
  int32_t id = -1;           // in place of subject and version
  std::string message = {};  // of Protobuf; empty: the first one
};
// Turns JSON into keys or values that begin with the id of their schema.
class SchemaEncoder {
 public:
  static Result<SchemaEncoder> open(Session& session, const EncodingOptions& options);
  // Fails with kInvalidArgument, and names the place that does not fit.
  Result<std::string> encode(std::string_view json) const;

 private:
  int32_t id_ = -1;
  schema::SchemaPtr schema_;
  std::string message_;
};

}  // namespace tributary::ops
