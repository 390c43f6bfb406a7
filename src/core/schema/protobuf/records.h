// Records as JSON, and back.
//
// It is Protobuf's own JSON, except where filters and columns need something else: fields have their names of
// the .proto file, fields without presence or with a declared default appear also with their default, and all
// integers are numbers. An Any of an unknown type has its bytes in "value".
#pragma once
#include "protobuf/field_list.h"
#include "tributary/schema/columns.h"

namespace tributary::schema::protobuf {

// Appends the message that these pieces form.
bool put_json(FieldList& fields, const Message& type, FieldList::Run pieces, std::string& out);
// `pool` has the extensions, and the types that an Any may name. After a failure, `out` has a part.
Status message_to_json(const pb::DescriptorPool& pool, const Message& type, ByteView bytes, std::string& out);
// Also reads Protobuf's own JSON. It writes the bytes that the library would write, so equal keys stay equal.
Status message_from_json(const pb::DescriptorPool& pool, const Message& type, std::string_view json,
                         std::string& out);

// See Schema::columns(). `skip_indexes` removes those of the message from the data.
Result<std::unique_ptr<Columns>> columns_of(const pb::DescriptorPool& pool, const Message& type,
                                            ColumnStyle style,
                                            std::function<bool(ByteView& data)> skip_indexes);

}  // namespace tributary::schema::protobuf
