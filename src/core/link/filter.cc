#include "tributary/link/filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "filter_parser.h"
#include "filter_reader.h"
#include "filter_text.h"
#include "tributary/schema/decoder.h"
#include "tributary/schema/numbers.h"

namespace tributary::link {
namespace {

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

// Java's serializers write numbers in binary, and lists of records show them as digits.
std::optional<std::string> binary_number(std::string_view bytes) {
  if (bytes.size() > sizeof(int64_t)) return std::nullopt;
  const std::optional<schema::Decoded> guess = schema::decode({{}, as_bytes(bytes)});
  return guess ? std::optional(guess->json) : std::nullopt;
}

bool is_in_bytes(const Condition& wanted, const std::optional<ByteView>& bytes) {
  if (!bytes) return false;
  if (is_in_text(wanted, text_of(*bytes))) return true;
  if (!wanted.may_be_number) return false;
  const FilterValue number = schema::number_of_text(wanted.right.name);
  if (bytes->size() == sizeof(int32_t)) return equal(int64_t{load_be<int32_t>(bytes->data())}, number);
  if (bytes->size() == sizeof(int64_t)) return equal(load_be<int64_t>(bytes->data()), number);
  return binary_number(text_of(*bytes)) == wanted.right.name;
}

bool is_in_headers(const Condition& wanted, const wire::RecordView& record) {
  if (record.header_count == 0) return false;
  return std::ranges::any_of(wire::decode_headers(record).value_or(std::vector<wire::Header>()),
                             [&](const wire::Header& header) {
                               return is_in_text(wanted, header.key) || is_in_bytes(wanted, header.value);
                             });
}

std::optional<schema::Part> part_of(const Operand& operand) {
  if (operand.source == Source::kKey) return schema::Part::kKey;
  return operand.source == Source::kValue ? std::optional(schema::Part::kValue) : std::nullopt;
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
  FilterReader reader;
};

Filter::Scratch::Scratch() : impl_(std::make_unique<Impl>()) {}
Filter::Scratch::~Scratch() = default;
const Error& Filter::Scratch::why_undecided() const { return impl_->reader.why_undecided(); }
void Filter::Scratch::clear() { impl_ = std::make_unique<Impl>(); }
void Filter::Scratch::forget_schemas() { impl_->reader.forget_schemas(); }

namespace {

// Evaluates a filter for one record.
class Evaluation {
 public:
  Evaluation(const FilteredRecord& record, FilterReader& reader) : record_(record), reader_(reader) {}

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
        return is_in_bytes(condition, record_.record->key) || is_in_bytes(condition, record_.record->value) ||
               is_in_headers(condition, *record_.record) || is_in_decoded(condition, schema::Part::kValue) ||
               is_in_decoded(condition, schema::Part::kKey);
      default:
        return compare_field(condition);
    }
  }

  // Returns whether a number of the record was so close to another that rounding may have decided.
  bool needs_all_digits() const { return needs_all_digits_; }

  // Returns whether the condition can have this result; see Filter::may_concern().
  bool may_be(const Condition& condition, bool result) {
    const auto part_may_be = [&](const Condition& part) { return may_be(part, result); };
    switch (condition.test) {
      case Test::kAny:
      case Test::kAll:
        return result == (condition.test == Test::kAny) ? std::ranges::any_of(condition.parts, part_may_be)
                                                        : std::ranges::all_of(condition.parts, part_may_be);
      case Test::kNot:
        return may_be(condition.parts.front(), !result);
      case Test::kSample:
      case Test::kContains:
        return true;
      default:
        return reads_unknown_field(condition) || compare_field(condition) == result;
    }
  }

 private:
  bool reads_unknown_field(const Condition& condition) {
    if (condition.test == Test::kExists && condition.left.source == Source::kValue) return false;
    const auto is_unknown = [&](const Operand& operand) {
      return operand.source == Source::kValue || operand.is_field() || operand.source == Source::kOffset ||
             (operand.source == Source::kHeader && !is_there(field(operand)));
    };
    return is_unknown(condition.left) || is_unknown(condition.right) ||
           std::ranges::any_of(condition.others, is_unknown);
  }

  // An unparsable value also ends the search, because the verdict is certain then.
  bool settles(const Condition& part, bool wanted) { return holds(part) == wanted || reader_.failure(); }

