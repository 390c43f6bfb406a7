#include "json/keywords.h"

namespace tributary::schema::json_schema {
namespace {

// Keeps the first fault, and then finds no more keywords.
class KeywordReader {
 public:
  KeywordReader(const Json& object, Draft draft, bool is_stored, const ReadPart& read_part, Node& node)
      : object_(object), draft_(draft), is_stored_(is_stored), read_part_(read_part), node_(node) {}

  Status read() && {
    read_kinds();
    read_values();
    read_numbers();
    read_count("minLength", "maxLength", node_.length);
    if (const Json* pattern = find("pattern", &Json::is_string, "a string"))
      node_.pattern = text_in(*pattern);
    read_arrays();
    read_objects();
    read_combinations();
    for (const char* note : {"title", "description", "format"}) find(note, &Json::is_string, "a string");
    for (const char* store : {"definitions", "$defs"}) named_parts(store);
    node_.has_default = find("default") != nullptr;
    weigh_names();
    return std::move(status_);
  }

 private:
  static std::string_view text_in(const Json& text) { return text.get_ref<const std::string&>(); }

  void refuse(std::string_view keyword, std::string_view wanted) {
    if (status_ && !is_stored_)
      status_ = fail(Errc::kInvalidArgument, fmt::format("/{}: it must be {}", keyword, wanted));
  }
  const Json* find(const char* keyword) const {
    const auto found = object_.find(keyword);
    return found == object_.end() || !status_ ? nullptr : &*found;
  }
  const Json* find(const char* keyword, bool (Json::*is_valid)() const noexcept, std::string_view wanted) {
    const Json* value = find(keyword);
    if (value == nullptr || (value->*is_valid)()) return value;
    refuse(keyword, wanted);
    return nullptr;
  }

  const Node* compile(const Json& json, const std::string& steps) {
    if (!status_) return nullptr;
    auto node = read_part_(json, steps);
    if (!node) status_ = tl::unexpected(node.error());
    return node.value_or(nullptr);
  }
  const Node* part(const char* keyword, Draft since = Draft::k4) {
    const Json* json = draft_ >= since ? find(keyword) : nullptr;
    return json != nullptr ? compile(*json, keyword) : nullptr;
  }
  Nodes parts(const char* keyword) {
    Nodes nodes;
    const Json* list = find(keyword, &Json::is_array, "a list of schemas");
    for (size_t i = 0; list != nullptr && i < list->size(); ++i)
      nodes.push_back(compile((*list)[i], fmt::format("{}/{}", keyword, i)));
    return nodes;
  }
  const Json::object_t& members(const char* keyword) {
    static const Json::object_t kNone;
    const Json* object = find(keyword, &Json::is_object, "an object");
    return object != nullptr ? object->get_ref<const Json::object_t&>() : kNone;
  }
  NamedNodes named_parts(const char* keyword) {
    NamedNodes nodes;
    for (const auto& [name, json] : members(keyword))
      nodes[name] = compile(json, fmt::format("{}/{}", keyword, shown_name(name)));
    return nodes;
  }
  std::set<std::string_view> names_in(const Json& list, std::string_view keyword) {
    std::set<std::string_view> names;
    for (const Json& name : list)
      if (name.is_string()) names.insert(text_in(name));
    if (!list.is_array() || !std::all_of(list.begin(), list.end(), std::mem_fn(&Json::is_string)))
      refuse(keyword, "a list of strings");
    return names;
  }

  void read_kinds() {
    const Json* type = find("type");
    if (type == nullptr) return;
    node_.kinds = 0;
    bool is_valid = !type->is_object() && !type->empty();
    for (const Json& name : *type) {  // a string is its own only item
      const Kinds kinds = name.is_string() ? kinds_named(text_in(name)) : 0;
      is_valid = is_valid && kinds != 0;
      node_.kinds |= kinds;
    }
    if (is_valid) return;
    node_.kinds = kAnyKind;
    refuse("type", "object, array, string, number, integer, boolean or null, or a list of these");
  }

  void read_values() {
    if (const Json* list = find("enum", &Json::is_array, "a list")) {
      node_.values.emplace();
      for (const Json& value : *list) node_.values->push_back(&value);
      std::ranges::sort(*node_.values, is_less);
    }
    if (const Json* only = draft_ >= Draft::k6 ? find("const") : nullptr)
      node_.values = !node_.values || node_.lists(*only) ? std::vector{only} : std::vector<const Json*>();
  }

  void read_bound(const char* inclusive, const char* exclusive, bool is_upper) {
    const bool is_old = draft_ == Draft::k4;  // it has a flag in place of a second number
    const Json* strict = is_old ? find(exclusive, &Json::is_boolean, "true or false")
                                : find(exclusive, &Json::is_number, "a number");
    if (const Json* bound = find(inclusive, &Json::is_number, "a number"))
      node_.bounds.push_back(
          {number_of(*bound), is_old && strict != nullptr && strict->get<bool>(), is_upper});
    if (strict != nullptr && !is_old) node_.bounds.push_back({number_of(*strict), true, is_upper});
  }

