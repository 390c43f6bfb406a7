// The nodes of a cluster, and the ways in which an operator talks to it.
#pragma once
#include <nlohmann/json.hpp>

#include "tributary/client/cluster.h"
#include "world/node.h"

namespace tributary::sim::daemon {

using Json = nlohmann::json;
using Nodes = std::vector<Node*>;

// Splits at blanks, except within 'quotes'.
Words words_of(std::string_view line);

struct Outcome {
  int code = 0;
  std::string output, errors;

  explicit operator bool() const { return code == 0; }
  Complaint complaint() const {
    return code == 0 ? "" : fmt::format("exit code {}: {}{}", code, errors, output);
  }
  Json json() const;
};

// Runs `tributary` on the operator's machine. With a `lifetime`, it is killed after that.
Outcome run_tool(const Words& words, const std::string& input = {}, Nanos lifetime = os::kNever);

class Cluster {
 public:
  Cluster(std::string own_name, int site) : name(std::move(own_name)), site_(site) {}

  Node& add_node(const std::string& roles, size_t disks, bool has_id);
  Node& spare();  // a machine that is none of the nodes
  // TLS, logins and rules on all listeners. The certificates are in the folder tls.
  void close();

  Nodes brokers() const;
  Nodes controllers() const;
  Node* node_with_id(int32_t id) const;
  std::string bootstrap() const;

  template <typename... Values>
  Outcome tool(fmt::format_string<Values...> line, Values&&... values) const {
    return run_tool(command(fmt::format(line, std::forward<Values>(values)...)));
  }
  Words command(std::string_view line) const;
  Outcome http(const Node& node, const std::string& path) const;  // the code is 0 for status 200
  client::Cluster connect(Nanos timeout) const;
  Result<client::Metadata> metadata() const { return connect(2 * kSecond).metadata(std::nullopt); }
  Settings client_settings() const;  // for librdkafka

  const std::string name;
  Settings settings;
  Nodes nodes;
  // The one machine that may have lost data since the cluster was last healthy.
  Node* damaged = nullptr;

 private:
  Node& make_node(std::string node_name, size_t disks) {
    return all_.emplace_back(std::move(node_name), site_, disks, settings);
  }

  const int site_;
  std::deque<Node> all_;
  client::Security security_;
};

}  // namespace tributary::sim::daemon
