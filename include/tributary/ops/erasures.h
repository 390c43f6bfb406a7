// The operations that erase records, in one cluster or in all clusters of a platform.
#pragma once
#include "tributary/ops/session.h"
#include "tributary/reports/erasures.h"

namespace tributary::ops {

// What an operator says about the records. Exactly one way must be used.
struct ErasureChoice {
  std::string filter;
  std::vector<std::string> keys;
  std::string field;  // a JSON pointer
  std::vector<std::string> values;
  std::string values_file;  // has one key or value in each line
};
struct ErasureFilter {
  std::string text;
  std::string doubt = {};  // about the values, if they look as if a spreadsheet had changed them
};
Result<ErasureFilter> filter_of(const ErasureChoice& choice);

struct ErasureSite {
  std::string name;  // empty: the only cluster
  Cluster cluster;
  std::vector<std::string> links = {};  // whose sources are sites too
  std::optional<Error> fault = {};      // it cannot be reached
};

// One line of a preview or a proof.
struct ErasureRow {
  std::string cluster, topic;
  reports::ErasurePlace place;
};

struct ErasurePlan {
  struct Topic {
    size_t site = 0;
    reports::ErasureSelector selector;
    reports::ErasureSurvey survey;
  };
  std::vector<std::string> names;
  std::vector<reports::ErasedTopic> reached;  // also the topics that are gone
  std::vector<Topic> topics;
  std::vector<ErasureRow> rows;
  std::vector<std::string> surprises;  // each needs a second confirmation
};
Json to_json(const ErasurePlan& plan);
// Searches all copies, and changes nothing.
Result<ErasurePlan> plan_erasure(Session& session, std::vector<ErasureSite>& sites,
                                 const std::vector<std::string>& topics, const std::string& filter);
// Fails the run for each place that the search could not see whole.
void report_unsearched(Session& session, const ErasurePlan& plan);

std::string new_erasure_id();
// The brokers go on by themselves. Sets the `fault` of a site that does not take it.
Status begin_erasure(std::vector<ErasureSite>& sites, const ErasurePlan& plan, const std::string& id,
                     bool is_forced);

struct ErasureProof {
  std::string id, state, principal;
  TimestampMs begun_ms = 0, ended_ms = 0;
  std::vector<ErasureRow> rows;
};
Json to_json(const ErasureProof& proof);
// Waits while it is pending. Fails the run unless it is done.
Result<ErasureProof> prove_erasure(Session& session, std::vector<ErasureSite>& sites, const std::string& id,
                                   std::chrono::milliseconds wait);

struct ErasureListOptions {};
// The newest comes first.
Result<std::vector<ErasureProof>> erasure_list(Session& session, const ErasureListOptions& options);

struct ErasureOptions {
  std::string id;
  std::string wait = "0s";
};
Result<ErasureProof> erasure_status(Session& session, const ErasureOptions& options);
Result<ErasureProof> erasure_cancel(Session& session, const ErasureOptions& options);

}  // namespace tributary::ops
