#include "tributary/registry/through_brokers.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/own_tags.h"

namespace tributary::registry {

Result<schema::Reply> ask_brokers(client::Cluster& cluster, const schema::Call& call) {
  const std::string bytes = fmt::format("{} {}\n{}", call.method, call.target, call.body);
  wire::DescribeConfigsRequest request;
  request.unknown_tags.add(wire::kSchemaCallTag, as_bytes(bytes));
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::DescribeConfigsResponse>(client::kAnyBroker, request));
  const auto tag = wire::find_own_tag(answer->unknown_tags, wire::kSchemaCallTag);
  if (!tag)
    return fail(Errc::kUnsupported,
                "the cluster has no schema registry; set schema.registry.listen on all brokers, or specify "
                "the URL of another registry");
  const std::string_view text = as_text(*tag);
  const size_t end = text.find('\n');
  const auto status = parse_number<int>(text.substr(0, end));
  if (!status || end == std::string_view::npos)
    return fail(Errc::kCorruption, "the registry's reply is malformed");
  return schema::Reply{*status, std::string(text.substr(end + 1))};
}

std::optional<schema::Call> decode_call(std::string_view bytes) {
  const size_t blank = bytes.find(' '), end = bytes.find('\n');
  if (end == std::string_view::npos || blank > end) return std::nullopt;
  return schema::Call{std::string(bytes.substr(0, blank)),
                      std::string(bytes.substr(blank + 1, end - blank - 1)),
                      std::string(bytes.substr(end + 1))};
}

std::string encode_reply(const schema::Reply& reply) {
  return fmt::format("{}\n{}", reply.status, reply.body);
}

}  // namespace tributary::registry
