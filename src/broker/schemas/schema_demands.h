// Checks the batches of topics that demand a registered schema (schema.validation.key and .value).
#pragma once
#include <unordered_map>

#include "tributary/control/image.h"
#include "tributary/storage/record_rule.h"

namespace tributary::registry {
class Registry;
}

namespace tributary::broker {

// What one topic demands, and the ids that have lately met that. One thread.
struct SchemaDemand {
  struct Part {
    enum class Kind : uint8_t { kNone, kRegistered, kSubject } kind = Kind::kNone;
    std::string subject = {};
    std::array<int32_t, 4> accepted = {};  // 0 is no id
  };

  // Like storage::validate(). A record may name a schema that this broker has not read yet. If the terms have
  // an allowance, the result is null then. Otherwise this waits for up to a second, and then tells the
  // producer to try again.
  std::optional<storage::Validation> validate(MutableBytes batch, const storage::LogConfig& config,
                                              TimestampMs now, storage::ClientTerms terms);

  registry::Registry* registry = nullptr;
  Part key, value;
};

// The demands of the topics that a shard gets records for. Runs on that shard.
class SchemaDemands {
 public:
  // Returns null if the topic demands nothing. The result is valid until the next call.
  SchemaDemand* of(registry::Registry& registry, const control::Image& image, const Uuid& id,
                   std::string_view topic, int64_t now_ns);

 private:
  std::unordered_map<Uuid, std::optional<SchemaDemand>, UuidHash> by_topic_;
  Offset image_offset_ = -1;
  int64_t expires_ns_ = 0;
};

}  // namespace tributary::broker
