// Asks the services that hand out short-lived keys and tokens.
#pragma once
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "tributary/cloud/api.h"
#include "tributary/http/uri.h"

namespace tributary::cloud {

struct Service {
  std::chrono::milliseconds connect_timeout;
  std::chrono::milliseconds answer_timeout;
  bool use_proxy;
  std::span<const long> passing_statuses = {};  // besides those of all services
};
// A service of the machine itself accepts a connection at once, or is not there.
constexpr Service kLocalService{std::chrono::seconds(1), std::chrono::seconds(5), false};
constexpr Service kRemoteService{std::chrono::seconds(3), std::chrono::seconds(5), true};

// Makes one attempt, and follows safe redirects. An answer with any status is a success.
Result<http::Answer> ask_service(const Service& service, const http::Request& request);
// Returns kIo if the service may give a better answer later, or else kInvalidArgument.
Errc code_of_refusal(const http::Answer& answer);
// Returns a POST of `form`, which must outlive the request.
http::Request form_request(const std::string& url, const std::string& form);

// An access token of OAuth 2.0.
struct Token {
  std::string text;
  std::optional<Time> expires_at;
};
using TokenSource = std::function<Result<Token>()>;

// `advice` ends the error message if the service refuses.
Result<Token> ask_for_token(const Service& service, const http::Request& request, std::string_view advice);
Result<Token> parse_token(const http::Answer& answer, Time now, std::string_view advice);

}  // namespace tributary::cloud
