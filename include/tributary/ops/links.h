// Reads mirror links from the brokers. Each broker reports the partitions that it leads in a configuration
// entry of its own. Operators' definitions are among the defaults of all brokers.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/link/failback.h"
#include "tributary/ops/configs.h"
#include "tributary/reports/links.h"

namespace tributary::ops {

using reports::LinkReturn;
using reports::LinkTopic;

struct LinkPartition : reports::LinkPartition {
  int32_t broker = -1;

  bool lacks_lag() const;  // it should be copied, and nobody knows what waits
};

struct LinkStatus {
  std::string name;
  std::string state, reason;  // the worst that a broker reports
  std::string cluster_id;     // identifies the source; empty until it has answered
  bool is_replay = false;     // the source is this cluster
  bool is_partial = false;    // a broker has not answered, so its partitions are missing
  Json definition;
  std::vector<LinkPartition> partitions;  // by topic, partition and source
  std::vector<LinkTopic> topics;
  std::vector<LinkReturn> returns;
  std::vector<LinkTopic> notes;  // how mirrors differ from their sources, and which sources were deleted
  TimestampMs waived_ms = 0;     // of the last `link waive`; 0: there was none
  bool has_source = false;       // it reaches its source, and all its topics there
  bool is_waived = false;        // nothing waits for its source until that is back
  Json audit;  // the last result of `platform verify`; only link_list() and link_describe() read it
  std::vector<reports::LinkFailback> failbacks;
  std::optional<std::string> no_failbacks;  // as in reports::Link

  std::vector<std::string> source() const;  // the addresses in its definition
  // It runs, but has nothing to copy, because all its mirrors are promoted.
  bool is_promoted() const;
  size_t failed() const;
  size_t stalled() const;
  // Says how many records the filters could not read, and names one. Empty if there was none.
  std::string unparsable_text() const;
  // These three add up all partitions.
  std::optional<int64_t> position() const;
  std::optional<int64_t> kept() const;
  std::optional<int64_t> lag() const;  // null if it is unknown for one of them
  // Belongs to the partition that is furthest behind. Null in place of 0 if the lag is unknown.
  std::optional<double> lag_seconds() const;
  // Topics here that are stuck, more than a minute behind, or whose lag is unknown.
  std::set<std::string> late_topics() const;
};

// Returns the link as `link list` prints it.
Json summary_json(const LinkStatus& link);
Json to_json(const LinkPartition& partition);
Json to_json(const LinkStatus& link);

// Parses a JSON object. The error names line and column.
Result<Json> parse_object(std::string_view text);

// Return keys of records among the defaults of all brokers: of a mirror topic, of a link's definition, of the
// point to which a flow was rewound, and of the last result of `platform verify`.
std::string mirror_key(std::string_view topic);
std::string link_key(std::string_view link);
std::string rewind_key(std::string_view link, std::string_view flow);
std::string audit_key(std::string_view link);

// Returns all brokers as resources whose configuration can be read.
Result<std::vector<ConfigResource>> every_broker(Session& session);
// Reads the links of all brokers, by name. It fails if a broker cannot be reached, unless `unreached` is
// given: that gets the first such error, and the broker's partitions are left out. `only` names the one
// link that is needed.
Result<std::vector<LinkStatus>> read_links(Session& session, std::optional<Error>* unreached = nullptr,
                                           const std::string& only = {});
// Returns whether a reader with such a parameter goes on after this error.
bool goes_on_without_broker(const Error& error, std::optional<Error>* unreached);
// Fails with kNotFound if there is no such link, and suggests the most similar name.
Result<LinkStatus> find_link(Session& session, const std::string& name,
                             std::optional<Error>* unreached = nullptr);

// Changes records of links among the defaults of all brokers. Returns false if a broker refused; `link` is
// reported then. Fails with kExists if a setting does not meet its condition.
Result<bool> change_records(Session& session, const std::string& link,
                            const std::vector<ConfigChange>& changes, bool dry_run = false);

// Returns changes that take effect only while these settings are as in `present`.
std::vector<ConfigChange> changes_of(const link::SettingsStep& step, const control::ConfigMap& present);
// Repeats an attempt that reads settings and changes them, while they change in between.
auto until_current(const auto& attempt) {
  for (const Deadline end = std::chrono::steady_clock::now() + std::chrono::seconds(10);;) {
    auto done = attempt();
    if (done || done.error().code != Errc::kExists || !Cluster::pause(end)) return done;
  }
}

// Returns the names of flows that gather. A flow without a name has its number.
std::vector<std::string> gatherings_of(const LinkStatus& link);
// Returns what deletes the link's definition, its audit, and where its flows were rewound to.
std::vector<ConfigChange> removal_of(const LinkStatus& link);

// Returns a number for the next rewind that is recorded under `key`. The brokers carry out each number only
// once, and numbers only rise.
Result<int64_t> next_rewind(Session& session, const std::string& key);

// Merges the reports of the brokers. Malformed text is kCorruption. The function is pure.
struct BrokerLinks {
  int32_t broker;
  std::string text;
};
Result<std::vector<LinkStatus>> merge_links(const std::vector<BrokerLinks>& told);

}  // namespace tributary::ops
