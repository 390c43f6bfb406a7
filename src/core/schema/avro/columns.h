// The columns of an Avro schema have its own types, so its data needs no change.
#pragma once
#include "tributary/schema/columns.h"
#include "tributary/schema/seeker.h"
#include "types.h"

namespace tributary::schema::avro {

// See Schema::columns().
Result<std::unique_ptr<Columns>> columns_of(const Node& root, const Seeker& seeker);

}  // namespace tributary::schema::avro
