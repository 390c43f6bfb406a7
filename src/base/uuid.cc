#include "tributary/base/uuid.h"

#include "tributary/base/bytes.h"
#include "tributary/base/text.h"

namespace tributary {
namespace {

constexpr size_t kTextLength = 22;

bool is_reserved(const Uuid& id) {
  return load_be<uint64_t>(id.bytes.data()) == 0 && load_be<uint64_t>(id.bytes.data() + 8) < 100;
}

}  // namespace

Uuid Uuid::generate(Random& random) {
  for (;;) {
    Uuid id;
    store_be(id.bytes.data(), random.next());
    store_be(id.bytes.data() + 8, random.next());
    id.bytes[6] = (id.bytes[6] & 0x0f) | 0x40;  // version 4, RFC 4122
    id.bytes[8] = (id.bytes[8] & 0x3f) | 0x80;
    if (!is_reserved(id) && id.to_string().front() != '-') return id;
  }
}

// Kafka accepts any spare bits in the last digit, and well-known ids have some.
std::optional<Uuid> Uuid::parse(std::string_view text) {
  if (text.size() != kTextLength || text.find_first_of("+/=") != std::string_view::npos) return std::nullopt;
  const auto bytes = from_base64url(std::string(text) + "AA");
  if (!bytes) return std::nullopt;
  Uuid id;
  std::memcpy(id.bytes.data(), bytes->data(), id.bytes.size());
  return id;
}

std::string Uuid::to_string() const { return to_base64url(as_text(bytes)); }

size_t UuidHash::operator()(const Uuid& id) const noexcept {
  // Ids are random already; the reserved ones differ in the low half.
  return load_be<uint64_t>(id.bytes.data()) ^ load_be<uint64_t>(id.bytes.data() + 8);
}

}  // namespace tributary
