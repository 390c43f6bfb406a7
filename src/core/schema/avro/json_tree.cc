#include "json_tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

namespace tributary::schema::avro {
namespace {

using Is = JsonTree::Is;

void drop_repeated_members(std::vector<JsonTree>& members) {
  std::map<std::string, size_t> places;
  size_t kept = 0;
  for (JsonTree& member : members) {
    const auto [place, is_new] = places.emplace(member.key, kept);
    if (&members[place->second] != &member) members[place->second] = std::move(member);
    if (is_new) ++kept;
  }
  members.resize(kept);
}

// Takes the events of nlohmann's parser.
class TreeBuilder {
 public:
  explicit TreeBuilder(size_t deepest) : deepest_(deepest), open_(1) {}

  Result<JsonTree> finish() && {
    if (error_) return tl::unexpected(std::move(*error_));
    return std::move(open_[0].parts[0]);
  }

  bool null() { return add(Is::kNull, "null"); }
  bool boolean(bool value) { return add(Is::kBoolean, value ? "true" : "false"); }
  bool number_integer(int64_t value) { return add(Is::kInteger, std::to_string(value)); }
  bool number_unsigned(uint64_t value) { return add(Is::kInteger, std::to_string(value)); }
  bool number_float(double, const std::string& literal) {
    return add(literal.find_first_of(".eE") == std::string::npos ? Is::kInteger : Is::kFraction, literal);
  }
  bool string(std::string& value) { return add(Is::kString, std::move(value)); }
  static bool binary(nlohmann::json::binary_t&) { return false; }
  bool key(std::string& name) {
    key_ = std::move(name);
    return true;
  }
  bool start_array(size_t) { return open(Is::kArray); }
  bool start_object(size_t) { return open(Is::kObject); }
  bool end_array() {
    open_[open_.size() - 2].parts.push_back(std::move(open_.back()));
    open_.pop_back();
    return true;
  }
  bool end_object() {
    drop_repeated_members(open_.back().parts);
    return end_array();
  }
  bool parse_error(size_t, const std::string&, const std::exception& error) {
    std::string_view reason = error.what();
    reason.remove_prefix(reason.find(']') + 2);               // the number of the exception
    reason = reason.substr(0, reason.find("; last read: "));  // it can be long, and need not be UTF-8
    error_ = {Errc::kInvalidArgument, fmt::format("is not JSON: {:.200}", reason)};
    return false;
  }

 private:
  bool add(Is is, std::string text) {
    open_.back().parts.push_back({is, std::move(text), {}, std::exchange(key_, {})});
    return true;
  }
  bool open(Is is) {
    if (open_.size() > deepest_) error_ = {Errc::kTooLarge, fmt::format("has more than {} levels", deepest_)};
    open_.push_back({is, {}, {}, std::exchange(key_, {})});
    return !error_;
  }

  const size_t deepest_;
  std::vector<JsonTree> open_;  // the first one only holds the result
  std::string key_;
  std::optional<Error> error_;
};

// As Double.toString() does.
void append_java_double(double value, std::string& out) {
  const double size = std::abs(value);
  const bool is_plain = size == 0 || (size >= 1e-3 && size < 1e7);
  char text[32];
  char* end = std::to_chars(text, std::end(text), value,
                            is_plain ? std::chars_format::fixed : std::chars_format::scientific)
                  .ptr;
  *end = '\0';
  char* exponent = std::find(text, end, 'e');
  out.append(text, exponent);
  if (std::find(text, exponent, '.') == exponent) out += ".0";
  if (exponent != end) out += fmt::format("E{}", std::strtol(exponent + 1, nullptr, 10));
}

}  // namespace

double JsonTree::number() const { return std::strtod(text.c_str(), nullptr); }

const JsonTree* JsonTree::find(std::string_view name) const {
  const auto found = std::ranges::find(parts, name, &JsonTree::key);
  return is == Is::kObject && found != parts.end() ? &*found : nullptr;
}

const std::string* JsonTree::find_string(std::string_view name) const {
  const JsonTree* found = find(name);
  return found != nullptr && found->is == Is::kString ? &found->text : nullptr;
}

Result<JsonTree> read_tree(std::string_view text, size_t deepest) {
  // The parser takes a zero byte for the end.
  if (text.find('\0') != std::string_view::npos)
    return fail(Errc::kInvalidArgument, "is not JSON: it has a zero byte");
  TreeBuilder builder(deepest);
  nlohmann::json::sax_parse(text, &builder, nlohmann::json::input_format_t::json, true, true);
  return std::move(builder).finish();
}

void append_tree(const JsonTree& json, std::string& out) {
  if (json.is == Is::kString) return append_string(json.text, out);
  if (json.is == Is::kFraction) return append_java_double(json.number(), out);
  if (json.is != Is::kArray && json.is != Is::kObject) {
    out += json.text;
    return;
  }
  out += json.is == Is::kArray ? '[' : '{';
  for (const JsonTree& part : json.parts) {
    if (&part != json.parts.data()) out += ',';
    if (json.is == Is::kObject) {
      append_string(part.key, out);
      out += ':';
    }
    append_tree(part, out);
  }
  out += json.is == Is::kArray ? ']' : '}';
}

std::string excerpt_of(const JsonTree& json) {
  constexpr size_t kLongest = 60;
  if (json.is == Is::kArray) return "an array";
  if (json.is == Is::kObject) return "an object";
  std::string text = fmt::format("{:.{}}", json.text, kLongest);
  if (text.size() < json.text.size()) text += "…";
  return json.is == Is::kString ? '"' + text + '"' : text;
}

void append_string(std::string_view text, std::string& out) {
  constexpr std::string_view kEscaped = "\"\\\b\t\n\f\r", kLetters = "\"\\btnfr";
  out += '"';
  size_t done = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto c = static_cast<uint8_t>(text[i]);
    if (c >= ' ' && c != '"' && c != '\\') continue;
    out.append(text, done, i - done) += '\\';
    done = i + 1;
    if (const size_t known = kEscaped.find(text[i]); known != std::string_view::npos) {
      out += kLetters[known];
    } else {
      out += fmt::format("u{:04X}", c);
    }
  }
  out.append(text, done) += '"';
}

}  // namespace tributary::schema::avro
