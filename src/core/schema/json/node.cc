#include "json/node.h"

#include <cmath>

#include "tributary/base/text.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kShownBytes = 80;

constexpr std::pair<std::string_view, Kinds> kKindNames[] = {
    {"object", kObject},   {"array", kArray},     {"string", kString}, {"number", kNumber},
    {"integer", kInteger}, {"boolean", kBoolean}, {"null", kNull}};

// The library's own order takes large unsigned numbers for negative ones.
std::partial_ordering order_of(const Json& a, const Json& b) {
  if (a.is_number() && b.is_number()) return number_of(a) <=> number_of(b);
  if (!a.is_structured() || a.type() != b.type()) return int{b < a} <=> int{a < b};
  std::partial_ordering order = a.size() <=> b.size();
  for (auto left = a.begin(), right = b.begin(); std::is_eq(order) && left != a.end(); ++left, ++right) {
    if (a.is_object()) order = left.key() <=> right.key();
    if (std::is_eq(order)) order = order_of(*left, *right);
  }
  return order;
}

}  // namespace

Kinds kind_of(const Json& value) {
  if (value.is_structured()) return value.is_object() ? kObject : kArray;
  if (value.is_number()) return std::trunc(number_of(value)) == number_of(value) ? kInteger : kFraction;
  if (value.is_string()) return kString;
  return value.is_boolean() ? kBoolean : kNull;
}

Kinds kinds_named(std::string_view type) {
  const auto* found = std::ranges::find(kKindNames, type, &std::pair<std::string_view, Kinds>::first);
  return found == std::end(kKindNames) ? 0 : found->second;
}

std::string kinds_text(Kinds kinds) {
  if (kinds == kAnyKind) return "any type";
  std::vector<std::string_view> names;
  for (const auto& [name, named] : kKindNames) {
    if ((kinds & (named == kNumber ? kFraction : named)) == 0) continue;
    names.push_back(name);
    kinds &= ~named;
  }
  return fmt::to_string(fmt::join(names, " or "));
}

bool Bound::admits(long double number) const {
  return number == value ? !is_exclusive : (number < value) == is_upper;
}

bool Bound::implies(const Bound& other) const {
  return is_upper == other.is_upper && (other.admits(value) || (is_exclusive && value == other.value));
}

std::string Bound::text() const {
  const char* const words[2][2] = {{"at least", "more than"}, {"at most", "less than"}};
  return fmt::format("{} {}", words[is_upper][is_exclusive], static_cast<double>(value));
}

long double number_of(const Json& number) {
  if (number.is_number_float()) return number.get<double>();
  if (number.is_number_unsigned()) return number.get<uint64_t>();
  return number.get<int64_t>();
}

// A double cannot hold 0.01, so a quotient of fractions may be off by a little.
bool is_multiple(long double number, long double factor) {
  if (std::trunc(factor) == factor) return std::fmod(number, factor) == 0;
  const long double quotient = number / factor;
  return std::abs(quotient - std::round(quotient)) <= std::abs(quotient) * 1e-15L;
}

bool is_less(const Json* a, const Json* b) { return std::is_lt(order_of(*a, *b)); }

size_t weight_of(const Json& value) {
  if (value.is_string()) return 1 + value.get_ref<const std::string&>().size() / kBytesPerStep;
  size_t weight = 1;
  for (auto part = value.begin(); value.is_structured() && part != value.end(); ++part)
    weight += weight_of(*part) + (value.is_object() ? part.key().size() / kBytesPerStep : 0);
  return weight;
}

bool Node::lists(const Json& value) const { return std::ranges::binary_search(*values, &value, is_less); }

Nodes Node::beside() const {
  Nodes nodes = {condition, then, otherwise};
  std::erase(nodes, nullptr);
  for (const Nodes* list : {&all_of, &any_of, &one_of}) nodes.insert(nodes.end(), list->begin(), list->end());
  for (const auto& [name, node] : schemas_with) nodes.push_back(node);
  return nodes;
}

std::string shown(const Json& value) {
  if (value.is_structured()) return value.is_object() ? "an object" : "an array";
  return value.is_string() ? '"' + shown_name(value.get_ref<const std::string&>()) + '"' : json_text(value);
}

std::string shown_name(std::string_view name) {
  if (name.size() <= kShownBytes) return printable(std::string(name));
  size_t size = kShownBytes;
  while (size > 0 && (name[size] & 0xc0) == 0x80) --size;  // within a character
  return printable(std::string(name.substr(0, size))) + "...";
}

}  // namespace tributary::schema::json_schema
