#include "encoder.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "defaults.h"
#include "printer.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/formats/avro_encoding.h"
#include "tributary/formats/logical_values.h"
#include "tributary/schema/schema.h"

namespace tributary::schema::avro {
namespace {

using formats::put_bytes;
using formats::put_long;
using Is = JsonTree::Is;

std::string significant_digits(std::string_view number) {
  std::string digits(number.substr(0, number.find_first_of("eE")));
  std::erase_if(digits, [](char c) { return c < '0'; });
  return std::string(trim(digits, "0"));
}

// How much a type would change a value: by rounding it, or by adding fields.
enum class Change : uint8_t { kNone, kSmall, kLarge };

Change change_by(const Node& type, const JsonTree& json) {
  if (type.kind == Kind::kRecord)
    return json.parts.size() == type.fields.size() ? Change::kNone : Change::kSmall;
  if ((type.kind != Kind::kFloat && type.kind != Kind::kDouble) || !json.is_number()) return Change::kNone;
  const auto is_kept = [&](auto value) {
    if (json.is == Is::kInteger) return fmt::format("{:.0f}", value) == json.text;
    return significant_digits(fmt::format("{}", value)) == significant_digits(json.text);
  };
  if (type.kind == Kind::kDouble) return is_kept(json.number()) ? Change::kNone : Change::kSmall;
  return is_kept(std::strtof(json.text.c_str(), nullptr)) ? Change::kNone : Change::kLarge;
}

class BinaryWriter {
 public:
  // Unions within unions can take exponential time, and so can defaults within defaults.
  BinaryWriter(size_t text_size, std::vector<uint8_t>& out)
      : steps_left_(1'000'000 + 100 * static_cast<int64_t>(text_size)),
        longest_(out.size() + longest_json(text_size)),
        out_(out) {}

  Status write(const Node& root, const JsonTree& json) {
    const size_t before = out_.size();
    if (put(root, json)) return {};
    out_.resize(before);
    if (steps_left_ < 0)
      return fail(Errc::kTooLarge, "the value takes too many steps, levels or bytes to encode");
    return fail(Errc::kInvalidArgument, fmt::format("{:.500}: {}", path_.empty() ? "/" : path_, reason()));
  }

 private:
  // Most faults are those of a branch that was only tried, so their words are made at the end.
  struct Fault {
    enum class Is : uint8_t { kMisfit, kUnknown, kMissing } is = Is::kMisfit;
    const Node* type = nullptr;
    const JsonTree* json = nullptr;
  };

  std::string reason() const {
    const Node& type = *fault_.type;
    if (fault_.is == Fault::Is::kMissing) return "this field is missing, and has no default";
    if (fault_.is == Fault::Is::kUnknown) return fmt::format("the {} has no such field", describe(type));
    std::string wanted = describe(type);
    if (type.kind == Kind::kEnum)
      wanted += fmt::format(" ({:.200})", fmt::format("{}", fmt::join(type.symbols, ", ")));
    if (type.kind == Kind::kFixed) wanted += fmt::format(" of {} bytes", type.size);
    if (type.logical == Logical::kDecimal)
      wanted = fmt::format("decimal({}, {})", type.precision, type.scale);
    return fmt::format("{} does not fit the type {}", excerpt_of(*fault_.json), wanted);
  }

  bool refuse(Fault::Is is, const Node& type, const JsonTree& json) {
    fault_ = {is, &type, &json};
    path_.clear();
    return false;
  }

  bool put(const Node& type, const JsonTree& json) {
    if (depth_ > kDeepestValue || out_.size() > longest_) steps_left_ = 0;
    steps_left_ -= 1 + std::ssize(json.text) / 8;
    if (steps_left_ < 0) return false;
    if (type.kind == Kind::kUnion) return put_union(type, json);
    if (type.kind == Kind::kRecord && json.is == Is::kObject) return put_record(type, json);
    if (type.items != nullptr && json.is == (type.kind == Kind::kMap ? Is::kObject : Is::kArray))
      return put_items(type, json);
    // In a default, a logical type is written like its underlying type.
    const bool is_plain = type.logical == Logical::kNone || defaults_ > 0;
    return (is_plain ? put_plain(type, json) : put_logical(type, json)) ||
           refuse(Fault::Is::kMisfit, type, json);
  }

  bool put_part(std::string_view step, const Node& type, const JsonTree& json) {
    ++depth_;
    const bool fits = put(type, json);
    --depth_;
    return fits || fail_in(step);
  }

  bool fail_in(std::string_view step) {
    path_.insert(0, fmt::format("/{:.100}", step));
    return false;
  }

  bool put_plain(const Node& type, const JsonTree& json) {
    switch (type.kind) {
      case Kind::kNull:
        return json.is == Is::kNull;
      case Kind::kBoolean:
        out_.push_back(json.text == "true" ? 1 : 0);
        return json.is == Is::kBoolean;
      case Kind::kInt:
        return json.is == Is::kInteger && put_number(parse_number<int32_t>(json.text));
      case Kind::kLong:
        return json.is == Is::kInteger && put_number(parse_number<int64_t>(json.text));
      case Kind::kFloat:
        return put_real(json, std::strtof(json.text.c_str(), nullptr));
      case Kind::kDouble:
        return put_real(json, json.number());
      case Kind::kString:
        put_bytes(out_, as_bytes(json.text));
        return json.is == Is::kString;
      case Kind::kBytes:
      case Kind::kFixed:
        return json.is == Is::kString && put_binary(type, formats::utf8_to_latin1(json.text));
      case Kind::kEnum: {
        const auto place = type.places.find(json.text);
        return json.is == Is::kString && place != type.places.end() && put_number(place->second);
      }
      default:
        return false;
    }
  }

