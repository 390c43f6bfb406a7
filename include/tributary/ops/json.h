// The JSON of results is the same for the command line and the HTTP API, so each result has one to_json()
// beside it. These are the parts that they share.
#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "tributary/base/json.h"
#include "tributary/base/uuid.h"
#include "tributary/wire/error_code.h"

namespace tributary::ops {

using Json = nlohmann::ordered_json;

template <typename T>
Json or_null(const std::optional<T>& value) {
  return value ? Json(*value) : Json(nullptr);
}

template <typename T>
Json to_json(const std::vector<T>& items) {
  Json json = Json::array();
  for (const T& item : items) json.push_back(to_json(item));
  return json;
}

// An operation may have no result if the cluster has refused all of it. Its report then says why.
template <typename T>
Json to_json(const std::optional<T>& result) {
  return result ? to_json(*result) : Json(nullptr);
}

// For numbers that are -1 when they are unknown.
inline Json null_if_negative(int64_t number) { return number < 0 ? Json(nullptr) : Json(number); }
inline Json null_if_zero(const Uuid& id) { return id.is_zero() ? Json(nullptr) : Json(id.to_string()); }

// Returns the name of the error, or null if there is none.
inline Json error_json(wire::ErrorCode code) {
  return code == wire::ErrorCode::kNone ? Json(nullptr) : Json(wire::error_name(code));
}

// Appends {"error": NAME or null, "message": text or null}.
inline void put_error(Json& json, wire::ErrorCode code, std::string_view message) {
  json["error"] = error_json(code);
  json["message"] = message.empty() ? Json(nullptr) : Json(message);
}

}  // namespace tributary::ops
