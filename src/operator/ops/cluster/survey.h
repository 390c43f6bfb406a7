// Asks the brokers and the controllers for all that decides whether the cluster is healthy, and whether a
// node may stop.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/node_report.h"
#include "tributary/ops/health.h"

namespace tributary::ops {

struct Voter {
  enum class State {
    kWorking,  // see VoterProof
    kBehind,
    kSilent,
    kNewDisk,  // the node runs with another directory, which has no vote
    kNoRole,   // the node runs, but not as a controller
  };
  int32_t id = -1;
  State state = State::kWorking;
  bool is_fixed = false;  // the quorum's voters cannot be changed
};

struct Survey {
  Metadata metadata;
  MinInsyncReplicas needed;
  std::vector<RegisteredBroker> brokers;
  std::vector<int32_t> drained;
  std::vector<LogDir> log_dirs;                       // all of them
  std::vector<int32_t> failed_coordinators;           // brokers that cannot serve all their consumer groups
  std::map<int32_t, std::string> silent_brokers;      // run, but did not tell about themselves, and why
  std::map<int32_t, std::string> silent_controllers;  // the same for voters that are no running brokers
  std::map<int32_t, NodeReport> reports;              // by node
  std::optional<int32_t> controller;                  // the active one, if it is known
  std::string controller_fault;                       // why none is known to be active; empty if all is well
  std::vector<Voter> voters;                          // empty without an active controller
  std::map<std::string, std::vector<int32_t>> voters_at;  // by the address that they advertise
  std::vector<NetworkCut> cuts;                           // only to nodes that seem to work otherwise
  std::optional<Error> denial;  // the login lacks a right; take_survey() fails with it

  const RegisteredBroker* find_broker(int32_t id) const;  // returns null if there is none
  const NodeReport& report_of(int32_t node) const;        // an empty one if the node has not answered
};

// What shows that a voter works. It must also have all that was committed before the survey.
enum class VoterProof {
  kNextFetch,  // it fetches after the survey has begun; an idle one takes half a second for that
  kAnswer,     // the same; or its next fetch is not due yet, it answers, and it reaches the other nodes
};

// Asks all nodes at the same time, and ends within the cluster's timeout, or three seconds if that is less.
Result<Survey> take_survey(const Cluster& asked, VoterProof proof = VoterProof::kNextFetch);

// Returns whether a voter reaches so many that work, apart from `node`, that they are a majority of `of`
// voters.
bool has_majority_without(const Survey& survey, int32_t node, size_t of);

}  // namespace tributary::ops
