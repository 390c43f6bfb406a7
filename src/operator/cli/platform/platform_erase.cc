#include "platform/platform_erase.h"

#include "platform/platform_sessions.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {
namespace {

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
    if (!metadata && metadata.error().code == Errc::kIo) site.fault = metadata.error();
    for (const platform::Cluster& source : description.clusters) site.links.push_back(source.name);
  }
  return sites;
}

}  // namespace

Status platform_erase(Session& session, const PlatformEraseOptions& options) {
  EraseOptions erase = options;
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
