#include "tributary/group/metadata_hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <boost/nowide/utf/convert.hpp>
#include <string>

#include "tributary/base/bytes.h"

namespace tributary::group {

namespace {

std::u16string to_utf16(std::string_view text) {
  return boost::nowide::utf::convert_string<char16_t>(text.data(), text.data() + text.size());
}

// Lays out values as the library hash4j does: little-endian, and a string before its length.
class HashInput {
 public:
  template <typename Number>
  void put(Number number) {
    for (size_t i = 0; i < sizeof number; ++i) bytes_ += static_cast<char>(number >> (8 * i));
  }
  void put_string(const std::u16string& text) {
    for (const char16_t unit : text) put(unit);
    put(static_cast<int32_t>(text.size()));
  }
  int64_t hash() const { return static_cast<int64_t>(XXH3_64bits(bytes_.data(), bytes_.size())); }

 private:
  std::string bytes_;
};

}  // namespace

int64_t hash_topic(const Uuid& id, std::string_view name, std::vector<std::vector<std::string_view>> racks) {
  constexpr int8_t kLayout = 0;
  HashInput input;
  input.put(kLayout);
  input.put(load_be<int64_t>(id.bytes.data()));
  input.put(load_be<int64_t>(id.bytes.data() + 8));
  input.put_string(to_utf16(name));
  input.put(static_cast<int32_t>(racks.size()));
  for (int32_t partition = 0; auto& of_partition : racks) {
    input.put(partition++);
    std::ranges::sort(of_partition);
    for (const std::string_view rack : of_partition) {
      const std::u16string units = to_utf16(rack);
      input.put(static_cast<int32_t>(units.size()));
      input.put_string(units);
    }
  }
  return input.hash();
}

int64_t hash_topics(std::span<const int64_t> hashes) {
  HashInput input;
  for (const int64_t hash : hashes) input.put(hash);
  return hashes.empty() ? 0 : input.hash();
}

}  // namespace tributary::group
