#include "schemas/schema_tables.h"

#include "common/table_cells.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

// A schema must not control the terminal, but it has lines and tabs.
std::string printable_lines(std::string_view text) {
  std::string out;
  for (size_t end = 0; !text.empty(); text.remove_prefix(std::min(end + 1, text.size()))) {
    end = std::min(text.find_first_of("\n\r\t"), text.size());
    out += printable(std::string(text.substr(0, end)));
    if (end < text.size() && text[end] != '\r') out += text[end];
  }
  return out;
}

}  // namespace

void print_subjects(Output& out, const std::vector<SubjectRow>& rows, const SchemaListOptions&) {
  Table table({"SUBJECT", "VERSION", "ID", "TYPE", "NOTE"});
  for (const SubjectRow& row : rows)
    table.add({row.subject, cell_of(row.version), cell_of(row.id),
               std::string(row.type ? schema::name_of(*row.type) : "-"), row.is_deleted ? "deleted" : "-"});
  print_rows(out, table);
}

void print_schema_versions(Output& out, const std::vector<SchemaVersion>& versions,
                           const SchemaVersionsOptions&) {
  Table table({"VERSION", "ID", "TYPE", "REFERENCES", "NOTE"});
  for (const SchemaVersion& one : versions) {
    std::string references;
    for (const auto& [name, subject, version] : one.references)
      references += fmt::format("{}{}:{}:{}", references.empty() ? "" : ",", name, subject, version);
    table.add({std::to_string(one.version), std::to_string(one.id), std::string(schema::name_of(one.type)),
               cell_of(references), one.is_deleted ? "deleted" : "-"});
  }
  print_rows(out, table);
}

void print_schema(Output& out, const SchemaVersion& version, const SchemaGetOptions&) {
  out.print(printable_lines(readable_text(version)));
}

void print_registered_schema(Output& out, const RegisteredSchema& registered,
                             const SchemaRegisterOptions& options) {
  Table table({"SUBJECT", "VERSION", "ID", "STATUS"});
  table.add({registered.subject, cell_of(registered.version), cell_of(registered.id),
             !registered.is_new ? "EXISTS"
             : options.dry_run  ? "VALID"
                                : "OK"});
  out.print(table);
}

void print_schema_verdict(Output& out, const SchemaVerdict& verdict, const SchemaCheckOptions&) {
  out.print(verdict.is_compatible ? "compatible\n" : "incompatible\n");
  for (const std::string& reason : verdict.reasons) out.print(fmt::format("  {}\n", printable(reason)));
}

void print_schema_diff(Output& out, const SchemaDiff& diff, const SchemaDiffOptions&) {
  out.print(
      fmt::format("--- {0} version {1}\n+++ {0} version {2}\n", printable(diff.subject), diff.from, diff.to));
  for (const DiffLine& line : diff.lines)
    out.print(fmt::format("{}{}\n", line.change, printable_lines(line.text)));
}

void print_deleted_schemas(Output& out, const DeletedSchemas& deleted, const SchemaDeleteOptions& options) {
  Table table({"SUBJECT", "VERSIONS", options.dry_run ? "WOULD-BE-DELETED" : "DELETED"});
  table.add({deleted.subject, join(deleted.versions, ","), deleted.is_permanent ? "permanently" : "softly"});
  out.print(table);
}

void print_schema_setting(Output& out, const SchemaSetting& setting, const SchemaSettingOptions&) {
  Table table({"SUBJECT", "VALUE", "SOURCE"});
  table.add({cell_of(setting.subject), setting.value,
             setting.is_inherited || setting.subject.empty() ? "default" : "subject"});
  out.print(table);
}

}  // namespace tributary::cli
