// Encodes and decodes records of __consumer_offsets. Keys and values are Kafka's (int16 type or version, then
// the message of wire/schema/records/group.schema), so lag tools and Kafka's own brokers can read them. Pure
// functions.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/coordinator/record.h"
#include "tributary/group/group_type.h"
#include "tributary/group/stored_group.h"

namespace tributary::group {

using coordinator::Record;

// Values have the versions of Kafka 4.3: offsets 4 (1 if the commit has its own expiry time), groups 3.
Record offset_commit_record(std::string_view group, const TopicPartition& partition,
                            const CommittedOffset& commit);
Record offset_tombstone(std::string_view group, const TopicPartition& partition);
Record group_metadata_record(std::string_view group, const StoredMetadata& metadata);
Record group_tombstone(std::string_view group);

// The content of a record. A null `commit` or `metadata` is a deletion.
struct OffsetEvent {
  std::string group;
  TopicPartition partition;
  std::optional<CommittedOffset> commit;
};
struct MetadataEvent {
  std::string group;
  std::optional<StoredMetadata> metadata;
};
// Any other record; it is stored as it is. `group` is known if the key begins with a group id, as those of
// the newer group protocols do (types 3 to 23).
struct ForeignEvent {
  int16_t key_type;
  std::string group;
  bool deletion;
};
using Event = std::variant<OffsetEvent, MetadataEvent, ForeignEvent>;
// Fails with kCorruption if the record is truncated or malformed, and with kUnsupported if its value has a
// newer version.
Result<Event> parse_record(ByteView key, const std::optional<ByteView>& value);

// Returns null unless the key is that of a record of a consumer, share or streams group.
std::optional<GroupType> modern_type_of(ByteView key);
// Returns true for the record that each member of such a group has.
bool is_member_key(ByteView key);

}  // namespace tributary::group
