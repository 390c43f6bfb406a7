// The description of a platform: its clusters, what each of them holds, and what flows between them.
// docs/deploy/platform.md explains the file.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "tributary/config/load.h"
#include "tributary/config/yaml_tree.h"
#include "tributary/schema/schema.h"

namespace tributary::platform {

inline constexpr int kClientsPort = 9092;
inline constexpr int kInternalPort = 9192;
inline constexpr int kControllerPort = 9093;
inline constexpr int kAdminPort = 9644;
inline constexpr int kSchemasPort = 8081;
// Only reserved: the files of the clusters have no listeners on these.
inline constexpr int kTlsPort = 9094;
inline constexpr int kOutsidePort = 9095;

inline constexpr std::string_view kKeystoreVariable = "TLS_KEYSTORE";
inline constexpr std::string_view kTruststoreVariable = "TLS_TRUSTSTORE";
// Returns BIDDER_PASSWORD for bidder.
std::string password_variable(std::string_view user);

struct Size {
  int64_t brokers = 3;
  int64_t cpus = 4;
  int64_t memory_mib = 8192;
  int64_t disk_mib = 512'000;
};

struct Secret {
  enum class Kind {
    kPassword,    // the variable has the password
    kKeystore,    // the variable has the path of a PEM file with key and certificate
    kTruststore,  // the variable has the path of a PEM file with the authority's certificate
  };

  Kind kind = Kind::kPassword;
  std::string variable;  // in the brokers' environment: NODE_PASSWORD
  // In the secret store: stream/eu-west/node-password. At least two parts, of a-z, 0-9 and dashes.
  std::string path;
  std::string copy_of = {};  // the path of another cluster's secret that has the same value
  bool is_foreign = false;   // another system issues it, such as the key of an object store
};

// A setting, topic, user or link, with its value as a cluster's file has them.
struct Declaration {
  std::string name;
  config::YamlNode fields;
};

// What must be a version of a subject.
struct DescribedSchema {
  std::string subject;
  schema::Type type = schema::Type::kAvro;
  std::string text = {};
  std::map<std::string, std::string> references = {};  // by name, the subjects of earlier ones
  std::string compatibility = {};                      // empty: the description does not say
};

struct Cluster {
  // A DNS label. Its files, secrets, links and mirrors are named after it, so it never changes.
  std::string name;
  std::string title;  // what people call it; differs from `name` after a rename
  config::Position position;
  std::string id;
  std::string region;  // the orchestrator's name for it, aws/eu-west-1; may be empty
  std::vector<std::string> zones;
  Size size;
  std::vector<std::string> hosts;      // one for each broker; host i stands in zone i % zones.size()
  std::vector<std::string> bootstrap;  // HOST:PORT at which other clusters and the operator reach it
  std::vector<std::string> names;      // all names and addresses of its brokers; may begin with *.
  std::vector<Secret> secrets;         // all that its brokers need; empty if the platform is open
  std::string node_user = "node";      // or node2: the brokers take turns to change their password
  int64_t replicas = 3;
  std::vector<Declaration> settings;
  std::vector<Declaration> topics;
  std::vector<Declaration> users;
  std::vector<config::YamlNode> acls;
  std::vector<config::YamlNode> quotas;
  std::optional<int64_t> schema_ids;  // its range; null if it has no schema registry
  std::vector<DescribedSchema> schemas;
  std::vector<Declaration> links;       // named like the clusters that they copy from
  std::set<std::string> copies_from;    // those of them that have flows; the others only wait for a failback
  std::set<std::string> mirrors;        // those of them of which it has mirrors
  std::set<std::string> stands_in_for;  // those of them whose users may log in here
  // For each link, the declared topics of its source that its flows select. True if one takes all partitions.
  std::map<std::string, std::map<std::string, bool>> copied_topics;

  bool is_closed() const { return !secrets.empty(); }
  const Secret& secret(std::string_view variable) const;  // it must be there
};

struct Description {
  std::string name;       // a DNS label: stream
  std::string image;      // without a tag: registry.example/tributary
  std::string version;    // the tag of the image, and the version of the Debian package
  std::string artifacts;  // the URL at which the rendered folder is served; no slash at its end
  std::vector<Cluster> clusters;
  std::string secrets_folder;  // of each cluster: stream/{cluster}; empty if the platform is open
  std::vector<config::ConfigError> warnings;  // of what is allowed, but probably a mistake

  const Cluster* find(std::string_view cluster) const;  // by name or title
};

// Returns all errors that it finds, each with its line in `file`.
tl::expected<Description, std::vector<config::ConfigError>> parse_description(std::string_view file,
                                                                              std::string_view text);

}  // namespace tributary::platform
