#include "tributary/http/policy.h"

#include <fmt/format.h>

#include "curl_url.h"
#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::http {
namespace {

constexpr int kMostRedirects = 5;

// Without the port if that is the scheme's usual one.
std::string authority_of(const std::string& address) {
  CurlUrl url;
  if (!url.go_to(address)) return "";
  const std::string port = url.part(CURLUPART_PORT), host = to_lower(url.part(CURLUPART_HOST));
  const bool is_usual = port.empty() || port == (url.part(CURLUPART_SCHEME) == "https" ? "443" : "80");
  return is_usual ? host : host + ":" + port;
}

bool is_redirect(const Answer& answer) {
  const long status = answer.status;
  return ((status >= 301 && status <= 303) || status == 307 || status == 308) &&
         !answer.header("location").empty();
}

bool has_secrets(const Request& request) {
  return !request.content.empty() || request.negotiates ||
         request.headers.size() > request.headers.count("accept");
}

}  // namespace

bool is_passing_status(long status) {
  return status == 408 || status == 429 || (status >= 500 && status != 501);
}

bool is_passing_oauth_fault(const Answer& answer) {
  // RFC 6749 has the first two. Google adds the third, and may put any of them into the description.
  constexpr std::string_view kPassing[] = {"server_error", "temporarily_unavailable", "internal_failure"};
  const nlohmann::json document = read_json(as_text(answer.body));
  return is_passing_status(answer.status) ||
         std::ranges::count(kPassing, text_or_number(document, "error")) > 0 ||
         std::ranges::count(kPassing, text_or_number(document, "error_description")) > 0;
}

std::string error_description(const nlohmann::json& error) {
  constexpr size_t kLongestDescription = 600;
  const std::string text = text_or_number(error, "error_description");
  return printable(text.substr(0, std::min(text.find_first_of("\r\n"), kLongestDescription)));
}

std::chrono::seconds wanted_pause(const Answer& answer) {
  return std::chrono::seconds(parse_number<uint16_t>(trim(answer.header("retry-after"))).value_or(0));
}

Result<std::string> redirect_target(const std::string& url, const std::string& location) {
  CurlUrl place;
  const bool was_plain = place.go_to(url) && place.part(CURLUPART_SCHEME) == "http";
  if (!place.go_to(location)) return fail(Errc::kInvalidArgument, "it redirects to a malformed address");
  const std::string scheme = place.part(CURLUPART_SCHEME);
  if (scheme == "https" || (scheme == "http" && was_plain)) return place.part(CURLUPART_URL);
  return fail(Errc::kInvalidArgument,
              fmt::format("it redirects to {}://{}, which is not HTTPS; correct that server or its proxy",
                          scheme, authority_of(place.part(CURLUPART_URL))));
}

Result<Answer> exchange_with_redirects(Connection& connection, Request request, Deadline deadline) {
  for (int redirects = 0; redirects <= kMostRedirects; ++redirects) {
    auto answer = connection.exchange(request, deadline);
    if (!answer || !is_redirect(*answer)) return answer;
    const std::string url = request.origin + request.path;
    TRIBUTARY_ASSIGN(std::string target, redirect_target(url, answer->header("location")));
    if (has_secrets(request) && authority_of(target) != authority_of(url))
      return fail(Errc::kInvalidArgument,
                  fmt::format("it redirects to {}, and secrets are not sent to another host; if you trust "
                              "that host, configure its address",
                              authority_of(target)));
    // Only 303 asks for another method. A token endpoint that has moved still takes nothing but a POST.
    if (answer->status == 303) request.method = "GET";
    request.origin = std::move(target);
    request.path = request.query = "";
  }
  return fail(Errc::kInvalidArgument, fmt::format("it redirects more than {} times", kMostRedirects));
}

}  // namespace tributary::http
