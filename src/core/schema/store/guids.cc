// A GUID is the MD5 of a definition. Records can name their schema by it, so the order of the parts is fixed.
#include <set>

#include "tributary/base/json.h"
#include "tributary/crypto/hash.h"
#include "tributary/schema/entries.h"

namespace tributary::schema {
namespace {

const nlohmann::json& hashed_member(const nlohmann::json& object, const char* name) {
  static const nlohmann::json kNone;
  return object.contains(name) ? object[name] : kNone;
}

// Names and sets count in sorted order.
void append_hashed(const nlohmann::json& value, std::string& bytes) {
  if (value.is_object()) {
    for (const auto& [name, member] : value.get_ref<const nlohmann::json::object_t&>())
      append_hashed(member, bytes.append(name));
  } else if (value.is_array()) {
    for (const nlohmann::json& item : std::set(value.begin(), value.end())) append_hashed(item, bytes);
  } else if (!value.is_null()) {
    bytes += value.is_string() ? value.get<std::string>() : json_text(value);
  }
}

void append_hashed_rule(const nlohmann::json& rule, std::string& bytes) {
  constexpr std::pair<const char*, const char*> kWithDefaults[] = {
      {"name", ""}, {"doc", ""},    {"kind", "TRANSFORM"}, {"mode", "WRITEREAD"}, {"type", ""},
      {"tags", ""}, {"params", ""}, {"expr", ""},          {"onSuccess", ""},     {"onFailure", ""}};
  for (const auto& [name, usual] : kWithDefaults) {
    const nlohmann::json& member = hashed_member(rule, name);
    member.is_null() ? void(bytes += usual) : append_hashed(member, bytes);
  }
  if (hashed_member(rule, "disabled") == true) bytes += '\1';
}

std::string text_and_references(const Definition& definition) {
  std::string bytes = definition.text;
  for (const auto& [name, subject, version] : definition.references) {
    std::array<uint8_t, sizeof(version)> number{};
    store_be(number.data(), version);
    bytes.append(name).append(subject).append(as_text(number));
  }
  return bytes;
}

Guid md5_of(std::string_view bytes) {
  Guid guid{};
  std::ranges::copy(crypto::md5(bytes), guid.begin());
  return guid;
}

}  // namespace

Guid Definition::guid(bool has_empty_metadata, bool has_empty_rules) const {
  std::string bytes = text_and_references(*this);
  if (has_empty_metadata || !metadata.empty()) {
    bytes += '\1';
    const nlohmann::json json = read_json(metadata);
    for (const char* name : {"tags", "properties", "sensitive"})
      append_hashed(hashed_member(json, name), bytes);
  }
  if (has_empty_rules || !rules.empty()) {
    bytes += '\1';
    const nlohmann::json json = read_json(rules);
    for (const char* name : {"migrationRules", "domainRules", "encodingRules"})
      for (const nlohmann::json& rule : hashed_member(json, name)) append_hashed_rule(rule, bytes);
    append_hashed(hashed_member(json, "enableAt"), bytes);
  }
  return md5_of(bytes);
}

Guid Definition::digest() const { return md5_of(text_and_references(*this).append(metadata).append(rules)); }

}  // namespace tributary::schema
