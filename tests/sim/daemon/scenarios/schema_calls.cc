#include "scenarios/schema_calls.h"

#include "tributary/base/clock.h"
#include "tributary/base/text.h"
#include "tributary/registry/through_brokers.h"
#include "tributary/wire/messages/produce.h"

namespace tributary::sim::daemon {
namespace {

client::Cluster cluster_at(const Site& site, int node) {
  return client::Cluster({client::parse_addresses(site.address(node)).value(), std::chrono::seconds(20)});
}

}  // namespace

Json call_registry(const Site& site, int node, const std::string& method, const std::string& target,
                   const Json& body) {
  client::Cluster cluster = cluster_at(site, node);
  const auto reply = registry::ask_brokers(cluster, {method, target, body.is_null() ? "" : body.dump()});
  say("node {}: {} {}: {}", node, method, target, reply ? reply->body : reply.error().message);
  if (!reply) return 0;
  const Json json = Json::parse(reply->body);
  return reply->status == 200 ? json : json.at("error_code");
}

int register_schema(const Site& site, int node, const std::string& subject, int number) {
  const std::string schema = fmt::format(
      R"({{"type":"record","name":"Bid","fields":[{{"name":"event","type":"string"}},{{"name":"field_{}","type":"null","default":null}}]}})",
      number);
  const Json reply =
      call_registry(site, node, "POST", fmt::format("/subjects/{}/versions", subject), {{"schema", schema}});
  return reply.is_object() ? reply.at("id").get<int>() : 0;
}

int number_of_schema(const Site& site, int node, int id, const std::string& subject) {
  const Json reply =
      call_registry(site, node, "GET", fmt::format("/schemas/ids/{}/schema?subject={}", id, subject));
  if (reply == 40403) return -1;
  EXPECT(reply.is_object());
  return std::stoi(reply.at("fields").at(1).at("name").get<std::string>().substr(std::strlen("field_")));
}

std::string value_with_schema(int id, std::string_view event) {
  std::array<uint8_t, 6> head{};
  store_be(head.data() + 1, id);
  head.back() = static_cast<uint8_t>(2 * event.size());
  return std::string(as_text(head)).append(event);
}

ErrorCode produce_value(const Site& site, int node, const std::string& topic, std::string_view value) {
  constexpr int16_t kByName = 12;
  wire::BatchBuilder builder({});
  builder.append(SystemClock().wall_ms(), as_bytes(std::string_view("key")), as_bytes(value));
  const std::vector<uint8_t> batch = builder.build();
  wire::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = 10'000;
  request.topic_data.emplace_back().name = topic;
  request.topic_data[0].partition_data.emplace_back().records = batch;
  client::Cluster cluster = cluster_at(site, node);
  const auto answer =
      cluster.ask<wire::ProduceResponse>(site.via(node).partition(topic).leader, request, kByName);
  return answer ? (*answer)->responses.at(0).partition_responses.at(0).error_code
                : ErrorCode::kNetworkException;
}

Ids schema_ids_in(const Operator& cluster, const std::string& topic) {
  Ids ids;
  for (const std::string& line :
       lines_of(cluster.tool(R"(consume {} -o :end -f %v{{base64}}\n --timeout 5s)", topic)))
    ids.push_back(load_be<int32_t>(as_bytes(from_base64(line).value()).data() + 1));
  return ids;
}

}  // namespace tributary::sim::daemon