  bool put_logical(const Node& type, const JsonTree& json) {
    if (type.logical == Logical::kDecimal) {
      const auto bytes = formats::read_decimal(json.text, type.precision, type.scale);
      steps_left_ -= type.size;
      if (bytes) formats::put_decimal(out_, *bytes, static_cast<size_t>(type.size));
      return bytes.has_value();
    }
    if (json.is != Is::kString || type.kind == Kind::kString) return put_plain(type, json);
    if (type.logical == Logical::kUuid) return put_binary(type, formats::read_uuid(json.text));
    return put_number(formats::read_time(json.text, type.logical, type.scale));
  }

  bool put_number(std::optional<int64_t> number) {
    if (number) put_long(out_, *number);
    return number.has_value();
  }

  template <typename Real>
  bool put_real(const JsonTree& json, Real value) {
    formats::put_real(out_, value);
    return json.is_number() ? std::isfinite(value) : is_special_number(json);
  }

  bool put_binary(const Node& type, const std::optional<std::vector<uint8_t>>& bytes) {
    if (!bytes) return false;
    if (type.kind == Kind::kBytes) put_long(out_, std::ssize(*bytes));
    out_.insert(out_.end(), bytes->begin(), bytes->end());
    return type.kind == Kind::kBytes || std::ssize(*bytes) == type.size;
  }

  bool put_items(const Node& type, const JsonTree& json) {
    if (!json.parts.empty()) put_long(out_, std::ssize(json.parts));
    for (size_t i = 0; i < json.parts.size(); ++i) {
      const JsonTree& item = json.parts[i];
      steps_left_ -= std::ssize(item.key) / 8;
      if (type.kind == Kind::kMap) put_bytes(out_, as_bytes(item.key));
      if (!put_part(type.kind == Kind::kMap ? item.key : std::to_string(i), *type.items, item)) return false;
    }
    put_long(out_, 0);
    return true;
  }

  bool put_record(const Node& record, const JsonTree& json) {
    steps_left_ -= std::ssize(record.fields) + std::ssize(json.parts);
    std::vector<const JsonTree*> members(record.fields.size());
    for (const JsonTree& member : json.parts) {
      steps_left_ -= std::ssize(member.key) / 64;
      if (const auto place = record.places.find(member.key); place != record.places.end()) {
        members[place->second] = &member;
      } else if (defaults_ == 0) {
        return refuse(Fault::Is::kUnknown, record, member) || fail_in(member.key);
      }
    }
    for (size_t i = 0; i < members.size(); ++i) {
      const Field& field = record.fields[i];
      if (!(members[i] != nullptr ? put_part(field.name, *field.type, *members[i]) : put_missing(field)))
        return false;
    }
    return true;
  }

  bool put_missing(const Field& field) {
    static const JsonTree kNull{Is::kNull, "null"};
    ++defaults_;
    const bool fits = put_part(field.name, *field.type, field.default_value ? *field.default_value : kNull);
    --defaults_;
    if (fits || field.default_value) return fits;
    return refuse(Fault::Is::kMissing, *field.type, kNull) || fail_in(field.name);
  }

  bool put_branch(const Node& type, size_t branch, const JsonTree& json) {
    const size_t before = out_.size();
    put_long(out_, static_cast<int64_t>(branch));
    if (put(*type.branches[branch], json)) return true;
    out_.resize(before);
    return false;
  }

  // Returns the branch that `json` names, if it can be a wrapper such as {"long": 1}.
  std::optional<size_t> named_branch(const Node& type, const JsonTree& json) {
    if (json.is != Is::kObject || json.parts.size() != 1) return std::nullopt;
    for (size_t i = 0; i < type.branches.size() && --steps_left_ >= 0; ++i)
      if (type.branches[i]->label() == json.parts[0].key) return i;
    return std::nullopt;
  }

  bool put_union(const Node& type, const JsonTree& json) {
    const auto named = named_branch(type, json);
    if (named && defaults_ == 0 && type.is_wrapped[*named] && put_branch(type, *named, json.parts[0]))
      return true;
    std::pair<std::string, Fault> deepest{"", {Fault::Is::kMisfit, &type, &json}};  // it tells the most
    for (const Change change : {Change::kNone, Change::kSmall, Change::kLarge}) {
      for (size_t i = 0; i < type.branches.size() && --steps_left_ >= 0; ++i) {
        if ((defaults_ > 0 ? Change::kNone : change_by(*type.branches[i], json)) != change) continue;
        if (put_branch(type, i, json)) return true;
        if (path_.size() > deepest.first.size()) deepest = {path_, fault_};
      }
    }
    if (named) return put_branch(type, *named, json.parts[0]);
    std::tie(path_, fault_) = std::move(deepest);
    return false;
  }

  int64_t steps_left_;
  const size_t longest_;
  std::vector<uint8_t>& out_;
  size_t depth_ = 0;
  int defaults_ = 0;  // how many of them contain the current value
  Fault fault_;
  std::string path_;  // of the fault
};

}  // namespace

Status encode(const Node& root, std::string_view json, std::vector<uint8_t>& out) {
  const auto tree = read_tree(json, kDeepestValue);
  if (!tree) return fail(tree.error().code, "the value " + tree.error().message);
  return BinaryWriter(json.size(), out).write(root, *tree);
}

}  // namespace tributary::schema::avro