  // Without a schema, lists of records show the fields of what looks like Protobuf.
  [[gnu::noinline]] bool is_in_decoded(const Condition& wanted, schema::Part part) {
    if (const std::string_view json = reader_.decoded(part); !json.empty()) return is_in_text(wanted, json);
    const auto guess =
        wanted.may_be_number ? schema::decode(*record_.record, part, {}, nullptr) : std::nullopt;
    return guess && guess->by == schema::Decoded::By::kFields && is_in_text(wanted, guess->json);
  }

  [[gnu::noinline]] bool field_contains(const Condition& wanted, const FilterValue& left) {
    const auto* text = std::get_if<std::string_view>(&left);
    if (text == nullptr) return is_there(left) && is_in_text(wanted, digits_of(left).value_or(""));
    const std::optional<schema::Part> part = part_of(wanted.left);
    return is_in_bytes(wanted, as_bytes(*text)) || (part && is_in_decoded(wanted, *part));
  }

  bool compare_field(const Condition& condition) {
    const FilterValue left = field(condition.left);
    if (condition.test == Test::kFieldContains) return field_contains(condition, left);
    const bool result = test(condition, left), is_negation = condition.test == Test::kNotEqual;
    if (result != is_negation || condition.left.is_field()) return result;
    const std::optional<std::string> shown = shown_text(condition.left, condition.test, left);
    return shown ? test(condition, std::string_view(*shown)) : result;
  }

  // Returns the text that lists of records show for a key, value or header in binary. A regular expression
  // gets only strings: it must not begin to match the names of fields, or digits that the bytes do not have.
  [[gnu::noinline]] std::optional<std::string> shown_text(const Operand& operand, Test test,
                                                          const FilterValue& left) {
    const auto* bytes = std::get_if<std::string_view>(&left);
    const bool is_equation = test == Test::kEqual || test == Test::kNotEqual || test == Test::kOneOf;
    const bool is_search = test == Test::kStartsWith || test == Test::kMatches;
    if (bytes == nullptr || (!is_equation && !is_search)) return std::nullopt;
    const std::optional<schema::Part> part = part_of(operand);
    const bool may_decode = part && (is_equation || *part == schema::Part::kKey);
    const std::string_view json = may_decode ? reader_.decoded(*part) : std::string_view();
    if (json.starts_with('"')) return without_escapes(json.substr(1, json.size() - 2));
    if (test == Test::kMatches) return std::nullopt;
    return json.empty() ? binary_number(*bytes) : std::string(json);
  }

  [[gnu::always_inline]] bool test(const Condition& condition, const FilterValue& left) {
    switch (condition.test) {
      case Test::kHolds:
        return is_true(left);
      case Test::kExists:
        return is_there(left);
      case Test::kOneOf:
        if (const auto is_among = condition.index ? condition.index->has(left) : std::nullopt)
          return *is_among;
        return std::ranges::any_of(condition.others, [&](const Operand& other) {
          return equal(left, other_side(condition, left, other));
        });
      case Test::kMatches:
        return on_text(left, [&](std::string_view text) {
          return re2::RE2::PartialMatch({text.data(), text.size()}, *condition.regex);
        });
      case Test::kStartsWith:
        return on_text(left, [&](std::string_view text) { return text.starts_with(condition.right.name); });
      default:
        return compare_two(condition.test, left, other_side(condition, left, condition.right));
    }
  }

