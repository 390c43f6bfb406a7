#include "json/json_schema.h"

#include <simdjson.h>

#include "json/columns.h"
#include "json/compiler.h"
#include "json/inclusion.h"
#include "json/validator.h"
#include "tributary/base/text_input.h"
#include "tributary/formats/json_numbers.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kValidationSteps = 1'000'000, kStepsPerByte = 20;

// Appends JSON without its white space, and returns its levels of brackets.
size_t append_compact(std::string_view text, std::string& out) {
  size_t depth = 0, deepest = 0;
  bool is_quoted = false, is_escaped = false;
  for (const char c : text) {
    if (is_quoted) {
      is_quoted = is_escaped || c != '"';
      is_escaped = !is_escaped && c == '\\';
    } else if (c == ' ' || c == '\n' || c == '\r' || c == '\t') {
      continue;
    } else if (c == '{' || c == '[') {
      deepest = std::max(deepest, ++depth);
    } else if (c == '}' || c == ']') {
      depth -= depth > 0 ? 1 : 0;
    } else {
      is_quoted = c == '"';
    }
    out += c;
  }
  return deepest;
}

Result<Json> read_limited(std::string_view bytes, size_t levels, std::string& compact) {
  TRIBUTARY_ASSIGN(const std::string text, decode_commented_text(as_bytes(bytes)));
  if (append_compact(text, compact) > levels)
    return fail(Errc::kTooLarge, fmt::format("the JSON has more than {} levels of brackets", levels));
  return parse_json(text);
}

class JsonSchema final : public Document {
 public:
  JsonSchema(Json json, std::string text, std::vector<Import> imports)
      : Document(std::move(json), std::move(imports)), text_(std::move(text)) {}

  Status link(bool is_stored) {
    TRIBUTARY_ASSIGN(nodes_, compile(*this, is_stored));
    return {};
  }

  Type type() const override { return Type::kJson; }
  std::string print(Form form) const override {
    return form == Form::kNormalized ? json_text(json()) : text_;
  }

  Status to_json(ByteView data, std::string& out) const override {
    if (data.size() > kLongestJson)
      return fail(Errc::kTooLarge, fmt::format("the record has more than {} bytes", kLongestJson));
    simdjson::dom::parser parser;
    simdjson::error_code error = parser.allocate(data.size(), kDeepestValue);
    if (!error) error = data.empty() ? simdjson::EMPTY : parser.parse(data.data(), data.size()).error();
    if (formats::is_number_error(error)) {
      std::vector<std::string_view> numbers;
      error = parser.parse(formats::set_numbers_aside(as_text(data), numbers)).error();
    }
    if (error == simdjson::DEPTH_ERROR)
      return fail(Errc::kTooLarge, fmt::format("the record has more than {} levels", kDeepestValue));
    if (error)
      return fail(Errc::kCorruption, fmt::format("it is not JSON: {}", simdjson::error_message(error)));
    append_compact(as_text(data), out);
    return {};
  }

  Status from_json(std::string_view json, std::string_view, std::vector<uint8_t>& data) const override {
    std::string compact;
    TRIBUTARY_ASSIGN(const Json value, read_limited(json, kDeepestValue - 1, compact));
    Effort effort(kValidationSteps + kStepsPerByte * compact.size());
    TRIBUTARY_TRY(validate(nodes_.front(), value, effort));
    data.insert(data.end(), compact.begin(), compact.end());
    return {};
  }

  Result<std::unique_ptr<Columns>> columns(ByteView, ColumnStyle style) const override {
    return columns_of(nodes_.front(), style);
  }

 private:
  Result<std::vector<std::string>> compare(const Schema& writer, Policy policy) const override {
    return compare_schemas(nodes_.front(), static_cast<const JsonSchema&>(writer).nodes_.front(), policy);
  }

  const std::string text_;
  std::deque<Node> nodes_;
};

}  // namespace

Result<SchemaPtr> parse(std::string_view text, std::vector<Import> imports, bool is_stored) {
  std::string compact;
  TRIBUTARY_ASSIGN(Json json, read_limited(text, kDeepestSchema, compact));
  auto schema = std::make_shared<JsonSchema>(std::move(json), std::move(compact), std::move(imports));
  TRIBUTARY_TRY(schema->link(is_stored));
  return schema;
}

}  // namespace tributary::schema::json_schema
