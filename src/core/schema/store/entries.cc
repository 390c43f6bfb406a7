#include "tributary/schema/entries.h"

#include <fmt/format.h>
#include <simdjson.h>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/schema/names.h"

namespace tributary::schema {
namespace {

using Element = simdjson::dom::element;
using KeyKind = Key::Kind;

constexpr std::string_view kKeyTypes[] = {"SCHEMA",        "CONFIG", "MODE", "DELETE_SUBJECT",
                                          "CLEAR_SUBJECT", "NOOP",   "NOOP"};
// The subject of a NOOP key that has the highest id: this, and the range.
constexpr std::string_view kHighestIdPrefix = "__highest_id/";
constexpr std::string_view kAdoptionPrefix = "__adopted/";  // and the name of a promotion
constexpr size_t kDeepestEntry = 100;

tl::unexpected<Error> foreign(std::string why) { return fail(Errc::kCorruption, std::move(why)); }

std::string json_string(const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c != '"' && c != '\\'; };
  return std::ranges::all_of(text, is_plain) ? '"' + text + '"' : json_text(nlohmann::json(text));
}

template <typename T>
std::optional<T> member(const Element& object, std::string_view name) {
  T value{};
  return object[name].get(value) == simdjson::SUCCESS ? std::optional(value) : std::nullopt;
}

std::optional<std::string> text_in(const Element& object, std::string_view name) {
  const auto text = member<std::string_view>(object, name);
  return text ? std::optional(std::string(*text)) : std::nullopt;
}

Result<int32_t> positive_in(const Element& object, std::string_view name) {
  const int64_t number = member<int64_t>(object, name).value_or(0);
  if (number < 1 || number > INT32_MAX) return foreign(fmt::format("'{}' is not a positive number", name));
  return static_cast<int32_t>(number);
}

std::string object_in(const Element& object, std::string_view name) {
  const auto found = member<simdjson::dom::object>(object, name);
  return found && found->size() > 0 ? simdjson::minify(*found) : "";
}

Result<Definition> read_definition(const Element& value) {
  const auto type = type_named(member<std::string_view>(value, "schemaType").value_or("AVRO"));
  auto text = text_in(value, "schema");
  if (!type || !text) return foreign("it has no schema of a known type");
  Definition definition{
      *type, std::move(*text), {}, object_in(value, "metadata"), object_in(value, "ruleSet")};
  const auto references = member<simdjson::dom::array>(value, "references");
  if (!references) return definition;
  for (const Element reference : *references) {
    const int64_t version = member<int64_t>(reference, "version").value_or(-1);
    definition.references.push_back({text_in(reference, "name").value_or(""),
                                     text_in(reference, "subject").value_or(""),
                                     static_cast<int32_t>(std::clamp<int64_t>(version, -1, INT32_MAX))});
  }
  return definition;
}

// Confluent's registry stores the GUID in one of two forms, or leaves it to the reader.
Guid read_guid(const Element& value, const Definition& definition) {
  if (const auto guid = parse_guid(member<std::string_view>(value, "guid").value_or(""))) return *guid;
  const std::string md5 = from_base64(member<std::string_view>(value, "md5").value_or("")).value_or("");
  if (Guid guid{}; md5.size() == guid.size()) {
    std::ranges::copy(md5, guid.begin());
    return guid;
  }
  return definition.guid(member<simdjson::dom::object>(value, "metadata").has_value(),
                         member<simdjson::dom::object>(value, "ruleSet").has_value());
}

Result<Config> read_config(const Element& value) {
  constexpr std::string_view kTyped[] = {"subject", "compatibilityLevel", "normalize", "alias",
                                         "compatibilityGroup"};
  Config config{level_named(text_in(value, "compatibilityLevel").value_or("")),
                member<bool>(value, "normalize"), text_in(value, "alias"),
                text_in(value, "compatibilityGroup")};
  if (!config.level && text_in(value, "compatibilityLevel")) return foreign("its level is unknown");
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (const auto [name, setting] : members) {
    if (setting.is_null() || std::ranges::count(kTyped, name) > 0) continue;
    config.others += fmt::format("{}{}:{}", config.others.empty() ? '{' : ',', json_string(std::string(name)),
                                 simdjson::minify(setting));
  }
  if (!config.others.empty()) config.others += '}';
  return config;
}

Result<std::optional<Key>> read_key(const Element& json) {
  const auto type = member<std::string_view>(json, "keytype");
  if (!type) return foreign("its key has no keytype");
  const auto* known = std::ranges::find(kKeyTypes, *type);
  if (known == std::end(kKeyTypes)) return std::nullopt;
  Key key{static_cast<KeyKind>(known - kKeyTypes), text_in(json, "subject").value_or("")};
  if (key.kind == KeyKind::kSchema) {
    TRIBUTARY_ASSIGN(key.number, positive_in(json, "version"));
  }
  if (key.kind == KeyKind::kHighestId && key.subject.starts_with(kAdoptionPrefix))
    return Key{KeyKind::kAdoption, key.subject.substr(kAdoptionPrefix.size())};
  if (key.kind == KeyKind::kHighestId) {
    if (!key.subject.starts_with(kHighestIdPrefix)) return std::nullopt;
    key = {key.kind, "", parse_number<int32_t>(key.subject.substr(kHighestIdPrefix.size())).value_or(0)};
  }
  key.subject = qualified(kDefaultContext, key.subject);
  return key;
}

Status read_value(const Element& value, Entry& entry) {
  switch (entry.key.kind) {
    case KeyKind::kSchema: {
      TRIBUTARY_ASSIGN(entry.id, positive_in(value, "id"));
      TRIBUTARY_ASSIGN(entry.definition, read_definition(value));
      entry.is_deleted = member<bool>(value, "deleted").value_or(false);
      entry.is_normalized = member<bool>(value, "normalized").value_or(false);
      entry.guid = read_guid(value, entry.definition);
      return {};
    }
    case KeyKind::kConfig: {
      TRIBUTARY_ASSIGN(entry.config, read_config(value));
      return {};
    }
    case KeyKind::kMode:
      // Another registry knows more modes, and none of them takes new schemas.
      entry.mode = mode_named(text_in(value, "mode").value_or("")).value_or(Mode::kReadOnly);
      return {};
    case KeyKind::kDeleteSubject: {
      TRIBUTARY_ASSIGN(entry.last_version, positive_in(value, "version"));
      return {};
    }
    case KeyKind::kClearSubject:
      return {};
    case KeyKind::kHighestId: {
      TRIBUTARY_ASSIGN(entry.id, positive_in(value, "id"));
      entry.topic_id = text_in(value, "topicId").value_or("");
      return {};
    }
    case KeyKind::kAdoption:
      entry.token = text_in(value, "token").value_or("");
  }
  return {};
}

}  // namespace

