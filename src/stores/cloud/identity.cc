#include "tributary/cloud/identity.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/http/policy.h"

namespace tributary::cloud {
namespace {

// Azure's services write the numbers as strings, and some give only the point in time.
std::optional<Time> expiry_of(const nlohmann::json& answer, Time now) {
  if (const auto lifetime = parse_number<uint32_t>(text_or_number(answer, "expires_in")))
    return now + std::chrono::seconds(*lifetime);
  if (const auto end = parse_number<uint32_t>(text_or_number(answer, "expires_on")))
    return Time(std::chrono::seconds(*end));
  return std::nullopt;
}

}  // namespace

Result<http::Answer> ask_service(const Service& service, const http::Request& request) {
  http::Connection connection({.connect_timeout = service.connect_timeout,
                               .stall_timeout = service.answer_timeout,
                               .use_proxy = service.use_proxy});
  return http::exchange_with_redirects(
      connection, request,
      std::chrono::steady_clock::now() + service.connect_timeout + service.answer_timeout);
}

Errc code_of_refusal(const http::Answer& answer) {
  return http::is_passing_status(answer.status) ? Errc::kIo : Errc::kInvalidArgument;
}

http::Request form_request(const std::string& url, const std::string& form) {
  return {.method = "POST",
          .origin = url,
          .headers = {{"content-type", "application/x-www-form-urlencoded"}},
          .content = as_bytes(form)};
}

Result<Token> parse_token(const http::Answer& answer, Time now, std::string_view advice) {
  const nlohmann::json document = read_json(as_text(answer.body));
  if (!answer.is_success()) {
    const Errc code = http::is_passing_oauth_fault(answer) ? Errc::kIo : Errc::kInvalidArgument;
    std::string message = fmt::format("it responded with {}", answer.status);
    if (const std::string error = text_or_number(document, "error"); !error.empty()) message += " " + error;
    if (const std::string details = http::error_description(document); !details.empty())
      message += fmt::format(" ({})", details);
    return fail(code, code == Errc::kIo ? message : fmt::format("{}: {}", message, advice));
  }
  Token token{text_or_number(document, "access_token"), expiry_of(document, now)};
  const bool fits_header = std::ranges::all_of(token.text, [](char c) { return c > ' ' && c <= '~'; });
  if (token.text.empty() || !fits_header) return fail(Errc::kIo, "it responded without a token");
  return token;
}

Result<Token> ask_for_token(const Service& service, const http::Request& request, std::string_view advice) {
  const Time now = std::chrono::system_clock::now();
  auto token = ask_service(service, request).and_then([&](const http::Answer& answer) {
    auto parsed = parse_token(answer, now, advice);
    // The advice stays, because such a status can also last.
    if (!parsed && std::ranges::count(service.passing_statuses, answer.status) > 0)
      parsed.error().code = Errc::kIo;
    return parsed;
  });
  if (token) return token;
  return fail(token.error().code,
              fmt::format("no token from {}{}: {}", request.origin, request.path, token.error().message));
}

}  // namespace tributary::cloud
