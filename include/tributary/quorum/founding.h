// How empty nodes become a cluster. Each knows how many founders there are and their addresses, its own
// included, and exchanges introductions with them. One of them proposes the set of founders with the
// cluster's id and the nodes' ids. Each promises itself to one set only, and writes that down before it says
// so. The cluster exists once all of the set have promised. So two clusters can never come from the same
// addresses, whatever fails in between.
//
// A node that finds a cluster at one of the addresses, or hears from a broker of one, joins it instead. This
// code does no network IO and reads no clock. One thread.
#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/quorum/quorum.h"

namespace tributary::quorum {

// The ids of a cluster and its first voters.
struct FoundingSet {
  std::string cluster_id;
  std::vector<Voter> founders;
  bool operator==(const FoundingSet&) const = default;
};

// What a node tells others about itself.
struct Introduction {
  Voter node;                             // its id may still be unknown
  std::optional<std::string> cluster_id;  // that it was configured with, or belongs to
  bool is_member = false;                 // of a cluster that exists
  // The founders of `cluster_id`; empty: none yet. A member that is no founder names the voters, or itself.
  std::vector<Voter> promised;
  NodeId offered = kNoNode;  // the id that the cluster has for the node that asked
};

struct FoundingOptions {
  storage::FileSystem* fs = nullptr;  // outlives the object
  std::string directory;              // where the promise is kept: the one for the metadata log
  Voter self;                         // with one endpoint; without a directory id it gets one, and keeps it
  std::optional<std::string> cluster_id;
  std::vector<Endpoint> seeds;  // of all founders, as far as they are known
  size_t size = 0;              // how many founders there are; 0: this node is none of them, and only joins
  Random* random = nullptr;
};

class Founding {
 public:
  // Reads a promise that an earlier process has made.
  static Result<Founding> open(FoundingOptions options);

  Introduction introduce() const;
  void set_seeds(std::vector<Endpoint> seeds);
  // Takes what the node at a seed says. An error is final, and says what the operator has to change.
  Status take(const Endpoint& seed, const Introduction& theirs);
  // The node at a seed does not answer.
  Status miss(const Endpoint& seed);
  // Another node has introduced itself: a founder, or a broker that has lost its controllers.
  Status take(const Introduction& theirs);

  // Set once this node can start: it is one of the founders, or joins the cluster of others.
  struct Outcome {
    std::string cluster_id;
    Voter self;
    std::vector<Voter> founders;  // empty: the cluster exists already
  };
  const std::optional<Outcome>& outcome() const { return outcome_; }
  // True if a member of a cluster has answered.
  bool knows_cluster() const;
  // Returns whom this node waits for, for a log line.
  std::string describe() const;

 private:
  explicit Founding(FoundingOptions options) : options_(std::move(options)) {}

  Status note(const Introduction& theirs);
  Status consider();
  bool confirms_promise(const Introduction& member) const;
  bool voids_promise(const Introduction& member) const;
  Status withdraw();
  Status join();
  std::optional<std::string> find_conflict() const;
  bool knows_all_founders() const;
  std::set<Uuid> nodes_at_seeds() const;
  Result<FoundingSet> propose() const;
  Status promise(const FoundingSet& set);
  bool has_promised(const Voter& founder) const;

  FoundingOptions options_;
  std::map<std::string, Introduction> at_seeds_;  // by address
  std::set<std::string> silent_;                  // addresses that did not answer at least once
  std::map<Uuid, Introduction> known_;            // by directory id
  std::optional<FoundingSet> promised_;
  std::optional<Outcome> outcome_;
};

// Returns true if the node has formed or joined its cluster by founding.
bool was_founded(storage::FileSystem& fs, const std::string& directory);
// Returns the founders that a node has promised itself to, for the first start of the quorum. Null if there
// was no founding here, or the quorum has started. Then it is an error if the metadata log is missing.
Result<std::optional<FoundingSet>> read_founding_set(storage::FileSystem& fs, const std::string& directory);
// Returns the founders of the node's cluster if the node is one of them.
Result<std::vector<Voter>> read_founders(storage::FileSystem& fs, const std::string& directory);
// Writes down that the quorum has started, so that this node never begins with the founders again.
Status end_founding(storage::FileSystem& fs, const std::string& directory);

}  // namespace tributary::quorum