  void read_numbers() {
    read_bound("minimum", "exclusiveMinimum", false);
    read_bound("maximum", "exclusiveMaximum", true);
    if (const Json* factor = find("multipleOf", &Json::is_number, "a number"))
      node_.factor = number_of(*factor);
    if (!node_.factor || *node_.factor > 0) return;
    node_.factor.reset();
    refuse("multipleOf", "more than 0");
  }

  void read_count(const char* least, const char* most, Count& count) {
    for (const auto& [keyword, number] : {std::pair(least, &count.least), std::pair(most, &count.most)}) {
      const Json* value = find(keyword);
      if (value == nullptr) continue;
      if (kind_of(*value) != kInteger || number_of(*value) < 0)
        return refuse(keyword, "a non-negative integer");
      *number = static_cast<uint64_t>(std::min<long double>(number_of(*value), UINT64_MAX));
    }
  }

  void read_arrays() {
    read_count("minItems", "maxItems", node_.item_count);
    if (const Json* flag = find("uniqueItems", &Json::is_boolean, "true or false"))
      node_.has_unique_items = flag->get<bool>();
    const Json* items = find("items");
    const bool is_tuple = draft_ < Draft::k2020 && items != nullptr && items->is_array();
    if (is_tuple || draft_ == Draft::k2020) node_.first_items = parts(is_tuple ? "items" : "prefixItems");
    node_.other_items = part(is_tuple ? "additionalItems" : "items");
    node_.contains = part("contains", Draft::k6);
    if (draft_ >= Draft::k2019) read_count("minContains", "maxContains", node_.contained_count);
    node_.unevaluated_items = part("unevaluatedItems", Draft::k2019);
  }

  void read_objects() {
    read_count("minProperties", "maxProperties", node_.property_count);
    if (const Json* names = find("required")) node_.required = names_in(*names, "required");
    node_.properties = named_parts("properties");
    node_.pattern_properties = named_parts("patternProperties");
    node_.other_properties = part("additionalProperties");
    node_.property_names = part("propertyNames", Draft::k6);
    node_.unevaluated_properties = part("unevaluatedProperties", Draft::k2019);
    const bool is_old = draft_ < Draft::k2019;  // it has one keyword for both kinds of dependencies
    if (!is_old) node_.schemas_with = named_parts("dependentSchemas");
    const char* keyword = is_old ? "dependencies" : "dependentRequired";
    for (const auto& [name, demand] : members(keyword)) {
      const std::string steps = fmt::format("{}/{}", keyword, shown_name(name));
      if (is_old && !demand.is_array()) {
        node_.schemas_with[name] = compile(demand, steps);
      } else {
        for (const std::string_view other : names_in(demand, steps)) node_.required_with.emplace(name, other);
      }
    }
  }

  void read_combinations() {
    for (const auto& [keyword, nodes] : {std::pair("allOf", &node_.all_of), std::pair("anyOf", &node_.any_of),
                                         std::pair("oneOf", &node_.one_of)}) {
      *nodes = parts(keyword);
      if (nodes->empty() && find(keyword) != nullptr) refuse(keyword, "a list of at least one schema");
    }
    node_.negated = part("not");
    node_.condition = part("if", Draft::k7);
    node_.then = part("then", Draft::k7);
    node_.otherwise = part("else", Draft::k7);
    if (node_.condition == nullptr) node_.then = node_.otherwise = nullptr;
  }

  void weigh_names() {
    const auto weigh = [&](std::string_view name) { node_.weight += name.size() / kBytesPerStep; };
    weigh(node_.pattern.value_or(""));
    std::ranges::for_each(node_.required, weigh);
    for (const auto& [name, other] : node_.required_with) {
      weigh(name);
      weigh(other);
    }
    for (const NamedNodes* named : {&node_.properties, &node_.pattern_properties, &node_.schemas_with})
      for (const auto& [name, schema] : *named) weigh(name);
  }

  const Json& object_;
  const Draft draft_;
  const bool is_stored_;
  const ReadPart& read_part_;
  Node& node_;
  Status status_;
};

}  // namespace

Draft draft_of(const Json& root) {
  const std::string address = text_member(root, "$schema");
  for (const auto& [name, draft] : {std::pair("draft-04", Draft::k4), std::pair("draft-06", Draft::k6),
                                    std::pair("2019-09", Draft::k2019), std::pair("2020-12", Draft::k2020)})
    if (address.find(name) != std::string::npos) return draft;
  return Draft::k7;
}

Status read_keywords(const Json& object, Draft draft, bool is_stored, const ReadPart& read_part, Node& node) {
  return KeywordReader(object, draft, is_stored, read_part, node).read();
}

}  // namespace tributary::schema::json_schema
