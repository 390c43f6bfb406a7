// Turns JSON that a person has written into Avro's binary encoding. Unlike formats::JsonEncoder, it drops no
// member, and says what does not fit.
//
// It reads what decode() writes. Dates and times may also be text, and a decimal may be a string. A union
// takes the first branch that fits with the least change, or the one that a wrapper such as {"long": 1}
// names. A missing field gets its default, or null if its type allows that.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

// Appends to `out`. After a failure it is as it was.
Status encode(const Node& root, std::string_view json, std::vector<uint8_t>& out);

}  // namespace tributary::schema::avro
