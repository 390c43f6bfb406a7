#include "parquet_dictionary.h"

namespace tributary::formats {
namespace {

constexpr size_t kDictionaryBytes = size_t{64} << 10;  // a value has at least 4, so 16 bits number them all

}  // namespace

std::optional<uint16_t> ParquetDictionary::find_or_add(ByteView value) {
  if (!ends_.empty() && std::ranges::equal(this->value(last_), value)) return last_;
  if (ends_.size() * 2 >= slots_.size()) grow();
  uint16_t& slot = slot_of(value);
  if (slot == 0) {
    if (values_.size() + value.size() > kDictionaryBytes) return std::nullopt;
    values_.insert(values_.end(), value.begin(), value.end());
    ends_.push_back(static_cast<uint32_t>(values_.size()));
    slot = static_cast<uint16_t>(ends_.size());
  }
  last_ = slot - 1;
  return last_;
}

uint16_t& ParquetDictionary::slot_of(ByteView value) {
  size_t at = std::hash<std::string_view>()(as_text(value));
  for (;; ++at) {
    uint16_t& slot = slots_[at & (slots_.size() - 1)];
    if (slot == 0 || std::ranges::equal(this->value(slot - 1), value)) return slot;
  }
}

void ParquetDictionary::grow() {
  slots_.assign(std::max<size_t>(8, slots_.size() * 2), 0);
  for (size_t number = 0; number < ends_.size(); ++number)
    slot_of(value(static_cast<uint16_t>(number))) = static_cast<uint16_t>(number + 1);
}

}  // namespace tributary::formats