std::string Version::subject_of(const Reference& reference) const {
  if (split_subject(reference.subject).context.empty())
    return qualified(context_of(subject), reference.subject);
  return linked_subject(link, reference.subject);
}

std::string Key::text() const {
  const std::string_view type = kKeyTypes[static_cast<size_t>(kind)];
  if (kind == Kind::kSchema)
    return fmt::format(R"({{"keytype":"{}","subject":{},"version":{},"magic":1}})", type,
                       json_string(subject), number);
  std::string name = kind == Kind::kHighestId ? fmt::format("{}{}", kHighestIdPrefix, number) : subject;
  if (kind == Kind::kAdoption) name.insert(0, kAdoptionPrefix);
  return fmt::format(R"({{"keytype":"{}","subject":{},"magic":0}})", type,
                     name.empty() ? "null" : json_string(name));
}

struct EntryReader::Impl {
  Result<Element> parse(std::string_view text, std::string_view what) {
    padded.assign(text).append(simdjson::SIMDJSON_PADDING, ' ');
    Element root;
    if (parser.parse(padded.data(), text.size(), false).get(root) != simdjson::SUCCESS || !root.is_object())
      return foreign(fmt::format("its {} is not a JSON object", what));
    return root;
  }

  simdjson::dom::parser parser;
  std::string padded;
};

EntryReader::EntryReader() : impl_(std::make_unique<Impl>()) {
  constexpr size_t kUsualSize = 4096;
  std::ignore = impl_->parser.allocate(kUsualSize, kDeepestEntry);
}
EntryReader::~EntryReader() = default;

Result<std::optional<Entry>> EntryReader::read(std::string_view key, std::optional<std::string_view> value) {
  TRIBUTARY_ASSIGN(const Element key_json, impl_->parse(key, "key"));
  TRIBUTARY_ASSIGN(std::optional<Key> known, read_key(key_json));
  if (!known) return std::nullopt;
  Entry entry;
  entry.key = std::move(*known);
  entry.is_tombstone = !value || value->empty();
  if (entry.is_tombstone) return entry;
  entry.expected_offset = member<int64_t>(key_json, "seq");
  TRIBUTARY_ASSIGN(const Element value_json, impl_->parse(*value, "value"));
  TRIBUTARY_TRY(read_value(value_json, entry));
  return entry;
}

}  // namespace tributary::schema
