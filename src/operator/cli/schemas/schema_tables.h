// Prints the results of `tributary schema` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/schema_verbs.h"

namespace tributary::cli {

void print_subjects(Output& out, const std::vector<SubjectRow>& rows, const SchemaListOptions& options);
void print_schema_versions(Output& out, const std::vector<SchemaVersion>& versions,
                           const SchemaVersionsOptions& options);
// Only the text, so that it can be saved and registered again.
void print_schema(Output& out, const SchemaVersion& version, const SchemaGetOptions& options);
void print_registered_schema(Output& out, const RegisteredSchema& registered,
                             const SchemaRegisterOptions& options);
void print_schema_verdict(Output& out, const SchemaVerdict& verdict, const SchemaCheckOptions& options);
void print_schema_diff(Output& out, const SchemaDiff& diff, const SchemaDiffOptions& options);
void print_deleted_schemas(Output& out, const DeletedSchemas& deleted, const SchemaDeleteOptions& options);
void print_schema_setting(Output& out, const SchemaSetting& setting, const SchemaSettingOptions& options);

}  // namespace tributary::cli
