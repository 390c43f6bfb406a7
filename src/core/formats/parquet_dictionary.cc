#include "parquet_dictionary.h"

namespace tributary::formats {
namespace {

constexpr size_t kDictionaryBytes = size_t{64} << 10;  // a value has at least 4, so 16 bits number them all

// Numbers are the most frequent values. A call of memcmp() or std::hash costs them more than the search.
bool is_word(ByteView content) {
  return content.size() == sizeof(uint32_t) || content.size() == sizeof(uint64_t);
}

uint64_t word_of(ByteView content) {
  return content.size() == sizeof(uint32_t) ? load_be<uint32_t>(content.data())
                                            : load_be<uint64_t>(content.data());
}

bool is_same(ByteView one, ByteView other) {
  return one.size() == other.size() &&
         (is_word(one) ? word_of(one) == word_of(other) : std::ranges::equal(one, other));
}

size_t hash_of(ByteView content) {
  if (!is_word(content)) return std::hash<std::string_view>()(as_text(content));
  const __uint128_t product = __uint128_t{word_of(content)} * 0x9e3779b97f4a7c15;
  return static_cast<uint64_t>(product >> 64 ^ product) * 0x9e3779b97f4a7c15 >> 32;
}

}  // namespace

std::optional<uint16_t> ParquetDictionary::find_or_add(ByteView content) {
  if (!ends_.empty() && is_same(content_of(last_), content)) return last_;
  if (ends_.size() * 2 >= slots_.size()) grow();
  uint16_t& slot = slot_of(content);
  if (slot == 0) {
    if (values_.size() + skipped_ + content.size() > kDictionaryBytes) return std::nullopt;
    for (size_t i = 0; i < skipped_; ++i) values_.push_back(static_cast<uint8_t>(content.size() >> 8 * i));
    values_.insert(values_.end(), content.begin(), content.end());
    ends_.push_back(static_cast<uint32_t>(values_.size()));
    slot = static_cast<uint16_t>(ends_.size());
  }
  last_ = slot - 1;
  return last_;
}

uint16_t& ParquetDictionary::slot_of(ByteView content) {
  for (size_t at = hash_of(content);; ++at) {
    uint16_t& slot = slots_[at & (slots_.size() - 1)];
    if (slot == 0 || is_same(content_of(slot - 1), content)) return slot;
  }
}

void ParquetDictionary::grow() {
  slots_.assign(std::max<size_t>(8, slots_.size() * 2), 0);
  for (size_t number = 0; number < ends_.size(); ++number)
    slot_of(content_of(static_cast<uint16_t>(number))) = static_cast<uint16_t>(number + 1);
}

}  // namespace tributary::formats
