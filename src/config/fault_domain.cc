#include "tributary/config/fault_domain.h"

#include <fmt/format.h>

#include <cstdio>
#include <memory>

#include "text.h"
#include "tributary/base/json.h"

namespace tributary::config {
namespace {

using Json = nlohmann::json;

constexpr std::string_view kDetector = "/opt/mesosphere/bin/detect_fault_domain";

tl::unexpected<Error> unknown(std::string why) { return fail(Errc::kNotFound, std::move(why)); }

// The text or number at a path of keys, empty if there is none.
std::string text_at(const Json& root, std::initializer_list<const char*> path) {
  const Json* at = &root;
  for (const char* key : path) {
    if (!at->is_object() || !at->contains(key)) return "";
    at = &(*at)[key];
  }
  if (at->is_number()) return fmt::format("{}", at->get<double>());
  return at->is_string() ? at->get<std::string>() : "";
}

// The same platform fault domains exist in many zones, so they are used only in regions without zones.
Result<FaultDomain> by_azure(const Neighbours& neighbours) {
  TRIBUTARY_ASSIGN(const std::string body,
                   neighbours.ask({"GET",
                                   fmt::format("{}/metadata/instance/compute?api-version=2021-02-01",
                                               neighbours.metadata_service),
                                   "Metadata: true"}));
  const Json compute = read_json(body);
  std::string zone = text_at(compute, {"zone"});
  if (zone.empty()) zone = text_at(compute, {"platformFaultDomain"});
  if (zone.empty()) return unknown("the response contains neither a zone nor a fault domain");
  return FaultDomain{"azure/" + text_at(compute, {"location"}), "azure/" + zone, ""};
}

// {"fault_domain": {"region": {"name": …}, "zone": {"name": …}}}, as Mesos and DC/OS write it. On Azure they
// know the platform's fault domain only.
FaultDomain mesos_domain(const Json& domain, const Neighbours& neighbours) {
  FaultDomain found{text_at(domain, {"fault_domain", "region", "name"}),
                    text_at(domain, {"fault_domain", "zone", "name"}), ""};
  return found.zone.starts_with("azure/") ? by_azure(neighbours).value_or(found) : found;
}

Result<FaultDomain> by_environment(const Neighbours& neighbours) {
  const auto zone = neighbours.environment("ZONE");
  if (!zone) return unknown("ZONE is not set");
  return FaultDomain{neighbours.environment("REGION").value_or(""), *zone, ""};
}

Result<FaultDomain> by_detector(const Neighbours& neighbours) {
  TRIBUTARY_ASSIGN(const std::string printed, neighbours.run(std::string(kDetector)));
  return mesos_domain(read_json(printed), neighbours);
}

// If the agent has no fault domain, its attributes may name the zone: by convention, as zone or rack.
Result<FaultDomain> by_agent(const Neighbours& neighbours) {
  const auto endpoint = neighbours.environment("MESOS_AGENT_ENDPOINT");
  if (!endpoint) return unknown("MESOS_AGENT_ENDPOINT is not set");
  TRIBUTARY_ASSIGN(const std::string body,
                   neighbours.ask({"GET", fmt::format("http://{}/state", *endpoint), ""}));
  const Json state = read_json(body);
  if (state.is_object() && state.contains("domain")) {
    FaultDomain domain = mesos_domain(state["domain"], neighbours);
    if (!domain.zone.empty()) return domain;
  }
  std::string zone = text_at(state, {"attributes", "zone"});
  if (zone.empty()) zone = text_at(state, {"attributes", "rack"});
  return FaultDomain{text_at(state, {"attributes", "region"}), std::move(zone), ""};
}

// The names have the same form as those of detect_fault_domain, so that all brokers agree on them.

// By default, the response with the token may take only one network hop, so it does not reach a container.
// Some proxies refuse the request. Instances that do not require a token also answer without one.
Result<FaultDomain> by_amazon(const Neighbours& neighbours) {
  const auto token = neighbours.ask({"PUT", fmt::format("{}/latest/api/token", neighbours.metadata_service),
                                     "X-aws-ec2-metadata-token-ttl-seconds: 60"});
  const bool is_silent = !token && token.error().code != Errc::kNotFound;
  const auto body = neighbours.ask(
      {"GET", fmt::format("{}/latest/dynamic/instance-identity/document", neighbours.metadata_service),
       token ? fmt::format("X-aws-ec2-metadata-token: {}", *token) : ""});
  if (!body && is_silent && body.error().code == Errc::kNotFound)
    return fail(Errc::kUnsupported,
                "the metadata service of AWS requires a token, which does not reach this container: set the "
                "instance's "
                "HttpPutResponseHopLimit to 2, or set ZONE");
  if (!body) return tl::unexpected(body.error());
  const Json document = read_json(*body);
  const std::string zone = text_at(document, {"availabilityZone"});
  if (zone.empty()) return unknown("the instance identity document contains no zone");
  return FaultDomain{"aws/" + text_at(document, {"region"}), "aws/" + zone, ""};
}

// The response is like projects/NUMBER/zones/us-central1-a. The region of this zone is us-central1.
Result<FaultDomain> by_google(const Neighbours& neighbours) {
  TRIBUTARY_ASSIGN(
      const std::string body,
      neighbours.ask({"GET", fmt::format("{}/computeMetadata/v1/instance/zone", neighbours.metadata_service),
                      "Metadata-Flavor: Google"}));
  const std::string zone(trim(std::string_view(body).substr(body.rfind('/') + 1)));
  if (zone.empty()) return unknown("the response contains no zone");
  return FaultDomain{"gcp/" + zone.substr(0, zone.rfind('-')), "gcp/" + zone, ""};
}

// If the metadata service of one cloud does not answer at all, those of the other clouds are not asked.
Result<FaultDomain> by_cloud(const Neighbours& neighbours) {
  Result<FaultDomain> found = unknown("");
  for (const auto by : {by_amazon, by_azure, by_google}) {
    found = by(neighbours);
    if (found || found.error().code != Errc::kNotFound) break;
  }
  return found;
}

struct Witness {
  std::string_view name;
  Result<FaultDomain> (*find)(const Neighbours&);
};
constexpr Witness kWitnesses[] = {{"the environment", by_environment},
                                  {kDetector, by_detector},
                                  {"the Mesos agent", by_agent},
                                  {"the cloud", by_cloud}};

}  // namespace

Result<FaultDomain> find_fault_domain(const Neighbours& neighbours) {
  std::string answers;
  for (const auto& [name, find] : kWitnesses) {
    auto found = find(neighbours);
    if (found && !found->zone.empty()) {
      found->source = name;
      return found;
    }
    answers += fmt::format("{}{}: {}", answers.empty() ? "" : "; ", name,
                           found ? "no zone reported" : found.error().message);
  }
  return unknown(std::move(answers));
}

Status locate(Values& values, const Neighbours& neighbours) {
  const std::string discovery = values.get_string("rack.discovery");
  if (discovery == "never" || values.is_set("broker.rack")) return {};
  const auto found = find_fault_domain(neighbours);
  if (found) {
    values.set("broker.rack", found->zone, {Source::kMachine, found->source});
    if (!values.is_set("region") && !found->region.empty())
      values.set("region", found->region, {Source::kMachine, found->source});
  }
  if (found || discovery == "try") return {};
  return fail(
      Errc::kNotFound,
      fmt::format("the rack of this broker is unknown ({}). Set broker.rack, or ZONE in the environment. "
                  "With rack.discovery=try the broker starts without a rack",
                  found.error().message));
}

Result<std::string> run_program(const std::string& path) {
  const std::string command = fmt::format("exec timeout -s KILL 3 '{}' 2>/dev/null", path);
  FILE* pipe = ::popen(command.c_str(), "re");
  if (pipe == nullptr) return fail(Errc::kIo, "the program cannot be started");
  std::string text;
  char buffer[4096];
  while (const size_t count = std::fread(buffer, 1, sizeof buffer, pipe)) text.append(buffer, count);
  if (const int status = ::pclose(pipe); status != 0)
    return fail(Errc::kIo, status == 127 << 8 ? "the program does not exist" : "the program failed");
  return text;
}

}  // namespace tributary::config
