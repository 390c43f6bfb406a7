#include "tributary/cloud/identity.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"

namespace tributary::cloud {
namespace {

// Azure's services write the numbers as strings, and some give only the point in time.
std::optional<Time> expiry_of(const nlohmann::json& answer, Time now) {
  if (const auto lifetime = parse_number<uint32_t>(json_field(answer, "expires_in")))
    return now + std::chrono::seconds(*lifetime);
  if (const auto end = parse_number<uint32_t>(json_field(answer, "expires_on")))
    return Time(std::chrono::seconds(*end));
  return std::nullopt;
}

}  // namespace

Result<http::Answer> ask_service(const Service& service, const http::Request& request) {
  http::Connection connection({.connect_timeout = service.connect_timeout,
                               .stall_timeout = service.answer_timeout,
                               .use_proxy = service.use_proxy});
  return connection.exchange(
      request, std::chrono::steady_clock::now() + service.connect_timeout + service.answer_timeout);
}

Errc code_of_refusal(const http::Answer& answer) {
  return remedy_for(answer.status) == Remedy::kWait ? Errc::kIo : Errc::kInvalidArgument;
}

http::Request form_request(const std::string& url, const std::string& form) {
  return {.method = "POST",
          .origin = url,
          .headers = {{"content-type", "application/x-www-form-urlencoded"}},
          .content = as_bytes(form)};
}

std::string json_field(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return "";
  if (found->is_number_unsigned()) return std::to_string(found->get<uint64_t>());
  return found->is_string() ? found->get<std::string>() : "";
}

Result<Token> parse_token(const http::Answer& answer, Time now, std::string_view advice) {
  const nlohmann::json document = read_json(as_text(answer.body));
  if (!answer.is_success()) {
    const Errc code = code_of_refusal(answer);
    std::string message = fmt::format("it answered {}", answer.status);
    if (const std::string error = json_field(document, "error"); !error.empty()) message += " " + error;
    if (const std::string details = json_field(document, "error_description"); !details.empty())
      message += fmt::format(" ({})", details.substr(0, details.find_first_of("\r\n")));
    return fail(code, code == Errc::kIo ? message : fmt::format("{}: {}", message, advice));
  }
  Token token{json_field(document, "access_token"), expiry_of(document, now)};
  const bool fits_header = std::ranges::all_of(token.text, [](char c) { return c > ' ' && c <= '~'; });
  if (token.text.empty() || !fits_header) return fail(Errc::kIo, "it answered without a token");
  return token;
}

Result<Token> ask_for_token(const Service& service, const http::Request& request, std::string_view advice) {
  const Time now = std::chrono::system_clock::now();
  auto token = ask_service(service, request).and_then([&](const http::Answer& answer) {
    return parse_token(answer, now, advice);
  });
  if (token) return token;
  return fail(token.error().code,
              fmt::format("no token from {}{}: {}", request.origin, request.path, token.error().message));
}

}  // namespace tributary::cloud
