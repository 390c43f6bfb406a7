#include "cluster.h"

#include <fmt/format.h>

#include "node_error.h"
#include "tributary/base/text.h"
#include "tributary/base/text_input.h"
#include "tributary/base/whole_file.h"

namespace tributary::hdfs {
namespace {

constexpr std::string_view kTokenParameter = "delegation=";

Result<std::string> read_token(const std::string& path) {
  const auto bytes = read_whole(path);
  if (!bytes) return fail(Errc::kInvalidArgument, bytes.error().message);
  std::string token(trim(decode_text(as_bytes(*bytes)).value_or("")));  // Hadoop's own token files are binary
  const bool is_token = !token.empty() && http::encode_path(token) == token;
  if (!is_token)
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} has no delegation token: it must be the urlString that GETDELEGATIONTOKEN returns",
                    path));
  return token;
}

// Removes the token from an error text, because servers may repeat the address that they were asked for.
std::string without_token(std::string text, const std::string& address) {
  const size_t at = address.find(kTokenParameter);
  if (at == std::string::npos) return text;
  const size_t begin = at + kTokenParameter.size();
  const std::string token = address.substr(begin, address.find('&', begin) - begin);
  for (size_t found = 0; !token.empty() && (found = text.find(token)) != std::string::npos;)
    text.replace(found, token.size(), "…");
  return text;
}

}  // namespace

// A name node with Kerberos puts a delegation token into the address of the data node. A gateway such as
// HttpFS names itself without a token, and expects another login. Gateways accept only this content type.
http::Request upload_request(const std::string& address, ByteView content, bool kerberos) {
  const bool has_token = address.find(kTokenParameter, address.find('?')) != std::string::npos;
  return {.method = "PUT",
          .origin = address,
          .headers = {{"content-type", "application/octet-stream"}},
          .content = content,
          .negotiates = kerberos && !has_token};
}

Cluster::Cluster(ClientOptions options)
    : options_(std::move(options)),
      connections_({.connect_timeout = options_.connect_timeout,
                    .stall_timeout = options_.stall_timeout,
                    .ca_file = options_.ca_file,
                    .cancelled = options_.cancelled,
                    .has_transfers = true}) {}

Result<http::Request> Cluster::request_for(const Operation& operation) const {
  http::Parameters parameters = operation.parameters;
  if (!options_.user.empty()) parameters.emplace_back("user.name", options_.user);
  if (!options_.token_file.empty()) {
    TRIBUTARY_ASSIGN(std::string token, read_token(options_.token_file));
    parameters.emplace_back("delegation", std::move(token));
  }
  return http::Request{.method = operation.method,
                       .path = "/webhdfs/v1" + http::encode_path(operation.path),
                       .query = http::encode_query(parameters),
                       .negotiates = options_.kerberos};
}

Result<http::Answer> Cluster::ask(const Operation& operation, http::Deadline deadline) {
  const size_t count = options_.name_nodes.size();
  if (count == 0) return fail(Errc::kInvalidArgument, "no name node is configured");
  TRIBUTARY_ASSIGN(http::Request request, request_for(operation));
  std::string errors;
  for (size_t tried = 0, first = active_; tried < count; ++tried) {
    const size_t node = (first + tried) % count;
    const auto address = http::parse_origin(options_.name_nodes[node]);
    if (!address) return fail(address.error().code, "the name node " + address.error().message);
    request.origin = address->origin();
    auto answer = exchange(request, "name node " + request.origin, deadline);
    if (answer || answer.error().code != Errc::kIo) {
      active_ = node;
      return answer;
    }
    errors += (errors.empty() ? "" : "; ") + answer.error().message;
  }
  return fail(Errc::kIo, errors);
}

Status Cluster::upload(const std::string& address, ByteView content, http::Deadline deadline) {
  const std::string node = http::parse_url(address).value_or(http::Url{}).origin();
  TRIBUTARY_TRY(exchange(upload_request(address, content, options_.kerberos), "data node " + node, deadline));
  return {};
}

Result<http::Answer> Cluster::exchange(const http::Request& request, std::string_view node,
                                       http::Deadline deadline) {
  auto connection = connections_.take();
  auto answer = connection->exchange(request, deadline);
  connections_.give_back(std::move(connection));
  const auto error = answer ? find_error(*answer) : std::optional(answer.error());
  if (!error) return answer;
  return fail(error->code,
              fmt::format("{}: {}", node, without_token(error->message, request.origin + request.query)));
}

}  // namespace tributary::hdfs
