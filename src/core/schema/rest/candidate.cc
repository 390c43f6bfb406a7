#include "rest/candidate.h"

#include "rest/configs.h"
#include "tributary/base/text.h"
#include "tributary/schema/columns.h"
#include "tributary/schema/stored.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kMostConflicts = 20;
constexpr const char *kVersionProperty = "confluent:version", *kReservedProperty = "confluent:reserved";

// Clients send 0 or -1 for none.
Answer<int32_t> number_member_of(const Json& object, const char* name) {
  const Json* found = member_of(object, name);
  if (found == nullptr) return 0;
  if (!found->is_number_integer() || *found > INT32_MAX)
    return refuse(kInvalidSchema, "'{}' must be a number up to {}", name, INT32_MAX);
  return *found < 0 ? 0 : found->get<int32_t>();
}

// Returns whether the body has the member.
Answer<bool> read_object(const Json& body, const char* name, std::string& into) {
  const Json* found = member_of(body, name);
  if (found == nullptr) return false;
  if (!found->is_object()) return refuse(kInvalidSchema, "'{}' must be an object", name);
  if (!found->empty()) into = json_text(*found);
  return true;
}

bool is_same_json(const std::string& one, const std::string& other) {
  return one.empty() || other.empty() ? one == other : read_json(one) == read_json(other);
}

// Clients write out members that are empty, and the number of a version counts only if the request has one.
nlohmann::json comparable_metadata(const std::string& text, bool with_number) {
  nlohmann::json metadata = text.empty() ? nlohmann::json::object() : read_json(text);
  if (!with_number && metadata.contains("properties") && metadata["properties"].is_object())
    metadata["properties"].erase(kVersionProperty);
  std::erase_if(metadata.get_ref<nlohmann::json::object_t&>(),
                [](const auto& member) { return member.second.empty(); });
  return metadata;
}

std::set<std::string> reserved_names(const Definition& definition) {
  const Json list = property_of(definition, kReservedProperty);
  std::set<std::string> names;
  for (const std::string& name : split(list.is_string() ? list.get<std::string>() : "", ','))
    names.emplace(trim(name));
  return names;
}

bool has_sorted_keys(const std::string& text) {
  return json_text(read_json(text)) == json_text(read_json<Json>(text));
}

bool is_transitive(Level level) { return name_of(level).ends_with("_TRANSITIVE"); }
bool is_backward(Level level) { return level != Level::kForward && level != Level::kForwardTransitive; }
bool is_forward(Level level) { return level != Level::kBackward && level != Level::kBackwardTransitive; }

}  // namespace

Candidate::Candidate(const Exchange& exchange, const std::string& subject)
    : exchange_(exchange),
      subject_(subject),
      config_(exchange.config_of(subject)),
      form_(exchange.flag("normalize") || config_.normalize == true ? Form::kNormalized : Form::kPlain) {}

Answer<Candidate> Candidate::read(const Exchange& exchange, const std::string& subject,
                                  const Version* previous) {
  REST_ASSIGN(Json body, exchange.body());
  REST_ASSIGN(const auto text, text_member_of(body, "schema", kInvalidSchema));
  if (previous != nullptr && trim(text.value_or("")).empty()) {
    body.erase("schemaType");
    body.erase("references");
    Definition bare = *previous->definition;
    bare.metadata = bare.rules = "";
    add_members(bare, body);
  }
  Candidate candidate(exchange, subject);
  REST_TRY(candidate.read_members(body));
  REST_TRY(candidate.parse_text());
  return candidate;
}

Answer<void> Candidate::read_members(const Json& body) {
  REST_ASSIGN(const auto text, text_member_of(body, "schema", kInvalidSchema));
  REST_ASSIGN(const auto type_name, text_member_of(body, "schemaType", kInvalidSchema));
  sent_text_ = text.value_or("");
  if (trim(sent_text_).empty())
    return refuse(kInvalidSchema, "Empty schema: send it as a string in 'schema'");
  const auto type = type_name.value_or("").empty() ? Type::kAvro : type_named(to_upper(*type_name));
  if (!type)
    return refuse(kInvalidSchema, "Invalid schema type '{}': use AVRO, PROTOBUF or JSON", *type_name);
  definition.type = *type;
  REST_ASSIGN(id, number_member_of(body, "id"));
  REST_ASSIGN(number, number_member_of(body, "version"));
  must_be_latest = body.value("version", Json()) == -1;
  REST_ASSIGN(const auto guid_text, text_member_of(body, "guid", kInvalidSchema));
  guid = parse_guid(guid_text.value_or(""));
  REST_ASSIGN(has_metadata_, read_object(body, "metadata", definition.metadata));
  REST_ASSIGN(has_rules_, read_object(body, "ruleSet", definition.rules));
  const Json* references = member_of(body, "references");
  return references == nullptr ? Answer<void>() : read_references(*references);
}

