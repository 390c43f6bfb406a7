#include "platform/described_schemas.h"

#include "platform/described_brokers.h"
#include "tributary/ops/schema_verbs.h"

namespace tributary::ops {
namespace {

using SchemaDifferences = std::vector<AppliedDifference>;
// By subject, the version that has the described schema. Null if it is not registered.
using DescribedVersions = std::map<std::string, std::optional<int32_t>>;

AppliedDifference schema_difference(const std::string& subject, std::string field, std::string actual,
                                    std::string described, std::string status) {
  return {
      "schema", subject, std::move(field), std::move(actual), std::move(described), false, std::move(status),
      "",       ""};
}

Status apply_level(Session& session, const platform::DescribedSchema& described, bool dry_run,
                   SchemaDifferences& found) {
  if (described.compatibility.empty()) return {};
  TRIBUTARY_ASSIGN(const SchemaSetting level, schema_config(session, {described.subject}));
  if (level.value == described.compatibility) return {};
  if (!dry_run) TRIBUTARY_TRY(schema_config(session, {described.subject, described.compatibility}));
  found.push_back(schema_difference(described.subject, "compatibility", level.value, described.compatibility,
                                    dry_run ? "WOULD-CHANGE" : "CHANGED"));
  return {};
}

// A dry run cannot test a schema whose references or level it has not applied.
Status apply_schema(Session& session, const platform::DescribedSchema& described, bool dry_run,
                    DescribedVersions& versions, SchemaDifferences& found) {
  const size_t before = found.size();
  TRIBUTARY_TRY(apply_level(session, described, dry_run, found));
  SchemaRegisterOptions options{described.subject, described.text, described.type, {}, false, dry_run};
  for (const auto& [name, subject] : described.references) {
    if (versions[subject]) options.references.push_back({name, subject, *versions[subject]});
  }
  const bool has_references = options.references.size() == described.references.size();
  auto registered = has_references
                        ? schema_register(session, options)
                        : fail(Errc::kInvalidArgument, "a schema that it refers to is not registered");
  const bool is_untested = dry_run && (!has_references || found.size() > before);
  if (!registered && !(is_untested && registered.error().code == Errc::kInvalidArgument))
    return tl::unexpected(registered.error());
  if (registered) versions[described.subject] = registered->version;
  if (!registered || registered->is_new)
    found.push_back(
        schema_difference(described.subject, "", "", "defined", dry_run ? "WOULD-CREATE" : "CREATED"));
  return {};
}

SchemaDifferences apply_each(Session& session, const std::vector<platform::DescribedSchema>& schemas,
                             bool dry_run) {
  SchemaDifferences found;
  DescribedVersions versions;
  for (const platform::DescribedSchema& described : schemas) {
    const Status applied = apply_schema(session, described, dry_run, versions, found);
    if (applied) continue;
    const bool is_refused =
        applied.error().code == Errc::kInvalidArgument || applied.error().code == Errc::kExists;
    found.push_back(schema_difference(described.subject, "", is_refused ? "" : "unknown", "defined",
                                      is_refused ? "LEFT" : "UNKNOWN"));
    found.back().reason = applied.error().message;
    if (!is_refused) break;
  }
  return found;
}

}  // namespace

std::vector<Deviation> compare_schemas(Session& session,
                                       const std::vector<platform::DescribedSchema>& schemas) {
  std::vector<Deviation> deviations;
  for (const AppliedDifference& one : apply_each(session, schemas, true))
    deviations.push_back({Deviation::Weight::kDiffers, one.type, one.name, one.field, one.actual,
                          one.declared, one.reason.empty() ? std::string(kRunApply) : one.reason});
  return deviations;
}

std::vector<AppliedDifference> apply_schemas(Session& session,
                                             const std::vector<platform::DescribedSchema>& schemas,
                                             bool dry_run) {
  SchemaDifferences found = apply_each(session, schemas, dry_run);
  for (const AppliedDifference& one : found) {
    if (!one.reason.empty()) session.report.failure("schema " + one.name, one.reason);
  }
  return found;
}

}  // namespace tributary::ops
