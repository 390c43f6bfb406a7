#include "parquet_column.h"

namespace tributary::formats {
namespace {

constexpr size_t kPageBytes = size_t{64} << 10;
constexpr size_t kMostHeader = 64;  // of a page

void put_levels(ParquetRuns& runs, ByteBuffer& page) {
  const std::vector<uint8_t> bytes = runs.finish();
  page.append_number(static_cast<uint32_t>(bytes.size()));
  page.append(bytes);
}

// Places in a dictionary of `count` values, which begin with the number of bits that each needs.
void put_numbers(const std::vector<uint16_t>& numbers, size_t count, ByteBuffer& page) {
  const int width = std::max(1, static_cast<int>(std::bit_width(count - 1)));
  ParquetRuns runs(width);
  for (const uint16_t number : numbers) runs.put(number);
  page.append_number(static_cast<uint8_t>(width));
  page.append(runs.finish());
}

}  // namespace

ParquetColumn::ParquetColumn(const ParquetSchema::Column& column, BlockCompressor& compressor)
    : column_(column),
      compressor_(compressor),
      dictionary_(has_lengths()),
      is_in_dictionary_(column.type != ParquetSchema::Type::kBoolean),
      repetitions_(std::bit_width(column.repetition)),
      definitions_(std::bit_width(column.definition)) {}

void ParquetColumn::begin_value(ParquetLevels levels) {
  if (column_.repetition > 0) repetitions_.put(levels.repetition);
  if (column_.definition > 0) definitions_.put(levels.definition);
  ++levels_;
}

void ParquetColumn::put_null(ParquetLevels levels) {
  begin_value(levels);
  ++chunk_.nulls;
}

void ParquetColumn::put_boolean(ParquetLevels levels, bool value) {
  begin_value(levels);
  if (value) booleans_ |= static_cast<uint8_t>(1 << (values_ % 8));
  if (++values_ % 8 == 0) plain_.append_number(std::exchange(booleans_, 0));
  plain_size_ = plain_.size();
}

template <typename Number>
void ParquetColumn::put_fixed(Number value) {
  if (!put_in_dictionary(std::bit_cast<std::array<uint8_t, sizeof value>>(value)))
    plain_.append_number(value);
}

void ParquetColumn::put_number(ParquetLevels levels, int64_t value) {
  begin_value(levels);
  value *= column_.factor;
  column_.type == ParquetSchema::Type::kInt32 ? put_fixed(static_cast<int32_t>(value)) : put_fixed(value);
  chunk_.min = std::min(chunk_.min, value);
  chunk_.max = std::max(chunk_.max, value);
}

void ParquetColumn::put_plain(ParquetLevels levels, ByteView value) {
  begin_value(levels);
  if (!put_in_dictionary(value)) plain_.append(value);
}

void ParquetColumn::put_bytes(ParquetLevels levels, ByteView value) {
  begin_value(levels);
  if (put_in_dictionary(value)) return;
  plain_.append_number(static_cast<uint32_t>(value.size()));
  plain_.append(value);
}

void ParquetColumn::put_decimal(ParquetLevels levels, ByteView number) {
  if (column_.type == ParquetSchema::Type::kByteArray) return put_bytes(levels, number);
  std::array<uint8_t, 16> wide;
  wide.fill(number.front() < 0x80 ? 0 : 0xff);
  number = number.last(std::min(number.size(), wide.size()));
  std::copy_backward(number.begin(), number.end(), wide.end());
  if (column_.size == 0) return put_number(levels, load_be<int64_t>(&wide[8]));
  put_plain(levels, ByteView(wide).last(column_.size));
}

bool ParquetColumn::put_in_dictionary(ByteView content) {
  ++values_;
  plain_size_ += content.size() + (has_lengths() ? sizeof(uint32_t) : 0);
  if (!is_in_dictionary_) return false;
  const auto number = dictionary_.find_or_add(content);
  number ? numbers_.push_back(*number) : leave_dictionary();
  return number.has_value();
}

// The page gets the values themselves, and so do the next ones of this row group.
void ParquetColumn::leave_dictionary() {
  for (const uint16_t number : numbers_) plain_.append(dictionary_.value(number));
  numbers_ = {};
  is_in_dictionary_ = false;
  if (!has_dictionary_pages_) dictionary_ = ParquetDictionary(has_lengths());
}

size_t ParquetColumn::end_rows() {
  if (plain_size_ >= kPageBytes) end_page();
  return sizeof *this + pages_size_ + dictionary_.size() + repetitions_.size() + definitions_.size() +
         plain_.memory() + numbers_.capacity() * sizeof(uint16_t);
}

void ParquetColumn::end_page() {
  const bool pays = has_dictionary_pages_ || dictionary_.count() * 2 < numbers_.size();
  if (is_in_dictionary_ && !pays) leave_dictionary();
  if (column_.type == ParquetSchema::Type::kBoolean && values_ % 8 > 0) plain_.append_number(booleans_);
  if (is_in_dictionary_) put_numbers(numbers_, dictionary_.count(), plain_);
  has_dictionary_pages_ |= is_in_dictionary_;

  ByteBuffer levels;
  if (column_.repetition > 0) put_levels(repetitions_, levels);
  if (column_.definition > 0) put_levels(definitions_, levels);
  plain_.prepend(levels.view());

  const auto encoding = is_in_dictionary_ ? ParquetEncoding::kRleDictionary : ParquetEncoding::kPlain;
  pages_.push_back(compress({false, encoding, levels_}, plain_.view()));
  pages_size_ += pages_.back().size();
  chunk_.values += levels_;
  levels_ = values_ = 0;
  booleans_ = 0;
  plain_size_ = 0;
  plain_.clear_and_shrink();
  numbers_.clear();
}

// Returns the page with its header.
std::vector<uint8_t> ParquetColumn::compress(ParquetPage page, ByteView content) {
  const ByteView compressed = compressor_.compress(content);
  page.plain_size = content.size();
  page.size = compressed.size();
  std::vector<uint8_t> out;
  out.reserve(kMostHeader + compressed.size());
  put_page_header(page, out);
  chunk_.plain_size += out.size() + content.size();
  out.insert(out.end(), compressed.begin(), compressed.end());
  compressor_.shrink();
  return out;
}

ParquetChunk ParquetColumn::finish(std::vector<uint8_t>& file) && {
  if (levels_ > 0) end_page();
  chunk_.offset = file.size();
  if (has_dictionary_pages_) {
    const auto count = static_cast<int32_t>(dictionary_.count());
    const std::vector<uint8_t> page = compress({true, ParquetEncoding::kPlain, count}, dictionary_.values());
    chunk_.dictionary_size = page.size();
    file.insert(file.end(), page.begin(), page.end());
  }
  for (const std::vector<uint8_t>& page : pages_) file.insert(file.end(), page.begin(), page.end());
  chunk_.size = file.size() - chunk_.offset;
  return chunk_;
}

}  // namespace tributary::formats
