#include <fmt/format.h>

#include "common/wording.h"
#include "topics/declared_facts.h"
#include "tributary/link/account.h"
#include "tributary/ops/link_verbs.h"

namespace tributary::ops {
namespace {

// Returns what the waiver would accept. It gets a time after all of that, whatever this machine's clock says.
std::vector<std::string> cover_accounts(const link::LinkAccounts& accounts, link::Waiver& waiver) {
  std::vector<std::string> accepted;
  for (const auto& [name, account] : accounts.topics) {
    for (const link::Generation& one : account.generations) {
      waiver.time_ms = std::max({waiver.time_ms, one.gone_ms, one.late_ms});
      const std::string topic = fmt::format("{} (ID {})", name.topic, one.topic_id.to_string());
      if (one.gone_ms > 0 && !accounts.waiver.covers(one.gone_ms)) {
        accepted.push_back(fmt::format("{} may lack records of {}, which the source {}", name.into, topic,
                                       one.is_hidden ? "no longer shows to the link" : "has deleted"));
      } else if (one.began_late() && !accounts.waiver.covers(one.late_ms)) {
        accepted.push_back(fmt::format("{} lacks the first records of {}", name.into, topic));
      }
    }
  }
  for (const auto& [name, partitions] : accounts.gaps) {
    for (const auto& [partition, gaps] : partitions) {
      waiver.time_ms = std::max(waiver.time_ms, gaps.unchecked.time_ms);
      if (gaps.unchecked.time_ms > 0 && !accounts.waiver.covers(gaps.unchecked.time_ms))
        accepted.push_back(
            fmt::format("{} may lack records of {}-{} below offset {}, if the source was rolled back",
                        name.into, name.topic, partition, gaps.unchecked.offset));
    }
  }
  return accepted;
}

}  // namespace

Result<LinkChanges> link_waive(Session& session, const LinkNameOptions& options) {
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(const LinkStatus link, find_link(session, options.name, &unreached));
  if (link.state == "deleted" || link.is_replay || link.name.starts_with('@'))
    return fail(Errc::kInvalidArgument, fmt::format("there is nothing to waive for link {}", link.name));
  TRIBUTARY_ASSIGN(const control::ConfigMap defaults, read_broker_defaults(session));
  link::Waiver waiver{session.now(), !link.has_source && link.state != "running"};
  std::vector<std::string> effects = cover_accounts(link::LinkAccounts::read(link.name, &defaults), waiver);
  if (waiver.covers_source) {
    effects.push_back(
        fmt::format("until the source of link {} is available again, hourly files get their _SUCCESS marker "
                    "without its records",
                    link.name));
  } else if (link.state != "running") {
    effects.push_back(
        fmt::format("the source is reachable, so the _SUCCESS markers of hourly files still wait for the "
                    "records that the link cannot copy; see 'tributary link describe {}'",
                    link.name));
  }
  effects.push_back("'platform verify' no longer reports topics that the source has deleted so far");
  TRIBUTARY_ASSIGN(const bool changed,
                   change_records(session, link.name,
                                  {{ConfigOperation::kSet, link::waiver_key(link.name), to_json(waiver)}},
                                  options.dry_run));
  if (!changed) return LinkChanges{};
  add_footnotes(session.report, effects);
  return LinkChanges{{{link.name, {}, ""}}};
}

}  // namespace tributary::ops