Answer<void> Candidate::read_references(const Json& list) {
  if (!list.is_array() || list.size() > kMostReferences)
    return refuse(kInvalidSchema, "'references' must be a list of up to {} objects", kMostReferences);
  const Version from{.subject = subject_, .definition = nullptr};
  for (const Json& item : list) {
    REST_ASSIGN(const auto name, text_member_of(item, "name", kInvalidSchema));
    REST_ASSIGN(const auto subject, text_member_of(item, "subject", kInvalidSchema));
    REST_ASSIGN(const int32_t version, number_member_of(item, "version"));
    if (!name || !subject) return refuse(kInvalidSchema, "A reference needs a name, a subject and a version");
    Reference& reference = definition.references.emplace_back(Reference{*name, *subject, version});
    const std::string target = from.subject_of(reference),
                      wanted = version == 0 ? "latest" : std::to_string(version);
    REST_TRY(exchange_.need(Right::kRead, target));
    const auto found = exchange_.version(target, wanted, exchange_.mode_of(subject_) == Mode::kImport);
    if (!found)
      return refuse(kInvalidSchema,
                    "Invalid schema: the reference '{}' names version {} of the subject '{}': {}", *name,
                    wanted, target, found.error().message);
    reference.version = (*found)->number;
    if ((*found)->link.empty()) continue;
    reference.subject = (*found)->subject;
    linked_reference_ = *name;
  }
  if (form_ == Form::kNormalized) std::ranges::sort(definition.references, {}, &Reference::name);
  return {};
}

Answer<void> Candidate::parse_text() {
  const Version draft{
      .subject = subject_, .definition = std::make_shared<const Definition>(definition), .since = INT64_MAX};
  const auto imports = exchange_.cache.imports(exchange_.store, draft);
  if (!imports) return invalid_schema(imports.error());
  auto schema = parse(definition.type, sent_text_, *imports);
  if (!schema) {
    fault_ = schema.error();
    schema = parse_stored(definition.type, sent_text_, *imports);
  }
  if (!schema) return invalid_schema(*fault_);
  // When Java's serializer has its schema normalized, its message indexes skip the entry types of maps.
  if (definition.type == Type::kProtobuf && is_normalized() && !is_descriptor())
    schema = parse_stored(definition.type, (*schema)->print(Form::kEntriesUncounted), *imports);
  if (!schema) return invalid_schema(schema.error());
  schema_ = std::move(*schema);
  definition.text = schema_->print(form_);
  if (definition.text.size() + definition.metadata.size() + definition.rules.size() <= kLongestSchema)
    return {};
  return refuse(kTooLarge, "The printed schema with its metadata and rules has more than {} bytes",
                kLongestSchema);
}

bool Candidate::is_descriptor() const {
  return definition.type == Type::kProtobuf && from_base64(trim(sent_text_)).has_value();
}

Definition Candidate::as_sent() const {
  Definition sent = definition;
  if (!is_descriptor()) sent.text = sent_text_;
  return sent;
}

Answer<void> Candidate::check_valid() const {
  if (fault_ && other_member(config_, "validateNewSchemas") != false) return invalid_schema(*fault_);
  return other_member(config_, "validateRules") == true ? check_rules(definition.rules) : Answer<void>();
}

Answer<void> Candidate::check_references_stay() const {
  if (!linked_reference_) return {};
  return refuse(kInvalidSchema,
                "Invalid schema: the reference '{}' names a version that a link copies, and that its cluster "
                "may delete or replace; register that schema under a subject of this cluster",
                *linked_reference_);
}

