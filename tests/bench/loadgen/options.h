// The command line: `tributary_loadgen MODE --key value ...`.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "loop.h"
#include "requests.h"
#include "sender.h"

namespace tributary::bench {

struct Options {
  std::string mode;
  Address broker;
  std::vector<Address> others;  // brokers of a region
  std::string topic = "bench";
  int32_t topics = 1;
  int32_t partitions = 1;
  int32_t partitions_per_request = 1;
  std::vector<int32_t> replicas;  // of each partition
  int connections = 1;
  int consumers = 0;
  int groups = 1;
  int32_t keys = 0;
  std::string setting;  // NAME=VALUE, of a topic
  int records = 1;      // a batch
  size_t batch_bytes = 1024;
  int16_t acks = 1;
  bool idempotent = false;
  bool create = false;
  bool from_end = false;
  bool sessions = false;
  bool json = false;
  bool with_schema = false;
  bool spin = false;
  FetchLimits fetch;
  uint64_t bytes = 0;  // to consume, each consumer
  double seconds = 0;  // 0: until `requests`
  uint64_t since = 0;  // monotonic ns from which first-produce counts
  Pace pace;

  static Options parse(int argc, char** argv);
  static std::string usage();
};

}  // namespace tributary::bench
