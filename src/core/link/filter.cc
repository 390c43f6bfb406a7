#include "tributary/link/filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "filter_parser.h"
#include "filter_reader.h"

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
        return is_in_record(condition, *record_.record) || is_in_decoded(condition, schema::Part::kValue) ||
               is_in_decoded(condition, schema::Part::kKey);
      default:
        return compare_field(condition);
    }
  }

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
      return operand.source == Source::kValue || operand.source == Source::kJson ||
             (operand.source == Source::kHeader && !is_there(field(operand)));
    };
    return is_unknown(condition.left) || is_unknown(condition.right) ||
           std::ranges::any_of(condition.others, is_unknown);
  }

  // An unparsable value also ends the search, because the verdict is certain then.
  bool settles(const Condition& part, bool wanted) { return holds(part) == wanted || reader_.failure(); }

  bool is_in_decoded(const Condition& wanted, schema::Part part) {
    const std::string_view json = reader_.decoded(part);
    return !json.empty() && re2::RE2::PartialMatch({json.data(), json.size()}, *wanted.regex);
  }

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
        return reader_.field(operand);
      case Source::kTimestamp:
        return record_.timestamp;
      case Source::kPartition:
        return static_cast<int64_t>(record_.partition);
    }
    return {};
  }

  uint64_t sampled() const {
    return scattered(static_cast<uint64_t>(record_.offset) ^
                     scattered(static_cast<uint64_t>(record_.partition)));
  }

  const FilteredRecord& record_;
  FilterReader& reader_;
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
  FilterReader& reader = scratch.impl_->reader;
  reader.begin(record);
  const bool holds = Evaluation(record, reader).holds(program_->root);
  return reader.failure().value_or(holds ? Verdict::kKeep : Verdict::kDrop);
}

bool Filter::may_concern(const FilteredRecord& tombstone, Scratch& scratch) const {
  FilterReader& reader = scratch.impl_->reader;
  reader.begin(tombstone);
  return Evaluation(tombstone, reader).may_be(program_->root, true);
}

}  // namespace tributary::link
