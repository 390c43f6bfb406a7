#include "platform/platform_erase.h"

#include "platform/platform_sessions.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/configs.h"
#include "tributary/platform/expected.h"

namespace tributary::cli {
namespace {

// Returns the settings that say where the archive is; none if the platform file has no archive.
std::map<std::string, std::string> archive_location(const platform::Expected& expected) {
  std::map<std::string, std::string> location;
  for (const auto& [name, setting] : expected.settings) {
    const bool is_bucket = name.ends_with(".bucket") || name.ends_with(".container");
    if (!name.starts_with("tributary.archive.") || !is_bucket || !setting.is_described) continue;
    const std::string prefix = name.substr(0, name.rfind('.')) + ".prefix";
    location[name] = setting.value.value_or("");
    location[prefix] =
        expected.settings.contains(prefix) ? expected.settings.at(prefix).value.value_or("") : "";
  }
  return location;
}

// Brokers search only the archive that they are configured with. One that is down keeps the proof pending.
Status check_archive_location(Session& session, const Metadata& metadata, const std::string& cluster,
                              const std::map<std::string, std::string>& location) {
  if (location.empty()) return {};
  const auto keys = location | std::views::keys | std::ranges::to<std::vector>();
  for (const BrokerInfo& broker : metadata.brokers) {
    const auto lists =
        describe_configs(session, {{ConfigResource::Type::kBroker, std::to_string(broker.id)}}, keys);
    if (!lists && lists.error().code == Errc::kIo) continue;
    if (!lists || lists->front().empty())
      return fail(lists ? Errc::kBusy : lists.error().code,
                  fmt::format("cannot read the archive settings of broker {} in {}", broker.id, cluster));
    for (const auto& [name, described] : location) {
      const auto entry = std::ranges::find(lists->front(), name, &ConfigEntry::name);
      const std::string actual = entry == lists->front().end() ? "" : entry->value.value_or("");
      if (actual != described)
        return fail(
            Errc::kBusy,
            fmt::format("broker {} in {} has {}='{}', but the platform file says '{}', so an erasure would "
                        "miss the archive; deploy the rendered files first",
                        broker.id, cluster, name, printable(actual), described));
    }
  }
  return {};
}

Result<std::vector<ErasureSite>> erasure_sites(Session& session, const PlatformOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  std::vector<ErasureSite> sites;
  for (const platform::Cluster& cluster : description.clusters) {
    Session own;
    aim_at(own, session.options, cluster, logins[sites.size()]);
    TRIBUTARY_TRY(own.open());
    ErasureSite& site = sites.emplace_back(cluster.name, Cluster(own.cluster().options()));
    // A wrong address must not erase the records of another cluster.
    const auto metadata = site.cluster.metadata(std::vector<std::string>{});
    if (metadata && !cluster.id.empty() && metadata->cluster_id != cluster.id)
      return fail(Errc::kInvalidArgument,
                  fmt::format("the brokers of {} belong to the cluster {}, but {} says {}", cluster.name,
                              printable(metadata->cluster_id), options.file, cluster.id));
    if (metadata)
      TRIBUTARY_TRY(check_archive_location(own, *metadata, cluster.name,
                                           archive_location(expected_of(description, cluster))));
    if (!metadata && metadata.error().code == Errc::kIo) site.fault = metadata.error();
    for (const platform::Cluster& source : description.clusters) site.links.push_back(source.name);
  }
  return sites;
}

}  // namespace

Status platform_erase(Session& session, const PlatformEraseOptions& options) {
  PlatformEraseOptions erase = options;
  const bool names_file = erase.topics.front().ends_with(".yaml") || erase.topics.front().ends_with(".yml") ||
                          erase.topics.front().contains('/');
  const PlatformOptions platform{names_file ? erase.topics.front() : "platform.yaml", options.secrets};
  if (names_file) erase.topics.erase(erase.topics.begin());
  if (erase.topics.empty()) return fail(Errc::kInvalidArgument, "name the topics after the platform file");
  TRIBUTARY_ASSIGN(auto sites, erasure_sites(session, platform));
  return erase_records(session, sites, erase);
}

Status platform_erasure(Session& session, const PlatformErasureOptions& options) {
  TRIBUTARY_ASSIGN(const auto wait, parse_duration(options.wait));
  TRIBUTARY_ASSIGN(auto sites, erasure_sites(session, options));
  TRIBUTARY_ASSIGN(const ErasureProof proof, prove_erasure(session, sites, options.id, wait));
  show_result(session, proof, static_cast<const ErasureOptions&>(options), print_erasure_proof);
  return {};
}

}  // namespace tributary::cli
