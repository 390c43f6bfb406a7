#include "tributary/quorum/founding.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "tributary/base/json.h"
#include "voter_checkpoint.h"
#include "voter_history.h"

namespace tributary::quorum {
namespace {

constexpr int kFileVersion = 1;
constexpr size_t kMostKnown = 1000;

std::string promise_path(const std::string& directory) { return directory + "/founders.json"; }

std::string log_path(const std::string& directory) {
  return fmt::format("{}/{}", directory, kMetadataDirectory);
}

// The name of a DNS service has no port.
std::string address(const Endpoint& endpoint) {
  return endpoint.port == 0 ? endpoint.host : join_address(endpoint.host, endpoint.port);
}

bool has_directory(const std::vector<Voter>& voters, const Uuid& id) {
  return std::ranges::find(voters, id, &Voter::directory_id) != voters.end();
}

// ---- the file

nlohmann::ordered_json to_json(const Voter& voter) {
  const Endpoint& endpoint = voter.endpoints.front();
  return {{"node_id", raw(voter.id)},
          {"directory_id", voter.directory_id.to_string()},
          {"listener", endpoint.name},
          {"host", endpoint.host},
          {"port", endpoint.port}};
}

std::optional<Voter> voter_from(const nlohmann::json& object) {
  const auto directory = Uuid::parse(object.at("directory_id").get<std::string>());
  if (!directory) return std::nullopt;
  Voter voter;
  voter.id = NodeId{object.at("node_id").get<int32_t>()};
  voter.directory_id = *directory;
  voter.endpoints.push_back({object.at("listener").get<std::string>(), object.at("host").get<std::string>(),
                             object.at("port").get<uint16_t>()});
  return voter;
}

struct Promise {
  Uuid self;
  FoundingSet set;       // without founders until there is a promise
  bool started = false;  // the node has had its metadata log
};

std::optional<Promise> promise_from(const nlohmann::json& object) {
  Promise promise;
  const auto self = Uuid::parse(object.at("directory_id").get<std::string>());
  promise.set.cluster_id = object.at("cluster_id").get<std::string>();
  for (const auto& one : object.at("founders")) {
    const auto voter = voter_from(one);
    if (!voter) return std::nullopt;
    promise.set.founders.push_back(*voter);
  }
  if (!self || object.at("version").get<int>() != kFileVersion) return std::nullopt;
  promise.started = object.value("started", false);
  promise.self = *self;
  return promise;
}

Result<std::optional<Promise>> read_promise(storage::FileSystem& fs, const std::string& directory) {
  const std::string path = promise_path(directory);
  if (!fs.exists(path)) return std::nullopt;
  TRIBUTARY_ASSIGN(const std::string text, storage::read_file(fs, path));
  try {
    if (auto promise = promise_from(read_json(text))) return promise;
  } catch (const nlohmann::json::exception&) {
    // Reported below.
  }
  const auto files = fs.list(log_path(directory));
  return fail(
      Errc::kCorruption,
      fmt::format(
          "{} is malformed. {}", path,
          files && !files->empty()
              ? "The metadata log lists the controllers, so delete the file and start this node again"
              : "If the other controllers are running, start this node with empty data directories; that "
                "also deletes its partitions. If the cluster has never run, empty them on all nodes"));
}

Status write_promise(storage::FileSystem& fs, const std::string& directory, const Promise& promise) {
  nlohmann::ordered_json object{{"version", kFileVersion},
                                {"cluster_id", promise.set.cluster_id},
                                {"directory_id", promise.self.to_string()},
                                {"started", promise.started},
                                {"founders", nlohmann::ordered_json::array()}};
  for (const Voter& founder : promise.set.founders) object["founders"].push_back(to_json(founder));
  return storage::write_file_atomically(fs, promise_path(directory), json_text(object, 2) + "\n");
}

// Refuses a node that has lost its log. If it began again under its old directory id, it could vote twice in
// an epoch, and others would count on records that it no longer has. A checkpoint prevents both.
Status require_log(storage::FileSystem& fs, const std::string& directory, const Uuid& id) {
  TRIBUTARY_ASSIGN(const auto checkpoint, read_voter_checkpoint(fs, directory, id));
  if (checkpoint && checkpoint->stored.size() > 1) return {};
  const std::string path = log_path(directory);
  if (fs.exists(path)) {
    TRIBUTARY_ASSIGN(const auto files, fs.list(path));
    if (!files.empty()) return {};
  }
  return fail(Errc::kUnsupported,
              fmt::format("the metadata log {} is missing, so this controller does not know how it has "
                          "voted. Restore the directory. If it is lost and most of the other controllers are "
                          "running, start this node with empty data directories; that also deletes its "
                          "partitions, so first make sure that each has another in-sync replica",
                          path));
}

}  // namespace

bool was_founded(storage::FileSystem& fs, const std::string& directory) {
  return fs.exists(promise_path(directory));
}

Result<std::optional<FoundingSet>> read_founding_set(storage::FileSystem& fs, const std::string& directory) {
  TRIBUTARY_ASSIGN(auto promise, read_promise(fs, directory));
  if (promise && promise->started) {
    TRIBUTARY_TRY(require_log(fs, directory, promise->self));
    return std::nullopt;
  }
  if (!promise || promise->set.founders.empty()) return std::nullopt;
  return std::move(promise->set);
}

Result<std::vector<Voter>> read_founders(storage::FileSystem& fs, const std::string& directory) {
  TRIBUTARY_ASSIGN(auto promise, read_promise(fs, directory));
  return promise ? std::move(promise->set.founders) : std::vector<Voter>{};
}

Status end_founding(storage::FileSystem& fs, const std::string& directory) {
  TRIBUTARY_ASSIGN(auto promise, read_promise(fs, directory));
  if (!promise || promise->started) return {};
  // After a power cut, the mark must not be there without the log.
  TRIBUTARY_TRY(fs.sync_directory(log_path(directory)));
  promise->started = true;
  return write_promise(fs, directory, *promise);
}

Result<Founding> Founding::open(FoundingOptions options) {
  Founding founding(std::move(options));
  if (founding.options_.size == 0) return founding;  // it promises nothing
  TRIBUTARY_ASSIGN(auto promise, read_promise(*founding.options_.fs, founding.options_.directory));
  Uuid& self = founding.options_.self.directory_id;
  if (promise && promise->started) {
    if (self == promise->self)
      TRIBUTARY_TRY(require_log(*founding.options_.fs, founding.options_.directory, self));
    promise.reset();  // the node was removed from this directory, except for the file
  }
  if (promise && (self.is_zero() || self == promise->self)) {
    self = promise->self;
    if (!promise->set.founders.empty()) founding.promised_ = promise->set;
    return founding;
  }
  if (promise && !promise->set.founders.empty()) {
    return fail(Errc::kUnsupported,
                fmt::format("{} was formatted after this node had agreed to form cluster {}; delete {}",
                            founding.options_.directory, promise->set.cluster_id,
                            promise_path(founding.options_.directory)));
  }
  if (self.is_zero()) self = Uuid::generate(*founding.options_.random);
  // Other nodes may promise themselves to a set with this directory id, so a restart must not change it.
  TRIBUTARY_TRY(write_promise(*founding.options_.fs, founding.options_.directory,
                              {founding.options_.self.directory_id, {}}));
  return founding;
}

Introduction Founding::introduce() const {
  Introduction own;
  own.node = options_.self;
  own.cluster_id = promised_ ? promised_->cluster_id : options_.cluster_id;
  if (promised_) own.promised = promised_->founders;
  return own;
}

void Founding::set_seeds(std::vector<Endpoint> seeds) {
  options_.seeds = std::move(seeds);
  std::erase_if(at_seeds_, [this](const auto& entry) {
    return std::ranges::find(options_.seeds, entry.first, address) == options_.seeds.end();
  });
}

Status Founding::miss(const Endpoint& seed) {
  silent_.insert(address(seed));
  return outcome_ ? Status{} : consider();
}

Status Founding::take(const Endpoint& seed, const Introduction& theirs) {
  at_seeds_[address(seed)] = theirs;
  return note(theirs);
}

// A broker of another cluster only has a wrong address.
Status Founding::take(const Introduction& theirs) {
  const bool is_foreign = theirs.is_member && options_.cluster_id && options_.cluster_id != theirs.cluster_id;
  return is_foreign ? Status{} : note(theirs);
}

Status Founding::note(const Introduction& theirs) {
  if (outcome_) return {};
  // Only a replaced disk adds a directory id to those of the founders, so kMostKnown is enough.
  if (known_.size() >= kMostKnown && !known_.contains(theirs.node.directory_id)) return {};
  known_[theirs.node.directory_id] = theirs;
  return consider();
}

// ---- decisions

Status Founding::consider() {
  if (!promised_) {
    if (knows_cluster()) return join();
    for (const auto& [directory, other] : known_) {
      if (has_directory(other.promised, options_.self.directory_id))
        return promise({other.cluster_id.value_or(""), other.promised});
    }
    // A disk was replaced after others had promised themselves to a set with the old one. Another set could
    // become a second quorum of the same cluster.
    const bool others_promised =
        std::ranges::any_of(at_seeds_, [](const auto& entry) { return !entry.second.promised.empty(); });
    if (others_promised) return {};
    // The node with the lowest directory id proposes, so that there is one proposal.
    const bool is_first = std::ranges::none_of(at_seeds_, [this](const auto& entry) {
      return entry.second.node.directory_id < options_.self.directory_id;
    });
    if (!is_first || !knows_all_founders()) return {};
    TRIBUTARY_ASSIGN(const FoundingSet set, propose());
    return promise(set);
  }
  if (const auto conflict = find_conflict()) return fail(Errc::kUnsupported, *conflict);
  // A member exists only if all founders had promised. Some of them may be gone by now.
  bool exists = false, is_void = false;
  for (const auto& [directory, member] : known_) {
    if (!member.is_member || member.cluster_id != promised_->cluster_id) continue;
    exists = exists || confirms_promise(member);
    is_void = is_void || voids_promise(member);
  }
  if (!exists && is_void) return withdraw();
  const auto promises = [this](const Voter& founder) { return has_promised(founder); };
  if (!exists && !std::ranges::all_of(promised_->founders, promises)) return {};
  const auto self = std::ranges::find(promised_->founders, options_.self.directory_id, &Voter::directory_id);
  outcome_ = Outcome{promised_->cluster_id, *self, promised_->founders};
  return {};
}

// The cluster id proves nothing, because other founders may have the same one in their configuration.
bool Founding::confirms_promise(const Introduction& member) const {
  if (!member.promised.empty()) return has_directory(member.promised, options_.self.directory_id);
  // Version 0.1 does not name the founders.
  return std::ranges::find(promised_->founders, key_of(member.node), key_of) != promised_->founders.end();
}

// A member that names only itself has just joined, and knows nothing yet.
bool Founding::voids_promise(const Introduction& member) const {
  return member.promised.size() > 1 || has_directory(promised_->founders, member.node.directory_id);
}

// The cluster exists without this node, so the node joins it like any other.
Status Founding::withdraw() {
  TRIBUTARY_TRY(write_promise(*options_.fs, options_.directory, {options_.self.directory_id, {}}));
  promised_.reset();
  return join();
}

bool Founding::knows_cluster() const {
  return std::ranges::any_of(known_, [](const auto& entry) { return entry.second.is_member; });
}

// A node without a promise may join any cluster, unless its cluster.id names another one. It first hears all
// seeds that answer, because they may belong to different clusters.
Status Founding::join() {
  std::optional<std::string> cluster_id;
  for (const auto& [directory, other] : known_) {
    if (!other.is_member) continue;
    const std::string theirs = other.cluster_id.value_or("");
    if (options_.cluster_id && *options_.cluster_id != theirs) {
      return fail(Errc::kUnsupported,
                  fmt::format("the controllers belong to cluster {}, but cluster.id is {}", theirs,
                              *options_.cluster_id));
    }
    if (cluster_id && *cluster_id != theirs) {
      return fail(Errc::kUnsupported,
                  fmt::format("the controllers belong to two clusters, {} and {}; correct "
                              "controller.quorum.bootstrap.servers",
                              *cluster_id, theirs));
    }
    cluster_id = theirs;
    // Only the active controller hands out ids.
    if (options_.self.id == kNoNode) options_.self.id = other.offered;
  }
  const bool heard_all = std::ranges::all_of(options_.seeds, [this](const Endpoint& seed) {
    return at_seeds_.contains(address(seed)) || silent_.contains(address(seed));
  });
  if (heard_all && options_.self.id != kNoNode) outcome_ = Outcome{*cluster_id, options_.self, {}};
  return {};
}

// Returns what keeps this node's promise from ever being fulfilled.
std::optional<std::string> Founding::find_conflict() const {
  for (const auto& [seed, other] : at_seeds_) {
    const bool foreign = other.is_member && other.cluster_id != promised_->cluster_id;
    if (foreign) {
      return fmt::format(
          "{} belongs to cluster {}, but this node has agreed to form cluster {}. To join the existing "
          "cluster, delete {}",
          seed, other.cluster_id.value_or(""), promised_->cluster_id, promise_path(options_.directory));
    }
  }
  return std::nullopt;
}

// Waits for all addresses, because those that do not answer may belong to an existing cluster.
bool Founding::knows_all_founders() const {
  const std::set<Uuid> nodes = nodes_at_seeds();
  const auto answered = [this](const Endpoint& seed) { return at_seeds_.contains(address(seed)); };
  return std::ranges::all_of(options_.seeds, answered) && nodes.size() == options_.size &&
         nodes.contains(options_.self.directory_id);
}

// Several addresses may lead to one node.
std::set<Uuid> Founding::nodes_at_seeds() const {
  std::set<Uuid> nodes;
  for (const auto& [seed, other] : at_seeds_) nodes.insert(other.node.directory_id);
  return nodes;
}

Result<FoundingSet> Founding::propose() const {
  FoundingSet set;
  std::set<NodeId> taken;
  for (const auto& [seed, other] : at_seeds_) {
    set.founders.push_back(other.node);
    if (other.node.id != kNoNode && !taken.insert(other.node.id).second)
      return fail(Errc::kInvalidArgument,
                  fmt::format("two nodes have node.id {}; give each node a unique ID", raw(other.node.id)));
    if (!other.cluster_id) continue;
    if (!set.cluster_id.empty() && set.cluster_id != *other.cluster_id)
      return fail(Errc::kInvalidArgument,
                  fmt::format("the nodes have different values of cluster.id: {} and {}", set.cluster_id,
                              *other.cluster_id));
    set.cluster_id = *other.cluster_id;
  }
  if (set.cluster_id.empty()) set.cluster_id = Uuid::generate(*options_.random).to_string();
  NodeId next{1};
  for (Voter& founder : set.founders) {
    if (founder.id != kNoNode) continue;
    while (!taken.insert(next).second) next = NodeId{raw(next) + 1};
    founder.id = next;
  }
  return set;
}

Status Founding::promise(const FoundingSet& set) {
  TRIBUTARY_TRY(write_promise(*options_.fs, options_.directory, {options_.self.directory_id, set}));
  promised_ = set;
  return consider();
}

bool Founding::has_promised(const Voter& founder) const {
  if (founder.directory_id == options_.self.directory_id) return true;
  const auto other = known_.find(founder.directory_id);
  return other != known_.end() && other->second.cluster_id == promised_->cluster_id &&
         other->second.promised == promised_->founders;
}

std::string Founding::describe() const {
  std::vector<std::string> missing;
  if (promised_) {
    for (const Voter& founder : promised_->founders) {
      if (!has_promised(founder))
        missing.push_back(fmt::format("{} (directory {})", address(founder.endpoints.front()),
                                      founder.directory_id.to_string()));
    }
    return fmt::format("waiting for {} to form cluster {}", fmt::join(missing, ", "), promised_->cluster_id);
  }
  if (knows_cluster()) return "found a cluster; waiting for its controllers to respond";
  if (options_.size == 0)
    return "waiting for a controller to send the cluster ID and the node ID; a broker that is its own only "
           "controller accepts no other nodes";
  size_t known = 0;
  for (const Endpoint& seed : options_.seeds) {
    const bool is_service = seed.port == 0;  // DNS has not resolved this service
    if (!is_service) ++known;
    if (!is_service && !at_seeds_.contains(address(seed))) missing.push_back(address(seed));
  }
  if (known < options_.size) missing.push_back(fmt::format("{} more in DNS", options_.size - known));
  if (!missing.empty()) return fmt::format("waiting for {} to form a cluster", fmt::join(missing, ", "));
  if (knows_all_founders()) return "waiting for the other nodes to form a cluster";
  const std::set<Uuid> nodes = nodes_at_seeds();
  return fmt::format(
      "the addresses of the controllers lead to {} nodes{}, but the cluster must be formed by {} nodes, "
      "including this one; stop the extra nodes until the cluster exists, or correct "
      "controller.quorum.bootstrap.servers",
      nodes.size(), nodes.contains(options_.self.directory_id) ? "" : " (not including this one)",
      options_.size);
}

}  // namespace tributary::quorum
