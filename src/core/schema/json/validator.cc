#include "json/validator.h"

namespace tributary::schema::json_schema {
namespace {

class Validator {
 public:
  using Evaluated = std::set<const Json*>;  // the items or members that some schema has looked at

  Validator(Effort& effort, bool explains) : effort_(effort), explains_(explains) {}

  bool check(const Node& node, const Json& value, Evaluated* outer = nullptr) {
    if (!effort_.spend(node.weight) || !effort_.descend()) return false;
    Evaluated own;
    const Node* rest = value.is_object() ? node.unevaluated_properties : node.unevaluated_items;
    Evaluated* seen = outer != nullptr || rest != nullptr ? &own : nullptr;
    const bool is_valid = check_own(node, value, seen) && check_combinations(node, value, seen) &&
                          (rest == nullptr || !value.is_structured() || check_rest(*rest, value, own));
    effort_.ascend();
    if (is_valid && outer != nullptr && effort_.spend(own.size())) outer->merge(own);
    return is_valid;
  }

  std::string fault() const { return fmt::format("#{}: {}", path_, rule_); }

 private:
  template <typename... Parts>
  bool refuse(fmt::format_string<Parts...> rule, Parts&&... parts) {
    if (explains_) rule_ = fmt::format(rule, std::forward<Parts>(parts)...);
    return false;
  }

  // A failure is no fault of the document yet.
  bool probe(const Node& node, const Json& value, Evaluated* seen = nullptr) {
    return Validator(effort_, false).check(node, value, seen);
  }

  bool check_part(const Node& node, const Json& part, std::string_view step, Evaluated* seen) {
    if (seen != nullptr) seen->insert(&part);
    if (check(node, part)) return true;
    if (explains_) path_.insert(0, '/' + shown_name(step));
    return false;
  }

  bool check_count(const Count& count, size_t found, std::string_view things) {
    if (found < count.least) return refuse("it has {} {}, but needs at least {}", found, things, count.least);
    return found <= count.most || refuse("it has {} {}, but may have at most {}", found, things, count.most);
  }

  bool check_own(const Node& node, const Json& value, Evaluated* seen) {
    if (node.kinds == 0) return refuse("the schema allows nothing here");
    if ((node.kinds & kind_of(value)) == 0)
      return explains_ && refuse("{} is not of the type {}", shown(value), kinds_text(node.kinds));
    if (node.values && !(effort_.spend(weight_of(value)) && node.lists(value)))
      return refuse("{} is not among the allowed values", shown(value));
    if (value.is_number()) return check_number(node, value);
    if (value.is_string()) return check_string(node, value.get_ref<const std::string&>());
    if (value.is_array()) return check_array(node, value, seen) && check_contained(node, value, seen);
    return !value.is_object() || (check_names(node, value) && check_members(node, value, seen));
  }

  bool check_number(const Node& node, const Json& value) {
    for (const Bound& bound : node.bounds)
      if (!bound.admits(number_of(value))) return refuse("{} is not {}", shown(value), bound.text());
    return !node.factor || is_multiple(number_of(value), *node.factor) ||
           refuse("{} is not a multiple of {}", shown(value), static_cast<double>(*node.factor));
  }

  bool check_string(const Node& node, std::string_view text) {
    if (node.length != Count{}) {
      const auto length = std::ranges::count_if(text, [](char c) { return (c & 0xc0) != 0x80; });
      if (!effort_.spend(text.size() / kBytesPerStep) || !check_count(node.length, length, "characters"))
        return false;
    }
    return !node.pattern || effort_.matches(*node.pattern, text) ||
           refuse("it does not match the pattern '{}'", shown_name(*node.pattern));
  }

  bool check_array(const Node& node, const Json& array, Evaluated* seen) {
    if (!check_count(node.item_count, array.size(), "items")) return false;
    for (size_t i = 0; i < array.size() && node.item(i) != nullptr; ++i)
      if (!check_part(*node.item(i), array[i], std::to_string(i), seen)) return false;
    if (!node.has_unique_items) return true;
    if (!effort_.spend(weight_of(array))) return false;
    std::set<const Json*, decltype(&is_less)> items(is_less);
    for (const Json& item : array)
      if (!items.insert(&item).second)
        return refuse("it has {} twice, but its items must differ", shown(item));
    return true;
  }