  [[gnu::always_inline]] FilterValue other_side(const Condition& condition, const FilterValue& left,
                                                const Operand& other) {
    const FilterValue right = field(other);
    if (!std::holds_alternative<double>(left) && !std::holds_alternative<double>(right)) return right;
    needs_all_digits_ |= (condition.left.is_field() && is_too_close(left, right)) ||
                         (other.is_field() && is_too_close(right, left));
    return right;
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

  [[gnu::always_inline]] FilterValue field(const Operand& operand) {
    return operand.is_read_as_number ? as_number(operand, stored(operand)) : stored(operand);
  }

  [[gnu::always_inline]] FilterValue stored(const Operand& operand) {
    switch (operand.source) {
      case Source::kConstant:
        if (std::holds_alternative<schema::LongNumber>(operand.constant))
          return schema::LongNumber{operand.name};
        return operand.is_text_constant() ? FilterValue(std::string_view(operand.name)) : operand.constant;
      case Source::kKey:
        return text_or_nothing(record_.record->key);
      case Source::kValue:
        return text_or_nothing(record_.record->value);
      case Source::kHeader:
        return last_header(*record_.record, operand.name);
      case Source::kJson:
        return reader_.field(operand);
      case Source::kOffset:
        return record_.offset;
      case Source::kTimestamp:
        return record_.timestamp;
      case Source::kPartition:
        return static_cast<int64_t>(record_.partition);
    }
    return {};
  }

  [[gnu::noinline]] FilterValue as_number(const Operand& operand, const FilterValue& value) {
    if (const auto* text = std::get_if<std::string_view>(&value)) {
      const FilterValue number = schema::number_of_text(*text);
      auto shown =
          is_there(number) || operand.is_field() ? std::nullopt : shown_text(operand, Test::kEqual, value);
      return shown ? schema::number_of_text(shown_numbers_.emplace_front(std::move(*shown))) : number;
    }
    const bool is_other =
        std::holds_alternative<bool>(value) || std::holds_alternative<schema::Composite>(value);
    return is_other ? FilterValue() : value;
  }

  uint64_t sampled() const {
    return scattered(static_cast<uint64_t>(record_.offset) ^
                     scattered(static_cast<uint64_t>(record_.partition)));
  }

  const FilteredRecord& record_;
  FilterReader& reader_;
  bool needs_all_digits_ = false;
  std::forward_list<std::string> shown_numbers_;
};

}  // namespace

Filter::Filter(std::unique_ptr<const FilterProgram> program) : program_(std::move(program)) {}
Filter::Filter(Filter&&) noexcept = default;
Filter& Filter::operator=(Filter&&) noexcept = default;
Filter::~Filter() = default;

Result<Filter> Filter::compile(std::string_view text, size_t longest) {
  if (text.size() > longest)
    return fail(Errc::kInvalidArgument, fmt::format("a filter has at most {} characters", longest));
  TRIBUTARY_ASSIGN(FilterProgram program, FilterParser(text).parse());
  return Filter(std::make_unique<const FilterProgram>(std::move(program)));
}

bool Filter::is_simple() const {
  constexpr size_t kMostSteps = 32;
  std::vector<const Condition*> open{&program_->root};
  for (size_t steps = 0; !open.empty();) {
    const Condition& condition = *open.back();
    open.pop_back();
    steps += 1 + condition.others.size();
    if (condition.regex || steps > kMostSteps) return false;
    for (const Condition& part : condition.parts) open.push_back(&part);
  }
  return true;
}

Filter::Reads Filter::reads() const {
  Reads reads;
  for (std::vector<const Condition*> open{&program_->root}; !open.empty();) {
    const Condition& condition = *open.back();
    open.pop_back();
    for (const Source source : {condition.left.source, condition.right.source}) {
      reads.value |= source == Source::kValue || source == Source::kJson || condition.test == Test::kContains;
      reads.headers |= source == Source::kHeader || condition.test == Test::kContains;
      reads.place |= source >= Source::kTimestamp || condition.test == Test::kSample;
    }
    for (const Condition& part : condition.parts) open.push_back(&part);
  }
  return reads;
}

Verdict Filter::evaluate(const FilteredRecord& record, Scratch& scratch) const {
  FilterReader& reader = scratch.impl_->reader;
  reader.begin(record);
  Evaluation evaluation(record, reader);
  bool holds = evaluation.holds(program_->root);
  if (evaluation.needs_all_digits() && reader.read_exactly()) holds = evaluation.holds(program_->root);
  const Verdict otherwise = reader.has_undecoded_part() ? Verdict::kUnparsable : Verdict::kDrop;
  return reader.failure().value_or(holds ? Verdict::kKeep : otherwise);
}

bool Filter::may_concern(const FilteredRecord& tombstone, Scratch& scratch) const {
  FilterReader& reader = scratch.impl_->reader;
  reader.begin(tombstone);
  // The schema of the key may be missing. One tombstone too many does no harm.
  return Evaluation(tombstone, reader).may_be(program_->root, true) || reader.failure() ||
         reader.has_undecoded_part();
}

}  // namespace tributary::link