void Candidate::inherit(const Version* previous) {
  if (!std::exchange(has_metadata_, true) && previous != nullptr) {
    definition.metadata = previous->definition->metadata;
    inherits_number_ = true;
  }
  if (!std::exchange(has_rules_, true) && previous != nullptr) definition.rules = previous->definition->rules;
  merge_annotations(config_, definition);
}

void Candidate::note_number(int32_t next) {
  if (number == 0 && !must_be_latest && property_of(definition, kVersionProperty).is_null()) return;
  Json metadata = definition.metadata.empty() ? Json::object() : read_json<Json>(definition.metadata);
  if (!metadata["properties"].is_object()) metadata["properties"] = Json::object();
  metadata["properties"][kVersionProperty] = std::to_string(next);
  definition.metadata = json_text(metadata);
  inherits_number_ = false;
}

bool Candidate::has_annotations_of(const Definition& stored) const {
  if (stored.type != definition.type || (has_rules_ && !is_same_json(stored.rules, definition.rules)))
    return false;
  if (!has_metadata_ || stored.metadata == definition.metadata) return true;
  const bool with_number = !inherits_number_ && !property_of(definition, kVersionProperty).is_null();
  return comparable_metadata(stored.metadata, with_number) ==
         comparable_metadata(definition.metadata, with_number);
}

// The same schema can have other numbers or subjects in another context.
bool Candidate::has_references_of(const Version& version) const {
  const Version from{.subject = subject_, .definition = nullptr, .since = INT64_MAX};
  const auto is_same = [&](const Reference& ours, const Reference& theirs) {
    if (ours.name != theirs.name) return false;
    if (ours.version == theirs.version && from.subject_of(ours) == version.subject_of(theirs)) return true;
    const VersionPtr one = exchange_.store.resolve(from, ours),
                     other = exchange_.store.resolve(version, theirs);
    // Two clusters give the same file different ids. A GUID does not cover what the file refers to.
    return one && other && one->guid == other->guid &&
           (one->id == other->id || one->definition->references.empty()) &&
           split_subject(one->subject).name == split_subject(other->subject).name &&
           (theirs.version < 0 || context_of(one->subject) != context_of(other->subject));
  };
  const std::vector<Reference>& theirs = version.definition->references;
  return definition.references.size() == theirs.size() &&
         std::ranges::all_of(definition.references, [&](const Reference& ours) {
           return std::ranges::any_of(theirs, [&](const Reference& one) { return is_same(ours, one); });
         });
}

// Avro's generated classes have their references inline.
VersionPtr Candidate::find_among(const std::vector<VersionPtr>& versions) const {
  const bool may_be_resolved = definition.type == Type::kAvro && definition.references.empty();
  const std::string own = ParseCache::fingerprint(*schema_, form_);
  const std::string by_kind =
      definition.type == Type::kProtobuf ? ParseCache::fingerprint(*schema_, Form::kByKind) : "";
  VersionPtr reordered;
  const std::string resolved = may_be_resolved ? ParseCache::fingerprint(*schema_, Form::kResolved) : "";
  for (auto at = versions.rbegin(); at != versions.rend(); ++at) {
    const Definition& stored = *(*at)->definition;
    if (!has_annotations_of(stored)) continue;
    const auto prints_as = [&](Form form, const std::string& wanted) {
      return exchange_.cache.fingerprint(exchange_.store, **at, form).value_or("") == wanted;
    };
    if (has_references_of(**at) ? stored.text == definition.text || prints_as(form_, own)
                                : may_be_resolved && prints_as(Form::kResolved, resolved))
      return *at;
    if (!reordered && !by_kind.empty() && has_references_of(**at) && prints_as(Form::kByKind, by_kind))
      reordered = *at;
  }
  return reordered ? reordered : find_respelled(versions);
}