  bool check_contained(const Node& node, const Json& array, Evaluated* seen) {
    if (node.contains == nullptr) return true;
    size_t count = 0;
    for (const Json& item : array) {
      if (!probe(*node.contains, item)) continue;
      ++count;
      if (seen != nullptr) seen->insert(&item);
    }
    return check_count(node.contained_count, count, "items that fit 'contains'");
  }

  bool check_names(const Node& node, const Json& object) {
    if (!effort_.spend(object.size() + node.required.size() + node.required_with.size() +
                       node.schemas_with.size()))
      return false;
    for (const std::string_view name : node.required)
      if (!object.contains(name)) return refuse("the required property '{}' is missing", shown_name(name));
    for (const auto& [name, other] : node.required_with) {
      if (object.contains(name) && !object.contains(other))
        return refuse("the property '{}' requires '{}'", shown_name(name), shown_name(other));
    }
    return check_count(node.property_count, object.size(), "properties");
  }

  bool check_members(const Node& node, const Json& object, Evaluated* seen) {
    for (const auto& [name, member] : object.get_ref<const Json::object_t&>()) {
      if (!effort_.spend(name.size() / kBytesPerStep)) return false;
      if (node.property_names != nullptr && !check_part(*node.property_names, name, name, nullptr))
        return false;
      for (const Node* schema : schemas_of_property(node, name, effort_))
        if (!check_part(*schema, member, name, seen)) return false;
    }
    return std::ranges::all_of(node.schemas_with, [&](const auto& with) {
      return !object.contains(with.first) || check(*with.second, object, seen);
    });
  }

  bool check_combinations(const Node& node, const Json& value, Evaluated* seen) {
    for (const Node* part : node.all_of)
      if (!check(*part, value, seen)) return false;
    const auto fits = [&](const Node* branch) { return probe(*branch, value, seen); };
    const bool fits_any = seen != nullptr ? std::ranges::count_if(node.any_of, fits) > 0
                                          : std::ranges::any_of(node.any_of, fits);
    if (!node.any_of.empty() && !fits_any) return refuse("{} fits no schema of anyOf", shown(value));
    if (const auto count = std::ranges::count_if(node.one_of, fits); !node.one_of.empty() && count != 1)
      return refuse("{} fits {} schemas of oneOf, but must fit one", shown(value), count);
    if (node.negated != nullptr && probe(*node.negated, value))
      return refuse("{} fits the schema under 'not'", shown(value));
    if (node.condition == nullptr) return true;
    const Node* consequence = fits(node.condition) ? node.then : node.otherwise;
    return consequence == nullptr || check(*consequence, value, seen);
  }

  bool check_rest(const Node& rest, const Json& value, Evaluated& seen) {
    for (const auto& part : value.items())
      if (!seen.contains(&part.value()) && !check_part(rest, part.value(), part.key(), &seen)) return false;
    return true;
  }

  Effort& effort_;
  const bool explains_;
  std::string path_, rule_;
};

}  // namespace

bool accepts(const Node& node, const Json& value, Effort& effort) {
  return Validator(effort, false).check(node, value);
}

Status validate(const Node& node, const Json& value, Effort& effort) {
  Validator validator(effort, true);
  if (validator.check(node, value) || !effort.status()) return effort.status();
  return fail(Errc::kInvalidArgument, validator.fault());
}

Nodes schemas_of_property(const Node& node, std::string_view name, Effort& effort) {
  Nodes nodes;
  if (const auto named = node.properties.find(name); named != node.properties.end())
    nodes.push_back(named->second);
  for (const auto& [pattern, schema] : node.pattern_properties) {
    if (!effort.status()) break;
    if (effort.matches(pattern, name)) nodes.push_back(schema);
  }
  if (nodes.empty() && node.other_properties != nullptr) nodes.push_back(node.other_properties);
  return nodes;
}

}  // namespace tributary::schema::json_schema
