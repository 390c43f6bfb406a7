#include "scram_messages.h"

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::sasl {
namespace {

// Reads KEY=VALUE,KEY=VALUE from left to right.
class Attributes {
 public:
  explicit Attributes(std::string_view text) : rest_(text) {}

  // Returns the value of the next attribute if it has this key.
  std::optional<std::string_view> take(std::string_view key) {
    if (!rest_ || !rest_->starts_with(key) || !rest_->substr(key.size()).starts_with('='))
      return std::nullopt;
    const size_t comma = rest_->find(',');
    const std::string_view value = rest_->substr(0, comma).substr(key.size() + 1);
    rest_ = comma == std::string_view::npos ? std::nullopt : std::optional(rest_->substr(comma + 1));
    return value;
  }
  std::optional<std::string> take_base64(std::string_view key) {
    const auto text = take(key);
    return text ? from_exact_base64(*text) : std::nullopt;
  }
  std::optional<std::string> take_nonce() {
    const auto text = take("r");
    if (!text || text->empty() || !std::ranges::all_of(*text, [](char c) { return c > ' ' && c < 0x7F; }))
      return std::nullopt;
    return std::string(*text);
  }
  // Reads all that is left. Returns the value of tokenauth among it, or null if something is malformed.
  std::optional<bool> take_extensions() {
    bool by_token = false;
    while (rest_) {
      const std::string_view key = rest_->substr(0, rest_->find('='));
      const auto is_letter = [](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; };
      const auto value = !key.empty() && std::ranges::all_of(key, is_letter) ? take(key) : std::nullopt;
      if (!value || value->empty()) return std::nullopt;
      if (key == "tokenauth") by_token = to_lower(*value) == "true";
    }
    return by_token;
  }

 private:
  std::optional<std::string_view> rest_;
};

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c != 0 && static_cast<uint8_t>(c) < 0x80; });
}

}  // namespace

std::optional<ClientFirst> parse_client_first(std::string_view message) {
  const size_t header_end = message.find(',', 2);
  if (!is_ascii(message) || !message.starts_with("n,") || header_end == std::string_view::npos)
    return std::nullopt;
  ClientFirst first;
  first.header = message.substr(0, header_end + 1);
  first.bare = message.substr(header_end + 1);
  if (const std::string_view acting = message.substr(2, header_end - 2); !acting.empty()) {
    auto name = acting.starts_with("a=") ? unescape_name(acting.substr(2)) : std::nullopt;
    if (!name) return std::nullopt;
    first.acting_as = std::move(*name);
  }
  Attributes attributes(first.bare);
  attributes.take("m");
  auto user = unescape_name(attributes.take("n").value_or(""));
  auto nonce = attributes.take_nonce();
  const auto by_token = attributes.take_extensions();
  if (!user || !nonce || !by_token) return std::nullopt;
  first.user = std::move(*user);
  first.nonce = std::move(*nonce);
  first.by_token = *by_token;
  return first;
}

std::optional<ServerFirst> parse_server_first(std::string_view message) {
  Attributes attributes(message);
  auto nonce = attributes.take_nonce();
  auto salt = attributes.take_base64("s");
  const auto iterations = parse_number<int32_t>(attributes.take("i").value_or(""));
  if (!nonce || !salt || !iterations || !attributes.take_extensions()) return std::nullopt;
  return ServerFirst{std::move(*nonce), std::move(*salt), *iterations};
}

std::optional<ClientFinal> parse_client_final(std::string_view message) {
  const size_t comma = message.rfind(',');
  if (!is_ascii(message) || comma == std::string_view::npos) return std::nullopt;
  Attributes attributes(message.substr(0, comma));
  auto header = attributes.take_base64("c");
  auto nonce = attributes.take_nonce();
  auto proof = Attributes(message.substr(comma + 1)).take_base64("p");
  if (!header || !nonce || !proof || !attributes.take_extensions()) return std::nullopt;
  return ClientFinal{std::string(message.substr(0, comma)), std::move(*header), std::move(*nonce),
                     std::move(*proof)};
}

std::optional<std::string> parse_server_final(std::string_view message) {
  Attributes attributes(message);
  auto signature = attributes.take_base64("v");
  return attributes.take_extensions() ? std::move(signature) : std::nullopt;
}

std::string escape_name(std::string_view name) {
  std::string text;
  for (const char c : name) text += c == ',' ? "=2C" : c == '=' ? "=3D" : std::string(1, c);
  return text;
}

std::optional<std::string> unescape_name(std::string_view text) {
  std::string name;
  while (!text.empty()) {
    const bool is_escaped = text.starts_with("=2C") || text.starts_with("=3D");
    if (!is_escaped && (text[0] == '=' || text[0] == ',')) return std::nullopt;
    name += !is_escaped ? text[0] : text[1] == '2' ? ',' : '=';
    text.remove_prefix(is_escaped ? 3 : 1);
  }
  return name.empty() ? std::nullopt : std::optional(std::move(name));
}

}  // namespace tributary::sasl
