// What JSON a string or a floating-point type takes beyond the usual. The columns of registered schemas ask
// for it with the attribute "jsonForm", so that one odd field does not cost a record its columns. Only
// ValueSchema::read_rows() reads that attribute.
#pragma once
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

enum class JsonForm : uint8_t {
  kUsual,
  kText,    // "text": a string has the JSON text of any value
  kSymbol,  // "symbol": the same, but a JSON string loses its quotes
  kIeee,    // "ieee": a number may also be "NaN", "Infinity" or "-Infinity"
};

// These types are never decimals, so their `precision` is free to hold the form.
inline JsonForm json_form_of(const ValueSchema::Type& type) { return static_cast<JsonForm>(type.precision); }

inline void set_json_form(std::string_view name, ValueSchema::Type& type) {
  using Kind = ValueSchema::Kind;
  const auto set = [&](JsonForm form) { type.precision = static_cast<int32_t>(form); };
  if (type.kind == Kind::kString && name == "text") set(JsonForm::kText);
  if (type.kind == Kind::kString && name == "symbol") set(JsonForm::kSymbol);
  if ((type.kind == Kind::kFloat || type.kind == Kind::kDouble) && name == "ieee") set(JsonForm::kIeee);
}

}  // namespace tributary::formats
