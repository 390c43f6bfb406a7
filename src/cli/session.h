// A Session holds the global options, the output and the cluster of one run. It connects when a verb first
// needs the cluster. Only one thread may use it.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "cluster.h"
#include "login.h"
#include "output.h"
#include "tributary/base/ids.h"

namespace tributary::cli {

struct GlobalOptions {
  std::string brokers;  // empty: those of the login
  LoginOptions login;
  std::string output = "table";
  std::string timeout = "30s";
  bool verbose = false;
};

class Session {
 public:
  GlobalOptions options;
  Login login;  // is set before open()
  Output out;

  // Checks the global options and prepares the cluster. It sends nothing yet.
  Status open();
  Cluster& cluster() { return *cluster_; }
  TimestampMs now() const;

  // The command line chose this verb.
  std::function<Status(Session&)> verb;
  bool needs_cluster = true;  // if not, nobody looks for a login

 private:
  std::unique_ptr<Cluster> cluster_;
};

}  // namespace tributary::cli
