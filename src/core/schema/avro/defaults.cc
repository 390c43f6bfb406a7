#include "defaults.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cmath>

#include "printer.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::avro {
namespace {

using Is = JsonTree::Is;

// Unions of records can take exponential time, and the default of a record can contain itself.
class DefaultCheck {
 public:
  static constexpr int64_t kMostSteps = 5'000'000;

  bool gave_up() const { return steps_left_ < 0; }

  // Java's library refuses an object that it tries on a record whose definition has not ended.
  bool is_circular() const { return is_circular_; }

  bool fits_in(const Node& record, const Field& field) {
    record_ = &record;
    return fits(field, 0) && !is_circular_;
  }

 private:
  bool fits(const Field& field, size_t depth) {
    if (!field.default_value) return false;
    const bool is_real = field.type->kind == Kind::kFloat || field.type->kind == Kind::kDouble;
    return (is_real && is_special_number(*field.default_value)) ||
           fits(*field.type, *field.default_value, depth);
  }

  bool fits(const Node& type, const JsonTree& value, size_t depth) {
    if (depth > kDeepestValue) steps_left_ = 0;
    if (--steps_left_ < 0) return false;
    switch (type.kind) {
      case Kind::kNull:
        return value.is == Is::kNull;
      case Kind::kBoolean:
        return value.is == Is::kBoolean;
      case Kind::kInt:
        return value.is == Is::kInteger && parse_number<int32_t>(value.text);
      case Kind::kLong:
        return value.is == Is::kInteger && parse_number<int64_t>(value.text);
      case Kind::kFloat:
      case Kind::kDouble:
        return value.is_number();
      case Kind::kArray:
      case Kind::kMap:
        return value.is == (type.kind == Kind::kMap ? Is::kObject : Is::kArray) &&
               std::ranges::all_of(value.parts,
                                   [&](const JsonTree& item) { return fits(*type.items, item, depth + 1); });
      case Kind::kUnion:
        return std::ranges::any_of(type.branches,
                                   [&](const Node* branch) { return fits(*branch, value, depth); });
      case Kind::kRecord:
        return value.is == Is::kObject && fits_record(type, value, depth + 1);
      default:
        return value.is == Is::kString;
    }
  }

  bool fits_record(const Node& record, const JsonTree& object, size_t depth) {
    for (const Node* open = record_; open != nullptr; open = open->outer) is_circular_ |= open == &record;
    if (is_circular_) return false;
    steps_left_ -= std::ssize(record.fields) + std::ssize(object.parts);
    std::vector<const JsonTree*> members(record.fields.size());
    for (const JsonTree& member : object.parts) {
      steps_left_ -= std::ssize(member.key) / 64;
      if (const auto place = record.places.find(member.key); place != record.places.end())
        members[place->second] = &member;
    }
    for (size_t i = 0; i < members.size(); ++i) {
      const Field& field = record.fields[i];
      if (!(members[i] != nullptr ? fits(*field.type, *members[i], depth) : fits(field, depth))) return false;
    }
    return true;
  }

  int64_t steps_left_ = kMostSteps;
  const Node* record_ = nullptr;  // which has the default
  bool is_circular_ = false;
};

}  // namespace

bool is_special_number(const JsonTree& json) {
  return json.is == Is::kString &&
         (json.text == "NaN" || json.text == "Infinity" || json.text == "-Infinity");
}

JsonTree as_default(const Node& type, const JsonTree& value) {
  static const re2::RE2 kNumber(R"([-+]?(NaN|Infinity|(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?[fFdD]?))");
  if ((type.kind != Kind::kFloat && type.kind != Kind::kDouble) || value.is != Is::kString) return value;
  JsonTree number{Is::kFraction, std::string(trim(value.text))};
  if (!re2::RE2::FullMatch(number.text, kNumber)) return value;
  const double read = number.number();
  if (std::isfinite(read)) return {Is::kFraction, fmt::format("{}", read)};
  return {Is::kString, std::isnan(read) ? "NaN" : (read < 0 ? "-Infinity" : "Infinity")};
}

Status check_defaults(const Types& types) {
  DefaultCheck check;
  for (const Node& node : types.nodes) {
    for (const Field& field : node.fields) {
      if (!field.default_value || check.fits_in(node, field)) continue;
      const std::string place =
          fmt::format("the default of the field '{:.100}' of '{:.200}'", field.name, node.label());
      if (check.is_circular())
        return fail(Errc::kInvalidArgument, place + " cannot be a record within which the field is defined");
      if (check.gave_up())
        return fail(Errc::kTooLarge,
                    fmt::format("{} has more than {} levels, or takes more than {} steps to check", place,
                                kDeepestValue, DefaultCheck::kMostSteps));
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} is {}, which does not fit its type {:.200}", place,
                              excerpt_of(*field.default_value), describe(*field.type)));
    }
  }
  return {};
}

}  // namespace tributary::schema::avro
