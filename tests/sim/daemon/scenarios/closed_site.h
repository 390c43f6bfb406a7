// A closed cluster whose nodes have a listener of their own for each other, and each its own stores. The
// operator comes by another listener, which nothing here changes.
#pragma once
#include "io/transport/openssl.h"
#include "scenarios/site.h"

namespace tributary::sim::daemon {

enum class NodeLogin : uint8_t { kScram, kPlain, kCertificate };

struct CertificateWish {
  size_t authority = 0;  // 0 or 1
  std::string name = "node";
  bool names_its_host = true;
  Nanos lifetime = 1000 * kHour;
};

class ClosedSite {
 public:
  // Nodes above 3 are only brokers. All log in as User:node, and trust authority 0. The users are node and
  // other, with passwords like node-secret. The topic orders has replicas on all.
  ClosedSite(Site& site, NodeLogin login, int nodes = 3);

  // ---- the files of a node. Settings reach its file with save() or reload().
  void certify(int node, const CertificateWish& wish) const;
  void trust(int node, const std::vector<size_t>& authorities, Nanos lifetime = 1000 * kHour) const;
  void move_stores(int node) const;  // to new paths
  void log_in_as(int node, const std::string& user, const std::string& password,
                 const std::string& admitted = "node-secret") const;
  void set(int node, const std::string& name, const std::string& value) const {
    site[node].settings[name] = value;
  }
  void set_for_nodes(int node, const std::string& key, const std::string& value) const;  // on both listeners
  void save(int node) const { site[node].write_settings(); }
  void restore_files(int node) const;
  std::string key_store(int node) const;
  std::string trust_store(int node) const;

  // ---- the operator
  Outcome tool(const std::string& line) const { return site.cluster.tool("{}", line); }
  Outcome set_password(const std::string& user, const std::string& password) const;
  Outcome health() const { return tool("cluster health --timeout 5s"); }
  Outcome can_stop(int node) const { return tool(fmt::format("broker can-stop {} --timeout 5s", node)); }
  bool takes_writes(Nanos patience) const;                    // in each partition
  bool has_problem(int node, const std::string& kind) const;  // by its metrics

  Site& site;
  const NodeLogin login;
  Ids nodes;

 private:
  struct Authority {
    transport::Key key;
    transport::Certificate certificate;
  };
  std::vector<Authority> authorities_;
};

void replace_file(const std::string& path, const std::string& text);

}  // namespace tributary::sim::daemon
