// Texts that a browser keeps for the admin port. It can read them, but not change them. All nodes with the
// same key accept them, so no node has to remember anything. Any thread.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/base/clock.h"

namespace tributary::admin {

class Seal {
 public:
  struct Content {
    std::string text;
    TimestampMs expiry_ms = 0;
  };

  explicit Seal(std::string key) : key_(std::move(key)) {}

  // Returns 64 hex digits that only holders of the key can compute.
  std::string code_of(std::string_view purpose, std::string_view text) const;
  // The result has only hex digits and dots.
  std::string close(std::string_view purpose, const Content& content) const;
  // Returns null unless close() has made exactly this for the same purpose, and it has not expired.
  std::optional<Content> open(std::string_view purpose, std::string_view sealed, TimestampMs now) const;

 private:
  std::string key_;
};

}  // namespace tributary::admin
