#include "common/registry_calls.h"
#include "tributary/http/uri.h"

namespace tributary::ops {
namespace {

constexpr size_t kMostListedVersions = 200, kDeepestIndent = 32;

// It works on the text, so numbers and the order of keys stay.
std::string indented_json(std::string_view text) {
  std::string out;
  size_t depth = 0;
  bool is_quoted = false, is_escaped = false;
  char before = ' ';
  for (const char c : text) {
    if (is_quoted) {
      is_quoted = is_escaped || c != '"';
      is_escaped = !is_escaped && c == '\\';
      out += c;
      continue;
    }
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t') continue;
    const bool has_opened = before == '{' || before == '[', closes = c == '}' || c == ']';
    if (closes && depth > 0) --depth;
    if (before == ',' || has_opened != closes) (out += '\n').append(2 * std::min(depth, kDeepestIndent), ' ');
    if (before == ':') out += ' ';
    if (c == '{' || c == '[') ++depth;
    is_quoted = c == '"';
    out += before = c;
  }
  return out + '\n';
}

void add_latest_versions(Session& session, const std::string& prefix, std::vector<SubjectRow>& rows) {
  const auto is_in_context = [](const SubjectRow& row) { return row.subject.starts_with(":."); };
  const std::string scope = prefix.empty() && std::ranges::any_of(rows, is_in_context) ? ":*:" : prefix;
  const auto latest = ask_registry(
      session.registry(), {"GET", "/schemas?latestOnly=true&subjectPrefix=" + http::encode_component(scope)});
  if (!latest) return session.report.note("the latest versions are unknown: " + latest.error().message);
  for (const nlohmann::json& object : *latest) {
    const auto version = read_schema_version(object);
    if (!version || version->version < 0) continue;
    const auto row = std::ranges::lower_bound(rows, version->subject, {}, &SubjectRow::subject);
    if (row != rows.end() && row->subject == version->subject && version->version > row->version.value_or(0))
      *row = {version->subject, version->version, version->id, version->type};
  }
}

Result<SchemaVersion> get_by_id(Session& session, const SchemaGetOptions& options) {
  const std::string path = fmt::format("/schemas/ids/{}", options.id);
  const std::string query =
      options.subject.empty() ? "" : "?subject=" + http::encode_component(options.subject);
  TRIBUTARY_ASSIGN(SchemaVersion found, ask_schema_version(session.registry(), path + query));
  found.id = options.id;
  const auto uses = ask_registry(session.registry(), {"GET", path + "/versions" + query});
  if (!uses) return found;
  for (const nlohmann::json& use : *uses) {
    if (!found.subject.empty() && text_member(use, "subject") != options.subject) continue;
    found.subject = text_member(use, "subject");
    found.version = number_member(use, "version");
  }
  return found;
}

}  // namespace

std::string readable_text(const SchemaVersion& version) {
  if (version.type != schema::Type::kProtobuf) return indented_json(version.text);
  return version.text.ends_with('\n') ? version.text : version.text + '\n';
}

Json to_json(const SchemaVersion& version) {
  Json references = Json::array();
  for (const SchemaReference& one : version.references)
    references.push_back({{"name", one.name}, {"subject", one.subject}, {"version", one.version}});
  return {{"subject", version.subject.empty() ? Json(nullptr) : Json(version.subject)},
          {"version", null_if_negative(version.version)},
          {"id", null_if_negative(version.id)},
          {"type", schema::name_of(version.type)},
          {"schema", readable_text(version)},
          {"references", std::move(references)},
          {"deleted", version.is_deleted}};
}

Json to_json(const SubjectRow& row) {
  return {{"subject", row.subject},
          {"version", or_null(row.version)},
          {"id", or_null(row.id)},
          {"type", row.type ? Json(schema::name_of(*row.type)) : Json(nullptr)},
          {"deleted", row.is_deleted}};
}

Result<std::vector<SubjectRow>> schema_list(Session& session, const SchemaListOptions& options) {
  TRIBUTARY_ASSIGN(const auto live, ask_subjects(session.registry(), options.prefix, false));
  TRIBUTARY_ASSIGN(const auto all,
                   options.deleted ? ask_subjects(session.registry(), options.prefix, true) : live);
  std::vector<SubjectRow> rows;
  rows.reserve(all.size());
  for (const std::string& name : all) rows.push_back({.subject = name, .is_deleted = !live.contains(name)});
  if (!live.empty()) add_latest_versions(session, options.prefix, rows);
  return rows;
}

Result<std::vector<SchemaVersion>> schema_versions(Session& session, const SchemaVersionsOptions& options) {
  const std::string list = subject_path(options.subject) + "/versions",
                    query = options.deleted ? "?deleted=true" : "";
  TRIBUTARY_ASSIGN(const auto numbers, ask_numbers(session.registry(), list + query));
  const auto live = options.deleted ? ask_numbers(session.registry(), list) : numbers;
  if (!live && live.error().code != Errc::kNotFound) return tl::unexpected(live.error());
  if (numbers.size() > kMostListedVersions)
    session.report.note(
        fmt::format("these are the newest {} of {} versions", kMostListedVersions, numbers.size()));
  std::vector<SchemaVersion> versions;
  for (const int32_t number : std::span(numbers).last(std::min(numbers.size(), kMostListedVersions))) {
    TRIBUTARY_ASSIGN(versions.emplace_back(),
                     ask_schema_version(session.registry(), version_path(options.subject, number) + query));
    versions.back().is_deleted = !live || !std::ranges::binary_search(*live, number);
  }
  return versions;
}

Result<SchemaVersion> schema_get(Session& session, const SchemaGetOptions& options) {
  if (options.id >= 0) return get_by_id(session, options);
  if (options.subject.empty()) return fail(Errc::kInvalidArgument, "specify a subject or a schema ID");
  const std::string path = version_path(options.subject, options.version);
  auto found = ask_schema_version(session.registry(), path);
  if (found || !options.deleted || found.error().code != Errc::kNotFound) return found;
  found = ask_schema_version(session.registry(), path + "?deleted=true");
  if (found) found->is_deleted = true;
  return found;
}

Result<SchemaEncoder> SchemaEncoder::open(Session& session, const EncodingOptions& options) {
  SchemaEncoder encoder;
  encoder.id_ = options.id;
  encoder.message_ = options.message;
  if (options.id < 0) {
    TRIBUTARY_ASSIGN(const SchemaVersion version, schema_get(session, {options.subject, options.version}));
    encoder.id_ = version.id;
  }
  TRIBUTARY_ASSIGN(encoder.schema_, session.catalog().find(encoder.id_, options.subject));
  if (!options.message.empty() && encoder.schema_->type() != schema::Type::kProtobuf)
    return fail(Errc::kInvalidArgument,
                fmt::format("schema {} is not Protobuf, so it has no messages", encoder.id_));
  return encoder;
}

Result<std::string> SchemaEncoder::encode(std::string_view json) const {
  std::vector<uint8_t> bytes;
  schema::append_id(id_, bytes);
  if (const Status status = schema_->from_json(json, message_, bytes); !status)
    return fail(Errc::kInvalidArgument,
                fmt::format("it does not match schema {}: {}", id_, status.error().message));
  return std::string(as_text(bytes));
}

}  // namespace tributary::ops
