// Moves the mirrored topics of a region to the central cluster, and back. The brokers of both carry that out
// (link/failback.h). These operations submit what is missing and wait, so they can be interrupted and
// repeated.
#pragma once
#include "tributary/link/definition.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct RegionMove {
  struct Side {
    Session& session;
    std::string name;  // also of the other side's link from it
    std::string id;
  };
  Side region, central;
  link::LinkDefinition way_in;  // the link from the region, as the platform file has it
  bool dry_run = false;
  bool handover = false;  // of a failover: the region runs, and nothing may be left behind
  bool force = false;     // of a failback; see LinkFailbackOptions
};

struct MovedTopic {
  std::string from, to;  // its names in the two clusters
  std::string state;
  std::optional<int64_t> saved_records = {};
  std::string saved_topic = {}, saved_cluster = {};
};
Json to_json(const MovedTopic& topic);

// Without a hand-over, this needs only the central cluster.
Result<std::vector<MovedTopic>> fail_region_over(const RegionMove& move);
Result<std::vector<MovedTopic>> fail_region_back(const RegionMove& move);

}  // namespace tributary::ops
