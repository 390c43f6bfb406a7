#include "routes.h"
#include "subject_rights.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/ops/schema_verbs.h"
#include "tributary/schema/names.h"

namespace tributary::web {
namespace {

using schema::Right;

Reply get_subjects(Call& call) {
  ops::PageOptions page;
  ops::SchemaListOptions options;
  TRIBUTARY_TRY(call.page(page, {"name"}).take("deleted", options.deleted).finish());
  auto all = ops::schema_list(call.session, options);
  if (!all && all.error().code != Errc::kUnsupported) return tl::unexpected(all.error());
  const bool has_registry = all.has_value();
  std::vector<ops::SubjectRow> rows = std::move(all).value_or(std::vector<ops::SubjectRow>());
  std::erase_if(rows, [&, rights = rights_of(call)](const auto& row) {
    return !page.selects(row.subject) || !rights.has(Right::kList, row.subject);
  });
  Json json = to_json(ops::page_of(std::move(rows), page));
  json["has_registry"] = has_registry;
  return json;
}

Reply get_subject(Call& call) {
  ops::SchemaVersionsOptions options;
  call.named(options.subject).take("deleted", options.deleted);
  TRIBUTARY_TRY(check_subject(call, Right::kRead, options.subject));
  TRIBUTARY_ASSIGN(Json versions, call.run(ops::schema_versions, options));
  TRIBUTARY_ASSIGN(Json level, call.run(ops::schema_config, {options.subject}));
  TRIBUTARY_ASSIGN(Json mode, call.run(ops::schema_mode, {options.subject}));
  return Json{{"subject", options.subject},
              {"compatibility", std::move(level)},
              {"mode", std::move(mode)},
              {"versions", std::move(versions)}};
}

Reply get_difference(Call& call) {
  ops::SchemaDiffOptions options;
  call.named(options.subject).take("from", options.from).take("to", options.to);
  TRIBUTARY_TRY(check_subject(call, Right::kRead, options.subject));
  return call.run(ops::schema_diff, options);
}

Reply get_schema(Call& call) {
  ops::SchemaGetOptions options;
  const auto id = parse_number<int32_t>(call.name());
  if (id.value_or(-1) < 0) call.blame(fmt::format("'{}' is not a schema ID", call.name()));
  TRIBUTARY_TRY(call.take("subject", options.subject).finish());
  options.id = *id;
  TRIBUTARY_ASSIGN(const ops::SchemaVersion found, ops::schema_get(call.session, options));
  if (!rights_of(call).has(Right::kRead, found.subject))
    return fail(Errc::kDenied, fmt::format("schema {} belongs to a subject that you may not see", *id));
  return to_json(found);
}

void take_references(Call& call, std::vector<ops::SchemaReference>& into) {
  Json all = Json::array();
  if (call.take("references", all, kNotInCommand); !all.is_array()) call.blame("references: expected a list");
  for (const Json& one : all) {
    const auto part = [&](const char* name) { return one.is_object() ? one.value(name, Json()) : Json(); };
    const Json name = part("name"), subject = part("subject"), version = part("version");
    if (one.size() != 3 || !name.is_string() || !subject.is_string() || !version.is_number_integer() ||
        version != version.get<int32_t>()) {
      call.blame("references: each reference needs a name, a subject and a version");
      return;
    }
    const auto& added = into.emplace_back(ops::SchemaReference{name, subject, version});
    call.command.add_option("--reference", fmt::format("{}:{}:{}", added.name, added.subject, added.version));
  }
}

Reply post_version(Call& call) {
  ops::SchemaRegisterOptions options;
  std::optional<std::string> type;
  call.named(options.subject).need("schema", options.text, kNotInCommand).take("type", type);
  if (type) options.type = schema::type_named(to_upper(*type));
  if (type && !options.type) call.blame("type: expected AVRO, PROTOBUF or JSON");
  take_references(call, options.references);
  call.take("normalize", options.normalize).dry_run(options.dry_run);
  call.command.add_argument("-");
  call.command.set_input(options.text);
  TRIBUTARY_TRY(check_subject(call, Right::kWrite, options.subject));
  for (const ops::SchemaReference& reference : options.references)
    TRIBUTARY_TRY(check_subject(call, Right::kRead,
                                schema::qualified(schema::context_of(options.subject), reference.subject)));
  return call.run(ops::schema_register, options);
}

Reply delete_subject(Call& call) {
  ops::SchemaDeleteOptions options;
  call.named(options.subject)
      .take("version", options.version, kArgument)
      .take("permanent", options.permanent);
  TRIBUTARY_TRY(check_subject(call.dry_run(options.dry_run), Right::kDelete, options.subject));
  return call.run(ops::schema_delete, options);
}

template <auto kOperation>
Reply put_subject_setting(Call& call) {
  ops::SchemaSettingOptions options;
  call.named(options.subject).take("value", options.value, "--set").take("reset", options.reset);
  if (options.value.empty() != options.reset) call.blame("give either value or reset");
  TRIBUTARY_TRY(check_subject(call.dry_run(options.dry_run), Right::kConfigure, options.subject));
  if (to_upper(options.value) == schema::name_of(schema::Mode::kImport)) TRIBUTARY_TRY(check_defaults(call));
  return call.run(kOperation, options);
}

constexpr Route kSchemaRoutes[] = {
    {"GET", "/v1/subjects", "schema list", get_subjects, Route::Kind::kPersonal},
    {"GET", "/v1/subjects/*", "schema list", get_subject, Route::Kind::kPersonal},
    {"DELETE", "/v1/subjects/*", "schema delete", delete_subject},
    {"GET", "/v1/subjects/*/diff", "schema diff", get_difference, Route::Kind::kPersonal},
    {"POST", "/v1/subjects/*/versions", "schema register", post_version, Route::Kind::kSend},
    {"PUT", "/v1/subjects/*/compatibility", "schema config", put_subject_setting<ops::schema_config>},
    {"PUT", "/v1/subjects/*/mode", "schema mode", put_subject_setting<ops::schema_mode>},
    {"GET", "/v1/schemas/*", "", get_schema, Route::Kind::kPersonal},
};

}  // namespace

Routes schema_routes() { return kSchemaRoutes; }

}  // namespace tributary::web
