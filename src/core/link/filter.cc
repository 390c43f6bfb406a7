#include "tributary/link/filter.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <utility>

#include "filter_parser.h"

namespace tributary::link {
namespace {

constexpr size_t kLongest = 16 << 10;

std::string_view text_of(ByteView bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

FilterValue text_or_nothing(const std::optional<ByteView>& bytes) {
  return bytes ? FilterValue(text_of(*bytes)) : FilterValue();
}

FilterValue last_header(const wire::RecordView& record, std::string_view name) {
  FilterValue found;
  const auto headers = wire::decode_headers(record);
  if (!headers) return found;
  for (const wire::Header& header : *headers) {
    if (header.key == name) found = text_or_nothing(header.value);
  }
  return found;
}

// As Java's serializers write integers and longs.
bool is_binary_number(ByteView bytes, const FilterValue& number) {
  if (bytes.size() == sizeof(int32_t)) return equal(int64_t{load_be<int32_t>(bytes.data())}, number);
  return bytes.size() == sizeof(int64_t) && equal(load_be<int64_t>(bytes.data()), number);
}

bool is_in_record(const Condition& wanted, const wire::RecordView& record) {
  const auto is_in = [&](const std::optional<ByteView>& bytes) {
    return bytes && (re2::RE2::PartialMatch({text_of(*bytes).data(), bytes->size()}, *wanted.regex) ||
                     is_binary_number(*bytes, wanted.right.constant));
  };
  if (is_in(record.key) || is_in(record.value)) return true;
  if (record.header_count == 0) return false;
  return std::ranges::any_of(
      wire::decode_headers(record).value_or(std::vector<wire::Header>()),
      [&](const wire::Header& header) { return is_in(as_bytes(header.key)) || is_in(header.value); });
}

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
      return Composite{};
  }
}

// SplitMix64. It scatters neighbouring offsets, so that a sample has no pattern.
uint64_t scattered(uint64_t value) {
  value += 0x9e3779b97f4a7c15;
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
  value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
  return value ^ (value >> 31);
}

}  // namespace

struct Filter::Scratch::Impl {
  simdjson::dom::parser parser;
  std::vector<uint8_t> padded;
};

Filter::Scratch::Scratch() : impl_(std::make_unique<Impl>()) {}
Filter::Scratch::~Scratch() = default;

namespace {

// Evaluates a filter for one record. Parses the value as JSON once, when a JSON field is first needed.
class Evaluation {
 public:
  Evaluation(const FilteredRecord& record, simdjson::dom::parser& parser, std::vector<uint8_t>& padded)
      : record_(record), parser_(parser), padded_(padded) {}

  bool unparsable() const { return parsed_ == Parsed::kBad; }

  bool holds(const Condition& condition) {
    switch (condition.test) {
      case Test::kAny:
        return std::ranges::any_of(condition.parts,
                                   [&](const Condition& part) { return settles(part, true); });
      case Test::kAll:
        return std::ranges::none_of(condition.parts,
                                    [&](const Condition& part) { return settles(part, false); });
      case Test::kNot:
        return !holds(condition.parts.front());
      case Test::kSample:
        return sampled() % condition.one_in == 0;
      case Test::kContains:
        return is_in_record(condition, *record_.record);
      default:
        return compare_field(condition);
    }
  }

 private:
  enum class Parsed { kNotYet, kGood, kBad, kNothing };

  // An unparsable value also ends the search, because the verdict is certain then.
  bool settles(const Condition& part, bool wanted) { return holds(part) == wanted || unparsable(); }

  bool compare_field(const Condition& condition) {
    const FilterValue left = field(condition.left);
    switch (condition.test) {
      case Test::kHolds:
        return is_true(left);
      case Test::kExists:
        return is_there(left);
      case Test::kOneOf:
        return std::ranges::any_of(condition.others,
                                   [&](const Operand& other) { return equal(left, field(other)); });
      case Test::kMatches:
        return on_text(left, [&](std::string_view text) {
          return re2::RE2::PartialMatch({text.data(), text.size()}, *condition.regex);
        });
      case Test::kStartsWith:
        return on_text(left, [&](std::string_view text) { return text.starts_with(condition.right.name); });
      default:
        return compare_two(condition.test, left, field(condition.right));
    }
  }

