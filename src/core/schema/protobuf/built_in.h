// The files that a schema may import without a reference, because serializers do not register them.
#pragma once
#include "protobuf/library.h"

namespace tributary::schema::protobuf {

// Has google/protobuf/*, google/type/* and confluent/*. The first call builds it, and silences the library.
const pb::DescriptorPool& built_in_files();

// Says whether JSON has a special form for the message. A schema's own message of the same name has none.
Message::WellKnownType well_known(const Message& message);
bool is_null_value(const pb::EnumDescriptor& type);

// Returns the message that the URL in an Any names, or null.
const Message* message_of_url(const pb::DescriptorPool& pool, std::string_view url);

}  // namespace tributary::schema::protobuf
