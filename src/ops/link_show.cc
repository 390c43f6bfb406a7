#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/ops/link_verbs.h"
#include "tributary/ops/links.h"

namespace tributary::ops {
namespace {

std::string or_dash(const std::optional<int64_t>& value) { return value ? std::to_string(*value) : "-"; }
std::string or_dash(const std::optional<double>& value) {
  return value ? fmt::format("{:.3f}", *value) : "-";
}
std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

std::string source_of(const LinkStatus& link) {
  std::string all;
  const Json addresses = link.definition.value("bootstrap", Json::array());
  for (const Json& address : addresses) all += (all.empty() ? "" : ",") + address.get<std::string>();
  return or_dash(all);
}

Json partition_json(const LinkPartition& partition) {
  return {{"topic", partition.topic},
          {"partition", partition.partition},
          {"flow", partition.flow},
          {"source_topic", partition.source_topic},
          {"source_partition", partition.source_partition},
          {"broker", partition.broker},
          {"state", partition.state},
          {"reason", partition.reason},
          {"position", or_null(partition.position)},
          {"lag", or_null(partition.lag)},
          {"lag_seconds", or_null(partition.lag_seconds)},
          {"kept", or_null(partition.kept)},
          {"dropped", or_null(partition.dropped)},
          {"lost_offsets", partition.lost}};
}

Json to_json(const LinkStatus& link) {
  Json json = summary_json(link);
  json["definition"] = link.definition;
  json["partitions"] = Json::array();
  for (const LinkPartition& partition : link.partitions)
    json["partitions"].push_back(partition_json(partition));
  json["refused_topics"] = Json::array();
  for (const LinkTopic& topic : link.topics)
    json["refused_topics"].push_back({{"topic", topic.name}, {"reason", topic.reason}});
  return json;
}

void print_partitions(Output& out, const LinkStatus& link) {
  out.section("PARTITIONS");
  Table table(
      {"TOPIC", "PARTITION", "SOURCE", "BROKER", "STATE", "POSITION", "LAG", "LAG-SECONDS", "REASON"});
  for (const LinkPartition& partition : link.partitions) {
    table.add({partition.topic, std::to_string(partition.partition),
               fmt::format("{}-{}", partition.source_topic, partition.source_partition),
               std::to_string(partition.broker), partition.state, or_dash(partition.position),
               or_dash(partition.lag), or_dash(partition.lag_seconds), or_dash(partition.reason)});
  }
  out.print(table);
}

void print_refused(Output& out, const LinkStatus& link) {
  if (link.topics.empty()) return;
  out.section("TOPICS THAT ARE NOT COPIED, OR NOT IN FULL");
  Table table({"TOPIC", "REASON"});
  for (const LinkTopic& topic : link.topics) table.add({topic.name, topic.reason});
  out.print(table);
}

}  // namespace

Json summary_json(const LinkStatus& link) {
  return {{"name", link.name},
          {"state", link.state},
          {"reason", link.reason},
          {"cluster_id", link.cluster_id.empty() ? Json(nullptr) : Json(link.cluster_id)},
          {"partitions", link.partitions.size()},
          {"failed", link.failed()},
          {"lag", or_null(link.lag())},
          {"lag_seconds", or_null(link.lag_seconds())}};
}

Status link_list(Session& session, const LinkListOptions&) {
  TRIBUTARY_ASSIGN(const auto links, read_links(session));
  Table table({"NAME", "STATE", "SOURCE", "PARTITIONS", "FAILED", "LAG", "LAG-SECONDS", "REASON"});
  Json json = Json::array();
  for (const LinkStatus& link : links) {
    table.add({link.name, link.state, source_of(link), std::to_string(link.partitions.size()),
               std::to_string(link.failed()), or_dash(link.lag()), or_dash(link.lag_seconds()),
               or_dash(link.reason)});
    json.push_back(summary_json(link));
  }
  session.out.show(table, json);
  return {};
}

Status link_describe(Session& session, const LinkDescribeOptions& options) {
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name));
  if (session.out.json()) {
    session.out.print_json(to_json(link));
    return {};
  }
  session.out.section("LINK");
  session.out.print(to_lines({{"NAME", link.name},
                              {"STATE", link.state},
                              {"REASON", or_dash(link.reason)},
                              {"SOURCE", source_of(link)},
                              {"CLUSTER", or_dash(link.cluster_id)},
                              {"DEFINITION", json_text(link.definition)}}));
  print_partitions(session.out, link);
  print_refused(session.out, link);
  return {};
}

}  // namespace tributary::ops
