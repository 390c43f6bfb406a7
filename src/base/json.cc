#include "tributary/base/json.h"

#include "tributary/base/text_input.h"

namespace tributary {
namespace {

template <typename Json>
std::string print(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

template <typename Json>
Result<Json> parse_json(std::string_view bytes) {
  TRIBUTARY_ASSIGN(const std::string text, decode_commented_text(as_bytes(bytes)));
  try {
    return Json::parse(text);
  } catch (const typename Json::parse_error& error) {
    // "[json.exception.parse_error.101] parse error at line 2, column 5: syntax error while ..."
    const std::string_view what = error.what();
    const size_t line = what.find("line ");
    return fail(Errc::kInvalidArgument,
                "invalid JSON: " + std::string(line == std::string_view::npos ? what : what.substr(line)));
  } catch (const typename Json::out_of_range&) {
    return fail(Errc::kInvalidArgument, "invalid JSON: a number is too large");
  }
}

template <typename Json>
Json read_json(std::string_view text) {
  return Json::parse(text, nullptr, false);
}

template Result<nlohmann::json> parse_json(std::string_view);
template Result<nlohmann::ordered_json> parse_json(std::string_view);
template nlohmann::json read_json(std::string_view);
template nlohmann::ordered_json read_json(std::string_view);

std::string text_member(const nlohmann::json& object, const std::string& name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

std::string text_or_number(const nlohmann::json& object, const std::string& name) {
  const auto found = object.find(name);
  const bool is_number = found != object.end() && found->is_number_unsigned();
  return is_number ? std::to_string(found->get<uint64_t>()) : text_member(object, name);
}

std::string json_text(const nlohmann::json& json, int indent) { return print(json, indent); }
std::string json_text(const nlohmann::ordered_json& json, int indent) { return print(json, indent); }

}  // namespace tributary
