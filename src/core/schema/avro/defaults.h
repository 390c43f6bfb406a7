// The rules for the defaults of fields.
#pragma once
#include "types.h"

namespace tributary::schema::avro {

// True for the strings that stand for numbers which JSON lacks.
bool is_special_number(const JsonTree& json);

// The default of a float or double may be a number in a string. Returns that number, or else `value`.
JsonTree as_default(const Node& type, const JsonTree& value);

// A default must fit its type, or any branch of its union. Any string fits bytes, a fixed and an enum.
Status check_defaults(const Types& types);

}  // namespace tributary::schema::avro
