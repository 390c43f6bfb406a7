#include "filter_reader.h"

#include <algorithm>
#include <utility>

#include "tributary/formats/json_numbers.h"
#include "tributary/schema/numbers.h"

namespace tributary::link {
namespace {

FilterValue value_of(const simdjson::dom::element& element) {
  switch (element.type()) {
    case simdjson::dom::element_type::BOOL:
      return element.get_bool().value_unsafe();
    case simdjson::dom::element_type::INT64:
      return element.get_int64().value_unsafe();
    case simdjson::dom::element_type::UINT64:
      return element.get_uint64().value_unsafe();
    case simdjson::dom::element_type::DOUBLE:
      return element.get_double().value_unsafe();
    case simdjson::dom::element_type::STRING:
      return element.get_string().value_unsafe();
    case simdjson::dom::element_type::NULL_VALUE:
      return {};
    default:
      return schema::Composite{};
  }
}

}  // namespace

void FilterReader::begin(const FilteredRecord& record) {
  record_ = &record;
  failure_.reset();
  value_ = Value::kUnread;
  has_undecoded_part_ = false;
  texts_.clear();
  schemas_.keep_few();
}

FilterValue FilterReader::field(const Operand& pointer) {
  if (value_ == Value::kUnread) value_ = read_value();
  if (value_ == Value::kNothing) return {};
  if (value_ == Value::kSought)
    return pointer.path ? seeker_->seek(data_, *pointer.path, texts_) : FilterValue();
  simdjson::dom::element found;
  const bool is_member = pointer.path && pointer.path->size() == 1 && root_.is_object();
  const auto error =
      is_member ? root_.at_key(pointer.path->front()).get(found) : root_.at_pointer(pointer.name).get(found);
  if (error != simdjson::SUCCESS) return {};
  if (value_ == Value::kExactJson && found.type() == simdjson::dom::element_type::DOUBLE)
    return schema::number_of_text(numbers_[static_cast<size_t>(found.get_double().value_unsafe())]);
  return value_of(found);
}

bool FilterReader::read_exactly() {
  if (value_ != Value::kJson || !formats::may_have_long_numbers(source_)) return false;
  value_ = parse_exactly();
  return true;
}

std::string_view FilterReader::decoded(schema::Part part) {
  std::vector<uint8_t> joined;
  const std::optional<Typed> found = typed(part, joined);
  decoded_.clear();
  const bool is_decoded = found && found->schema != nullptr && found->schema->to_json(found->data, decoded_);
  if (!found || is_decoded || part != schema::Part::kValue) return decoded_;
  // A large 64-bit integer begins like a value with a schema.
  const bool is_number = found->schema == nullptr && record_->record->value->size() == sizeof(int64_t);
  has_undecoded_part_ |= !is_number;
  return decoded_;
}

std::optional<FilterReader::Typed> FilterReader::typed(schema::Part part, std::vector<uint8_t>& joined) {
  if (record_->schemas.catalog == nullptr) return std::nullopt;
  const std::optional<schema::Framed> framed = schema::unframe(*record_->record, part);
  if (!framed) return std::nullopt;
  const auto found = schemas_.find(record_->schemas, part, framed->schema);
  if (found) return Typed{*found, framed->data(joined)};
  has_undecoded_part_ |= found.error().code == Errc::kInvalidArgument;
  if (!schema::is_verdict(found.error())) {
    failure_ = Verdict::kUndecided;
    why_undecided_ = found.error();
  }
  return Typed{};
}

// A tombstone has no value, so it is not unparsable. All its fields are missing.
FilterReader::Value FilterReader::read_value() {
  const std::optional<ByteView>& bytes = record_->record->value;
  if (!bytes) return Value::kNothing;
  const std::optional<Typed> value = typed(schema::Part::kValue, joined_);
  if (!value) return parse(*bytes, record_->surroundings);
  if (value->schema == nullptr) return give_up();
  seeker_ = value->schema->seeker();
  data_ = value->data;
  if (seeker_ != nullptr) return seeker_->fits(data_) ? Value::kSought : give_up();
  json_.clear();
  return value->schema->to_json(data_, json_) ? parse(as_bytes(json_), {}) : give_up();
}

// The parser reads beyond the end of a value. What it finds there does not count.
FilterReader::Value FilterReader::parse(ByteView json, ByteView surroundings) {
  const size_t needed = json.size() + simdjson::SIMDJSON_PADDING;
  const uint8_t* text = json.data();
  if (surroundings.empty() || std::cmp_less(surroundings.data() + surroundings.size() - text, needed)) {
    if (padded_.size() < needed) padded_.resize(needed);
    std::copy(json.begin(), json.end(), padded_.begin());
    text = padded_.data();
  }
  source_ = as_text(json);
  const simdjson::error_code error = parser_.parse(text, json.size(), false).get(root_);
  if (formats::is_number_error(error)) return parse_exactly();
  return error == simdjson::SUCCESS ? Value::kJson : give_up();
}

FilterReader::Value FilterReader::parse_exactly() {
  const simdjson::padded_string text(formats::set_numbers_aside(source_, numbers_));
  return parser_.parse(text).get(root_) == simdjson::SUCCESS ? Value::kExactJson : give_up();
}

FilterReader::Value FilterReader::give_up() {
  if (!failure_) failure_ = Verdict::kUnparsable;
  return Value::kNothing;
}

}  // namespace tributary::link
