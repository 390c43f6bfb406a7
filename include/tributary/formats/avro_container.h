// Whole Avro object container files, whose rows the caller encodes and decodes. Any thread.
#pragma once
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::formats {

using AvroHead = std::map<std::string_view, std::string_view>;

// `head` has the entries beside avro.schema and avro.codec. The sync marker is derived from `name`.
std::vector<uint8_t> write_avro_file(std::string_view name, std::string_view schema, const AvroHead& head,
                                     std::span<const std::vector<uint8_t>> rows);

// Fails with kCorruption, or with kTooLarge if a block needs more than `memory_limit` bytes.
Status read_avro_file(ByteView file, size_t memory_limit, const std::function<Status(AvroHead&)>& take_head,
                      const std::function<Status(ByteView rows, int64_t count)>& take_block);

}  // namespace tributary::formats
