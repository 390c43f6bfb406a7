// Reads JSON objects that people write, or that links store.
#pragma once
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/json.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"

namespace tributary::link {

inline tl::unexpected<Error> wrong(std::string_view where, std::string_view what) {
  return fail(Errc::kInvalidArgument, fmt::format("{}: {}", where, what));
}

inline Result<nlohmann::json> object_in(std::string_view text) {
  nlohmann::json object = read_json(text);
  if (!object.is_object()) return fail(Errc::kInvalidArgument, "expected a JSON object");
  return object;
}

// The names of an enumeration's values in the text.
template <typename Enum>
struct Choice {
  std::string_view name;
  Enum value;
};
template <typename Enum, size_t kCount>
std::string_view name_of(const Choice<Enum> (&choices)[kCount], Enum value) {
  return std::ranges::find(choices, value, &Choice<Enum>::value)->name;
}

template <typename Enum, size_t kCount>
std::string names_of(const Choice<Enum> (&choices)[kCount]) {
  std::string all;
  for (const auto& choice : choices) all += fmt::format("{}{}", all.empty() ? "" : ", ", choice.name);
  return all;
}

// Reads the fields of one JSON object. finish() fails if the object has others.
class Fields {
 public:
  Fields(const nlohmann::json& object, std::string where) : object_(object), where_(std::move(where)) {}

  template <typename T>
  Status read(std::string_view name, T& into) {
    seen_.emplace(name);
    const auto at = object_.find(name);
    if (at == object_.end() || at->is_null()) return {};
    return take(name, *at, into);
  }
  template <typename Enum, size_t kCount>
  Status read(std::string_view name, const Choice<Enum> (&choices)[kCount], Enum& into) {
    std::string text(name_of(choices, into));
    TRIBUTARY_TRY(read(name, text));
    const auto found = std::ranges::find(choices, text, &Choice<Enum>::name);
    if (found == std::end(choices))
      return wrong(path(name),
                   fmt::format("\"{}\" is not a valid value; use one of: {}", text, names_of(choices)));
    into = found->value;
    return {};
  }
  const nlohmann::json* find(std::string_view name) {
    seen_.emplace(name);
    const auto at = object_.find(name);
    return at == object_.end() ? nullptr : &*at;
  }
  Status finish() const {
    for (const auto& [name, value] : object_.items()) {
      if (seen_.contains(name)) continue;
      if (is_security(name))
        return wrong(path(name),
                     "a link definition cannot contain secrets; define tributary.credentials.NAME in the "
                     "brokers' configuration files, and set credentials to that name");
      return wrong(path(name), "unknown field");
    }
    return {};
  }
  std::string path(std::string_view name) const {
    return where_.empty() ? std::string(name) : fmt::format("{}.{}", where_, name);
  }

 private:
  static bool is_security(std::string_view name) {
    return name.starts_with("sasl") || name.starts_with("ssl") || name.starts_with("security") ||
           name == "tls" || name == "password";
  }
  Status take(std::string_view name, const nlohmann::json& value, std::string& into) const {
    if (!value.is_string()) return wrong(path(name), "expected a string");
    into = value.get<std::string>();
    return {};
  }
  Status take(std::string_view name, const nlohmann::json& value, bool& into) const {
    if (!value.is_boolean()) return wrong(path(name), "expected true or false");
    into = value.get<bool>();
    return {};
  }
  // An empty text leaves the id as it is.
  Status take(std::string_view name, const nlohmann::json& value, Uuid& into) const {
    std::string text;
    TRIBUTARY_TRY(take(name, value, text));
    if (text.empty()) return {};
    const auto parsed = Uuid::parse(text);
    if (!parsed) return wrong(path(name), fmt::format("\"{}\" is not a topic ID", text));
    into = *parsed;
    return {};
  }
  Status take(std::string_view name, const nlohmann::json& value,
              std::map<std::string, std::string>& into) const {
    const auto is_text = [](const nlohmann::json& item) { return item.is_string(); };
    if (!value.is_object() || !std::all_of(value.begin(), value.end(), is_text))
      return wrong(path(name), "expected an object with string values");
    into = value.get<std::map<std::string, std::string>>();
    return {};
  }
  template <typename Number>
    requires std::is_integral_v<Number>
  Status take(std::string_view name, const nlohmann::json& value, Number& into) const {
    if (!value.is_number_integer() || value.get<int64_t>() < 0 ||
        value.get<int64_t>() > int64_t{std::numeric_limits<Number>::max()})
      return wrong(path(name), "expected a whole number that is not negative and not too large");
    into = static_cast<Number>(value.get<int64_t>());
    return {};
  }
  Status take(std::string_view name, const nlohmann::json& value, std::vector<int64_t>& into) const {
    const auto is_whole = [](const nlohmann::json& item) { return item.is_number_integer(); };
    if (!value.is_array() || !std::ranges::all_of(value, is_whole))
      return wrong(path(name), "expected a list of whole numbers");
    into = value.get<std::vector<int64_t>>();
    return {};
  }
  // A single text is a list with one element.
  Status take(std::string_view name, const nlohmann::json& value, std::vector<std::string>& into) const {
    const nlohmann::json list = value.is_string() ? nlohmann::json::array({value}) : value;
    if (!list.is_array()) return wrong(path(name), "expected a list of strings");
    into.clear();
    for (const nlohmann::json& item : list) {
      if (!item.is_string()) return wrong(path(name), "expected a list of strings");
      into.push_back(item.get<std::string>());
    }
    return {};
  }

  const nlohmann::json& object_;
  const std::string where_;
  std::set<std::string, std::less<>> seen_;
};

}  // namespace tributary::link