  static bool compare_two(Test test, const FilterValue& left, const FilterValue& right) {
    if (test == Test::kEqual) return equal(left, right);
    if (test == Test::kNotEqual) return !equal(left, right);
    const std::partial_ordering order = compare(left, right);
    if (test == Test::kLess) return order < 0;
    if (test == Test::kLessEqual) return order <= 0;
    if (test == Test::kGreater) return order > 0;
    return order >= 0;
  }

  template <typename Check>
  static bool on_text(const FilterValue& value, Check check) {
    const auto* text = std::get_if<std::string_view>(&value);
    return text != nullptr && check(*text);
  }

  FilterValue field(const Operand& operand) {
    switch (operand.source) {
      case Source::kConstant:
        return operand.is_text_constant() ? FilterValue(std::string_view(operand.name)) : operand.constant;
      case Source::kKey:
        return text_or_nothing(record_.record->key);
      case Source::kValue:
        return text_or_nothing(record_.record->value);
      case Source::kHeader:
        return last_header(*record_.record, operand.name);
      case Source::kJson:
        return json(operand);
      case Source::kTimestamp:
        return record_.timestamp;
      case Source::kPartition:
        return static_cast<int64_t>(record_.partition);
    }
    return {};
  }

  FilterValue json(const Operand& operand) {
    const std::string_view pointer = operand.name;
    if (parsed_ == Parsed::kNotYet) parse();
    if (parsed_ != Parsed::kGood) return {};
    simdjson::dom::element found;
    const auto error = operand.is_plain_member && root_.is_object()
                           ? root_.at_key(pointer.substr(1)).get(found)
                           : root_.at_pointer(pointer).get(found);
    return error == simdjson::SUCCESS ? value_of(found) : FilterValue();
  }

  // A tombstone has no value, so it is not unparsable. All its JSON fields are missing.
  void parse() {
    const auto& value = record_.record->value;
    if (!value) {
      parsed_ = Parsed::kNothing;
      return;
    }
    const bool good =
        parser_.parse(with_padding(*value), value->size(), false).get(root_) == simdjson::SUCCESS;
    parsed_ = good ? Parsed::kGood : Parsed::kBad;
  }

  // The parser reads beyond the end of a value. What it finds there does not count.
  const uint8_t* with_padding(ByteView value) {
    const size_t needed = value.size() + simdjson::SIMDJSON_PADDING;
    const ByteView around = record_.surroundings;
    if (!around.empty() && std::cmp_greater_equal(around.data() + around.size() - value.data(), needed))
      return value.data();
    if (padded_.size() < needed) padded_.resize(needed);
    std::ranges::copy(value, padded_.begin());
    return padded_.data();
  }

  uint64_t sampled() const {
    return scattered(static_cast<uint64_t>(record_.offset) ^
                     scattered(static_cast<uint64_t>(record_.partition)));
  }

  const FilteredRecord& record_;
  simdjson::dom::parser& parser_;
  std::vector<uint8_t>& padded_;
  simdjson::dom::element root_;
  Parsed parsed_ = Parsed::kNotYet;
};

}  // namespace

Filter::Filter(std::unique_ptr<const FilterProgram> program) : program_(std::move(program)) {}
Filter::Filter(Filter&&) noexcept = default;
Filter& Filter::operator=(Filter&&) noexcept = default;
Filter::~Filter() = default;

Result<Filter> Filter::compile(std::string_view text) {
  if (text.size() > kLongest)
    return fail(Errc::kInvalidArgument, fmt::format("a filter has at most {} characters", kLongest));
  TRIBUTARY_ASSIGN(FilterProgram program, FilterParser(text).parse());
  return Filter(std::make_unique<const FilterProgram>(std::move(program)));
}

Verdict Filter::evaluate(const FilteredRecord& record, Scratch& scratch) const {
  Evaluation evaluation(record, scratch.impl_->parser, scratch.impl_->padded);
  const bool holds = evaluation.holds(program_->root);
  if (evaluation.unparsable()) return Verdict::kUnparsable;
  return holds ? Verdict::kKeep : Verdict::kDrop;
}

}  // namespace tributary::link