// The order of Avro's properties has no meaning, and Karapace stores JSON Schema with sorted keys. Earlier
// versions of this registry stored each map of Protobuf as map<…>.
VersionPtr Candidate::find_respelled(const std::vector<VersionPtr>& versions) const {
  if (versions.empty()) return nullptr;
  const bool is_protobuf = definition.type == Type::kProtobuf;
  const Form form = is_protobuf ? form_ : Form::kNormalized;
  const auto respelled = parse_stored(
      definition.type,
      is_protobuf ? schema_->print(Form::kEntriesCounted) : json_text(read_json(definition.text)),
      schema_->imports());
  if (!respelled) return nullptr;
  const std::string wanted = ParseCache::fingerprint(**respelled, form);
  for (const VersionPtr& version : versions | std::views::reverse) {
    const std::string& text = version->definition->text;
    if (has_annotations_of(*version->definition) && has_references_of(*version) &&
        exchange_.cache.fingerprint(exchange_.store, *version, form).value_or("") == wanted &&
        (is_protobuf ? text.find("map_entry") == std::string::npos
                     : definition.type == Type::kAvro || (!version->is_normalized && has_sorted_keys(text))))
      return version;
  }
  return nullptr;
}

std::vector<std::string> Candidate::reserved_conflicts(const Version* previous) const {
  std::vector<std::string> conflicts;
  const std::set<std::string> reserved = reserved_names(definition);
  for (const std::string& name : previous != nullptr ? reserved_names(*previous->definition) : reserved) {
    if (!reserved.contains(name))
      conflicts.push_back(fmt::format("The name '{:.100}' must stay in {}", name, kReservedProperty));
  }
  const std::array<uint8_t, 1> first_message = {0};
  const auto columns = schema_->columns(first_message, ColumnStyle::kStable);
  if (!columns) return conflicts;
  const formats::ValueSchema& types = (*columns)->types();
  for (const formats::ValueSchema::Field& field : types.types[types.root].fields) {
    if (reserved.contains(field.name))
      conflicts.push_back(fmt::format("The field '{:.100}' has a name in {}", field.name, kReservedProperty));
  }
  return conflicts;
}

Answer<void> Candidate::compare(const Version& version, std::vector<std::string>& conflicts) const {
  if (version.definition->type != definition.type) {
    conflicts.push_back(fmt::format("Version {} has the type {}, and the new schema {}", version.number,
                                    name_of(version.definition->type), name_of(definition.type)));
    return {};
  }
  const auto old = exchange_.cache.parsed(exchange_.store, version);
  if (!old)
    return refuse(kInvalidSchema, "Cannot compare: {}. Delete it, or set the level NONE",
                  old.error().message);
  const Json policy = other_member(config_, "compatibilityPolicy");
  const bool is_lenient = policy.is_string() && to_upper(policy.get<std::string>()) == "LENIENT";
  const auto read_with = [&](const Schema& reader, const Schema& writer,
                             const std::string& what) -> Answer<void> {
    const auto reasons = reader.why_cannot_read(writer, is_lenient ? Policy::kLenient : Policy::kStrict);
    if (!reasons)
      return refuse(kTooLarge, "Cannot compare with version {}: {}", version.number, reasons.error().message);
    for (const std::string& reason : *reasons) conflicts.push_back(fmt::format("{}: {}", what, reason));
    return {};
  };
  if (is_backward(*config_.level))
    REST_TRY(read_with(*schema_, **old,
                       fmt::format("The new schema cannot read data of version {}", version.number)));
  if (is_forward(*config_.level))
    REST_TRY(read_with(**old, *schema_,
                       fmt::format("Version {} cannot read data of the new schema", version.number)));
  return {};
}

Answer<std::vector<std::string>> Candidate::conflicts_with(std::vector<VersionPtr> versions) const {
  std::vector<std::string> conflicts;
  if (other_member(config_, "validateFields") == true)
    conflicts = reserved_conflicts(versions.empty() ? nullptr : versions.back().get());
  if (config_.level == Level::kNone) return conflicts;
  if (!config_.group.value_or("").empty())
    std::erase_if(versions, [&, own = property_of(definition, *config_.group)](const VersionPtr& version) {
      return property_of(*version->definition, *config_.group) != own;
    });
  for (auto at = versions.rbegin(); at != versions.rend() && conflicts.empty(); ++at) {
    REST_TRY(compare(**at, conflicts));
    if (!is_transitive(*config_.level)) break;
  }
  if (const size_t all = conflicts.size(); all > kMostConflicts) {
    conflicts.resize(kMostConflicts);
    conflicts.push_back(fmt::format("There are {} more reasons", all - kMostConflicts));
  }
  return conflicts;
}

}  // namespace tributary::schema::rest
