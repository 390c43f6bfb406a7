// Records name their message by its index in the file, and in each message around it.
//
// A map implies a nested message for its entries. Serializers that count in a descriptor count that message,
// and those that count in the registry's text see none in `map<…>`. So if another nested message follows it,
// the text declares the entry type for the first kind of client, and has `map<…>` for the second.
#pragma once
#include "protobuf/library.h"

namespace tributary::schema::protobuf {

enum class Entries : uint8_t { kCounted, kUncounted };

// True if some message has another index for each way of counting.
bool do_entries_matter(const File& file);

// Returns null if there is no such message, or if it is the entry type of a map.
const Message* message_at(const File& file, const std::vector<int32_t>& indexes, Entries entries);
std::vector<int32_t> indexes_of(const Message& message, Entries entries);

// Makes the indexes in a descriptor those of Entries::kUncounted.
void move_entries_to_end(pb::RepeatedPtrField<pb::DescriptorProto>& messages);

}  // namespace tributary::schema::protobuf
