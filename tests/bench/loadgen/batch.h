// Canned record batches: built once, sent again and again. Base offset and leader epoch lie outside the CRC's
// range, so only an idempotent producer's batch needs a new CRC each time.
#pragma once
#include <functional>
#include <span>

#include "encode.h"

namespace tributary::bench {

struct Producer {
  int64_t id = -1;
  int16_t epoch = -1;
};

enum class Filling {
  kText,
  kJson,        // one object a record, such as an advertising exchange logs; every second one says "win"
  kWithSchema,  // text behind the schema id 1
};
// `records` records, together about `bytes` long (at least what the records need).
// Their keys are numbered from `first_key`; without one they have none.
Buffer make_batch(int32_t records, size_t bytes, Producer producer = {}, int64_t first_key = -1,
                  Filling filling = Filling::kText);

// The same with one record for each value, numbered from `base_sequence`.
Buffer make_batch(std::span<const Buffer> values, Producer producer, int32_t base_sequence,
                  int64_t first_key = -1);

void patch_sequence(MutableBytes batch, int32_t base_sequence);

// Walks over the batches of a fetched record set, which may end in the middle of one.
struct BatchSpan {
  int64_t next_offset = -1;  // -1: no whole batch
  int64_t records = 0;
};
BatchSpan walk_batches(ByteView records);
// Calls visit(offset, value) for every record of the whole batches, which must not be compressed.
void each_record(ByteView records, const std::function<void(int64_t, ByteView)>& visit);
// Ends the program if a whole batch in there has a wrong CRC.
void verify_batches(ByteView records);

}  // namespace tributary::bench
