// Makes the dead letters of failed records, with the headers of KIP-1191. Pure functions.
#pragma once
#include "tributary/base/bytes.h"
#include "tributary/share/window.h"

namespace tributary::share {

struct LetterOrigin {
  std::string_view group, topic;
  int32_t partition = 0;
  int32_t delivery_limit = 0;
  TimestampMs now = 0;
  bool copies_records = false;
};

// What the log has of the failed records. A letter has the key, value and headers of a record that is among
// them.
struct Originals {
  ByteView batches = {};
  Offset until = INT64_MAX;  // later records have not been read, so they get no letters yet
  size_t inflated_limit = 0;
};

// For a topic that finds the batch too large, there are smaller forms. They are tried in this order.
enum class LetterForm : uint8_t { kMany, kOne, kOneCompressed, kOneBare };

struct Letters {
  std::vector<uint8_t> batch;
  std::vector<Failed> written;  // the first of the failed records; at least one
};
Letters write_letters(const LetterOrigin& origin, std::span<const Failed> failed, const Originals& originals,
                      LetterForm form);

}  // namespace tributary::share
