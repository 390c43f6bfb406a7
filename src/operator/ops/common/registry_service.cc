#include "common/registry_service.h"

#include <re2/re2.h>

#include "tributary/base/text.h"
#include "tributary/http/connection.h"
#include "tributary/http/uri.h"
#include "tributary/registry/through_brokers.h"

namespace tributary::ops {
namespace {

constexpr uint64_t kLongestRegistryAnswer = 64 << 20;
constexpr const char* kRegistryMediaType = "application/vnd.schemaregistry.v1+json";

class ForeignRegistry final : public schema::Service {
 public:
  ForeignRegistry(const RegistryOptions& options, std::chrono::milliseconds timeout)
      : urls_(split(options.url, ',')),
        login_(options.login),
        timeout_(timeout),
        connection_({.connect_timeout = timeout, .stall_timeout = timeout, .ca_file = options.ca_file}) {}

  Result<schema::Reply> call(const schema::Call& call) override {
    Result<schema::Reply> reply = fail(Errc::kInvalidArgument, "the schema registry has no URL");
    for (size_t tries = 0; tries < urls_.size(); ++tries) {
      reply = call_at(trim(urls_.front()), call);
      if (reply || reply.error().code != Errc::kIo) break;
      std::rotate(urls_.begin(), urls_.begin() + 1, urls_.end());
    }
    return reply;
  }

 private:
  // The URL may have a password, so no message shows it.
  Result<http::Request> request_at(std::string_view url) const {
    // Unlike libcurl, this allows an '@' in the password.
    static const re2::RE2 kLogin("^(https?://)([^/]*)@");
    std::string address(url), scheme, written;
    const bool has_login = re2::RE2::PartialMatch(address, kLogin, &scheme, &written);
    re2::RE2::Replace(&address, kLogin, scheme);
    const auto login = has_login ? http::decode_uri(written, '+') : login_;
    const auto parts = http::parse_url(address);
    if (!login || !parts || address.find_first_of("@?#") != std::string::npos)
      return fail(Errc::kInvalidArgument,
                  "the URL of the schema registry must be http(s)://[NAME:PASSWORD@]HOST[:PORT][/PATH]");
    http::Request request{.origin = parts->origin(),
                          .path = parts->path.substr(0, parts->path.find_last_not_of('/') + 1),
                          .headers = {{"accept", kRegistryMediaType}, {"content-type", kRegistryMediaType}},
                          .largest_answer = kLongestRegistryAnswer};
    if (!login->empty()) request.headers["authorization"] = "Basic " + to_base64(*login);
    return request;
  }

  Result<schema::Reply> call_at(std::string_view url, const schema::Call& call) {
    TRIBUTARY_ASSIGN(http::Request request, request_at(url));
    const size_t query = call.target.find('?');
    request.method = call.method;
    request.path += call.target.substr(0, query);
    if (query != std::string::npos) request.query = call.target.substr(query + 1);
    request.content = as_bytes(call.body);
    const auto answer = connection_.exchange(request, std::chrono::steady_clock::now() + timeout_);
    if (!answer)
      return fail(answer.error().code,
                  fmt::format("the schema registry at {}: {}", request.origin, answer.error().message));
    return schema::Reply{static_cast<int>(answer->status), std::string(as_text(answer->body))};
  }

  std::vector<std::string> urls_;
  const std::string login_;
  const std::chrono::milliseconds timeout_;
  http::Connection connection_;
};

}  // namespace

std::unique_ptr<schema::Service> open_registry(Cluster& cluster, const RegistryOptions& options) {
  if (options.url.empty()) return std::make_unique<registry::ThroughBrokers>(cluster);
  return std::make_unique<ForeignRegistry>(options, std::chrono::milliseconds(cluster.timeout_ms()));
}

}  // namespace tributary::ops
