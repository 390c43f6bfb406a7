#include "common/commands.h"
#include "schemas/schema_tables.h"
#include "tributary/base/text.h"
#include "tributary/ops/text_file.h"

namespace tributary::cli {
namespace {

template <typename Options>
struct WithSchemaFile : Options {
  std::string file, type_name;
  std::vector<std::string> reference_texts;
};

struct ListSchemasOptions : SchemaListOptions {
  std::string subject;
};

std::optional<int32_t> parse_schema_version(std::string_view text) {
  if (text == "latest") return kLatestVersion;
  const auto number = parse_number<int32_t>(text);
  return number && (*number > 0 || *number == kLatestVersion) ? number : std::nullopt;
}

// NAME:SUBJECT:VERSION. A name may be a URL, and a subject may begin with :.CONTEXT:
Result<SchemaReference> parse_schema_reference(const std::string& text) {
  const size_t last = text.rfind(':'), context = text.find("::.");
  const std::string rest = text.substr(0, last);
  const size_t middle = context != std::string::npos ? context : rest.rfind(':');
  const auto version = parse_schema_version(text.substr(last + 1));
  if (!version || middle == 0 || middle >= rest.size() || middle + 1 == rest.size())
    return fail(Errc::kInvalidArgument, fmt::format("--reference '{}': expected NAME:SUBJECT:VERSION", text));
  return SchemaReference{rest.substr(0, middle), rest.substr(middle + 1), *version};
}

template <typename Options>
Result<Options> read_schema_file(const WithSchemaFile<Options>& given) {
  Options options = static_cast<const Options&>(given);
  TRIBUTARY_ASSIGN(options.text, read_text_file(given.file));
  options.type = schema::type_named(to_upper(given.type_name));
  if (!options.type && given.file.ends_with(".avsc")) options.type = schema::Type::kAvro;
  for (const std::string& list : given.reference_texts) {
    for (const std::string& text : split(list, ',')) {
      TRIBUTARY_ASSIGN(options.references.emplace_back(), parse_schema_reference(text));
    }
  }
  return options;
}

// A schema that the registry refuses is no fault of the command line.
Error as_failed_request(Error error) {
  if (error.code == Errc::kInvalidArgument) error.code = Errc::kUnsupported;
  return error;
}

Status run_schema_register(Session& session, const WithSchemaFile<SchemaRegisterOptions>& given) {
  TRIBUTARY_ASSIGN(const SchemaRegisterOptions options, read_schema_file(given));
  TRIBUTARY_ASSIGN(const RegisteredSchema registered,
                   schema_register(session, options).map_error(as_failed_request));
  show_result(session, registered, options, print_registered_schema);
  return {};
}

Status run_schema_check(Session& session, const WithSchemaFile<SchemaCheckOptions>& given) {
  TRIBUTARY_ASSIGN(const SchemaCheckOptions options, read_schema_file(given));
  TRIBUTARY_ASSIGN(const SchemaVerdict verdict, schema_check(session, options).map_error(as_failed_request));
  show_result(session, verdict, options, print_schema_verdict);
  if (!verdict.is_compatible)
    session.report.failure(options.subject, "the registry would reject this schema");
  return {};
}

Status run_schema_list(Session& session, const ListSchemasOptions& options) {
  if (options.subject.empty()) {
    TRIBUTARY_ASSIGN(const auto rows, schema_list(session, options));
    show_result<std::vector<SubjectRow>, SchemaListOptions>(session, rows, options, print_subjects);
    return {};
  }
  const SchemaVersionsOptions of_subject{options.subject, options.deleted};
  TRIBUTARY_ASSIGN(const auto versions, schema_versions(session, of_subject));
  show_result(session, versions, of_subject, print_schema_versions);
  return {};
}

template <typename Number>
CLI::Option* add_schema_version(CLI::App& command, const std::string& names, Number& version,
                                const std::string& description) {
  const auto set = [&version](const std::string& text) { version = parse_schema_version(text).value(); };
  return command.add_option_function<std::string>(names, set, description)
      ->type_name("N")
      ->check([](const std::string& text) {
        return parse_schema_version(text) ? std::string()
                                          : "expected a version number of at least 1, or latest";
      });
}

CLI::Option* add_subject(CLI::App& command, std::string& subject,
                         const std::string& description = "The subject") {
  return command.add_option("subject", subject, description)->type_name("SUBJECT");
}

template <typename Options>
void add_schema_file(CLI::App& command, WithSchemaFile<Options>& options) {
  add_subject(command, options.subject, "The subject, such as TOPIC-value")->required();
  command.add_option("file,--schema", options.file, "File with the schema; - is standard input")
      ->type_name("FILE")
      ->required();
  command.add_option("--type", options.type_name, "Type of the schema; default: detected from its text")
      ->type_name("avro|protobuf|json")
      ->check(CLI::IsMember({"avro", "protobuf", "json"}, CLI::ignore_case).description(""));
  add_list(command, "--reference,--references", options.reference_texts, "NAME:SUBJECT:VERSION",
           "Subject and version of a schema that this one refers to as NAME (an import, $ref or named type)");
}

void add_schema_reads(CLI::App& schema, Session& session) {
  CLI::App& list = *schema.add_subcommand("list", "List the subjects, or the versions of one");
  auto& listed = bind(list, session, run_schema_list);
  list.add_option("--prefix", listed.prefix, "List only subjects with this prefix")
      ->type_name("TEXT")
      ->excludes(add_subject(list, listed.subject, "List the versions of this subject"));
  list.add_flag("--deleted", listed.deleted, "Also list soft-deleted subjects and versions");

  CLI::App& get = *schema.add_subcommand("get", "Print a schema");
  auto& got = bind(get, session, schema_get, print_schema);
  add_subject(get, got.subject);
  get.add_option("--id", got.id, "Print the schema with this ID")
      ->type_name("ID")
      ->check(at_least(0))
      ->excludes(
          add_schema_version(get, "version,--schema-version", got.version, "The version; default: latest"));
  get.add_flag("--deleted", got.deleted, "Also find soft-deleted versions");
  get.add_flag("--print-schema")->description("Has no effect; accepted for compatibility with rpk");

  CLI::App& diff = *schema.add_subcommand("diff", "Show the differences between two versions");
  auto& compared = bind(diff, session, schema_diff, print_schema_diff);
  add_subject(diff, compared.subject)->required();
  add_schema_version(diff, "from,--from", compared.from,
                     "The older version; default: the version before --to");
  add_schema_version(diff, "to,--to", compared.to, "The newer version; default: latest");
}

void add_schema_changes(CLI::App& schema, Session& session) {
  CLI::App& add = *schema.add_subcommand("register", "Register a schema as the next version of a subject");
  auto& added = bind(add, session, run_schema_register);
  add_schema_file(add, added);
  add.add_flag("--normalize", added.normalize,
               "Normalize the schema, so that the order and spelling of declarations do not matter");
  add.add_flag("-d,--dry,--dry-run", added.dry_run, "Only check the schema; change nothing");

  CLI::App& check = *schema.add_subcommand(
      "check", "Check whether a schema is compatible; exit with status 1 if it is not");
  auto& checked = bind(check, session, run_schema_check);
  add_schema_file(check, checked);
  add_schema_version(check, "--schema-version", checked.version, "Compare with only this version");

  CLI::App& remove =
      *schema.add_subcommand("delete", "Delete a subject or one version; its records stay readable");
  auto& removed = bind(remove, session, schema_delete, print_deleted_schemas);
  add_subject(remove, removed.subject)->required();
  add_schema_version(remove, "version,--schema-version", removed.version, "Only this version");
  remove.add_flag("--permanent", removed.permanent,
                  "Delete the schemas permanently; records that use them can no longer be decoded");
  remove.add_flag("-d,--dry,--dry-run", removed.dry_run, "Only show what would be deleted");
}

void add_schema_setting(CLI::App& command, SchemaSettingOptions& options, const std::string& names,
                        const std::string& values) {
  add_subject(command, options.subject, "The subject; omit it for the global default");
  command.add_flag("--reset", options.reset, "Reset the subject to the global default")
      ->excludes(command.add_option(names, options.value, "New value")->type_name(values));
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would change");
}

}  // namespace

void add_schema_commands(CLI::App& program, Session& session) {
  CLI::App& schema = *program.add_subcommand("schema", "Manage the schemas in the registry");
  schema.require_subcommand(1);
  add_schema_reads(schema, session);
  add_schema_changes(schema, session);

  CLI::App& config = *schema.add_subcommand("config", "Show or change the compatibility level");
  add_schema_setting(config, bind(config, session, schema_config, print_schema_setting), "--set,--level",
                     "BACKWARD|FORWARD|FULL|NONE|BACKWARD_TRANSITIVE|FORWARD_TRANSITIVE|FULL_TRANSITIVE");

  CLI::App& mode = *schema.add_subcommand(
      "mode", "Show or change the mode, which controls whether schemas can be registered");
  auto& modes = bind(mode, session, schema_mode, print_schema_setting);
  add_schema_setting(mode, modes, "--set,--mode", "READWRITE|READONLY|READONLY_OVERRIDE|IMPORT");
  mode.add_flag("--force", modes.force, "Switch to IMPORT even if schemas exist");
}

}  // namespace tributary::cli
