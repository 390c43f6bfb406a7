#include "tributary/broker/protocol_docs.h"

#include <fmt/format.h>

#include "api/api_table.h"

namespace tributary::broker {

namespace {

std::string rights_text(const Requirement& needs) {
  if (needs.operation == security::AclOperation::kUnknown) return std::string(needs.text);
  const bool has_two = needs.alternative != security::AclOperation::kUnknown;
  return fmt::format("{}{}{} on cluster", name_of(needs.operation), has_two ? " or " : "",
                     has_two ? name_of(needs.alternative) : "");
}

}  // namespace

std::string protocol_docs_markdown() {
  std::string text =
      "# APIs\n\n"
      "The APIs and versions that the broker reports in ApiVersions. `tributaryd --print-protocol-docs` "
      "prints "
      "this page.\nThe broker closes a connection that asks for anything else, as Apache Kafka does; its log "
      "names the API, version and client.\n\n"
      "| key | API | versions | needs, with [access control](../operate/acls.md) |\n|---|---|---|---|\n";
  for (const Api& api : api_table().rows()) {
    text +=
        fmt::format("| {} | {}{} | {}-{} | {} |\n", static_cast<int16_t>(api.key), wire::api_name(api.key),
                    api.in_clusters ? " *" : "", api.min_version, api.max_version, rights_text(api.needs));
  }
  text +=
      "\n\\* Only in a [cluster](../operate/clusters.md), whether its controllers are Tributary's or Apache "
      "Kafka's."
      "\n\nDescribeAcls, CreateAcls and DeleteAcls answer SECURITY_DISABLED without `authorizer.class.name`."
      "\nThe two APIs for telemetry are advertised only while the cluster has a "
      "[subscription](../operate/monitoring.md#client-metrics-kip-714).";
  for (const Api& api : api_table().rows()) {
    if (api.advertised_min == api.min_version) continue;
    text += fmt::format(
        "\n{} is advertised from version {}, as Apache Kafka does for old librdkafka (KAFKA-18659), and "
        "served from {}.",
        wire::api_name(api.key), api.advertised_min, api.min_version);
  }
  text += "\n[differences.md](differences.md) lists the responses that differ from Kafka's.\n";
  return text;
}

}  // namespace tributary::broker
