#include "rest/candidate.h"

#include "tributary/base/text.h"
#include "tributary/schema/stored.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kMostConflicts = 20;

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

bool is_transitive(Level level) { return name_of(level).ends_with("_TRANSITIVE"); }
bool is_backward(Level level) { return level != Level::kForward && level != Level::kForwardTransitive; }
bool is_forward(Level level) { return level != Level::kBackward && level != Level::kBackwardTransitive; }

}  // namespace

Candidate::Candidate(const Exchange& exchange, const std::string& subject)
    : exchange_(exchange),
      subject_(subject),
      config_(exchange.config_of(subject)),
      form_(exchange.flag("normalize") || config_.normalize == true ? Form::kNormalized : Form::kPlain) {}

Answer<Candidate> Candidate::read(const Exchange& exchange, const std::string& subject) {
  REST_ASSIGN(const Json body, exchange.body());
  Candidate candidate(exchange, subject);
  REST_TRY(candidate.read_members(body));
  REST_TRY(candidate.parse_text());
  return candidate;
}

Answer<void> Candidate::read_members(const Json& body) {
  REST_ASSIGN(const auto text, text_member_of(body, "schema", kInvalidSchema));
  REST_ASSIGN(const auto type_name, text_member_of(body, "schemaType", kInvalidSchema));
  sent_text = text.value_or("");
  if (trim(sent_text).empty()) return refuse(kInvalidSchema, "Empty schema: send it as a string in 'schema'");
  const auto type = type_name.value_or("").empty() ? Type::kAvro : type_named(to_upper(*type_name));
  if (!type)
    return refuse(kInvalidSchema, "Invalid schema type '{}': use AVRO, PROTOBUF or JSON", *type_name);
  definition.type = *type;
  REST_ASSIGN(id, number_member_of(body, "id"));
  REST_ASSIGN(number, number_member_of(body, "version"));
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
  auto schema = parse(definition.type, sent_text, *imports);
  if (!schema) {
    fault_ = schema.error();
    schema = parse_stored(definition.type, sent_text, *imports);
  }
  if (!schema) return invalid_schema(*fault_);
  schema_ = std::move(*schema);
  definition.text = schema_->print(form_);
  if (definition.text.size() + definition.metadata.size() + definition.rules.size() <= kLongestSchema)
    return {};
  return refuse(kTooLarge, "The printed schema with its metadata and rules has more than {} bytes",
                kLongestSchema);
}

Answer<void> Candidate::check_valid() const { return fault_ ? invalid_schema(*fault_) : Answer<void>(); }

Answer<void> Candidate::check_references_stay() const {
  if (!linked_reference_) return {};
  return refuse(kInvalidSchema,
                "Invalid schema: the reference '{}' names a version that a link copies, and that its cluster "
                "may delete or replace; register that schema under a subject of this cluster",
                *linked_reference_);
}

void Candidate::inherit(const Definition& previous) {
  if (!std::exchange(has_metadata_, true)) definition.metadata = previous.metadata;
  if (!std::exchange(has_rules_, true)) definition.rules = previous.rules;
}

bool Candidate::has_references_of(const Version& version) const {
  const Version from{.subject = subject_, .definition = nullptr};
  const auto is_same = [&](const Reference& ours, const Reference& theirs) {
    return ours.name == theirs.name && ours.version == theirs.version &&
           from.subject_of(ours) == version.subject_of(theirs);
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
  const std::string resolved = may_be_resolved ? ParseCache::fingerprint(*schema_, Form::kResolved) : "";
  for (auto at = versions.rbegin(); at != versions.rend(); ++at) {
    const Definition& stored = *(*at)->definition;
    if (stored.type != definition.type ||
        (has_metadata_ && !is_same_json(stored.metadata, definition.metadata)) ||
        (has_rules_ && !is_same_json(stored.rules, definition.rules)))
      continue;
    const auto prints_as = [&](Form form, const std::string& wanted) {
      return exchange_.cache.fingerprint(exchange_.store, **at, form).value_or("") == wanted;
    };
    if (has_references_of(**at) ? stored.text == definition.text || prints_as(form_, own)
                                : may_be_resolved && prints_as(Form::kResolved, resolved))
      return *at;
  }
  return nullptr;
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
  const auto read_with = [&](const Schema& reader, const Schema& writer,
                             const std::string& what) -> Answer<void> {
    const auto reasons = reader.why_cannot_read(writer);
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
