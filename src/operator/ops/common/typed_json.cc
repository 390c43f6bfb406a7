#include "tributary/ops/typed_json.h"

#include <set>

#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/config/units.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

// `text` is valid JSON, so a string is a key if a colon follows it.
std::optional<std::string> repeated_key(std::string_view text) {
  std::vector<std::set<std::string>> open_objects;
  std::string_view last_string;
  for (size_t at = 0; at < text.size() && text[at] != '\0'; ++at) {
    if (text[at] == '{') open_objects.emplace_back();
    if (text[at] == '}') open_objects.pop_back();
    if (text[at] == ':') {
      auto key = read_json<Json>(last_string).get<std::string>();
      if (!open_objects.back().insert(key).second) return key;
    }
    if (text[at] != '"') continue;
    const size_t begin = at++;
    while (text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    last_string = text.substr(begin, at + 1 - begin);
  }
  return std::nullopt;
}

void make_fields_plain(Json& object) {
  if (!object.is_object()) return;
  for (auto field = object.begin(); field != object.end(); ++field) {
    if (!field->is_string()) continue;
    if (const auto number = config::parse_field_with_unit(field.key(), field->get_ref<const std::string&>()))
      *field = *number;
  }
}

}  // namespace

Result<Json> parse_typed_object(std::string_view text) {
  TRIBUTARY_ASSIGN(Json object, parse_object(text));
  TRIBUTARY_ASSIGN(const std::string decoded, decode_text(as_bytes(text)));
  if (const auto key = repeated_key(decoded))
    return fail(Errc::kInvalidArgument,
                fmt::format("{} is given more than once; give it once", printable(*key)));
  return object;
}

Json with_plain_numbers(Json definition) {
  make_fields_plain(definition);
  if (const auto flows = definition.find("flows"); flows != definition.end()) {
    for (Json& flow : *flows) make_fields_plain(flow);
  }
  return definition;
}

}  // namespace tributary::ops
