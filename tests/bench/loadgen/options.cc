#include "options.h"

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>

#include "tributary/base/properties.h"

namespace tributary::bench {
namespace {

struct Flag {
  const char* name;
  const char* help;
  void (*set)(Options&, const char*);
};

int whole(const char* text) { return std::atoi(text); }
uint64_t large(const char* text) { return std::strtoull(text, nullptr, 10); }
std::vector<int32_t> numbers(const char* text) {
  std::vector<int32_t> found;
  for (const char* at = text; at != nullptr; at = std::strchr(at, ',')) {
    if (*at == ',') ++at;
    found.push_back(whole(at));
  }
  return found;
}

std::vector<Address> addresses(const char* text) {
  std::vector<Address> found;
  std::istringstream list(text);
  for (std::string one; std::getline(list, one, ',');) found.push_back(Address::parse(one));
  return found;
}

client::Security security_in(const char* path) {
  std::ifstream file(path);
  if (!file) die(std::string("cannot read ") + path);
  config::SecuritySettings settings;
  for (auto& property : parse_properties(std::string(std::istreambuf_iterator<char>(file), {})))
    settings.set(property.key, std::move(property.value));
  auto security = client::make_security(settings);
  if (!security) die(security.error().message);
  return *std::move(security);
}

constexpr Flag kFlags[] = {
    {"broker", "HOST:PORT", [](Options& o, const char* v) { o.broker = Address::parse(v); }},
    {"client-config", "Kafka's client properties, after --broker",
     [](Options& o, const char* v) { o.broker.security = security_in(v); }},
    {"others", "HOST:PORT,HOST:PORT of the other brokers (region)",
     [](Options& o, const char* v) { o.others = addresses(v); }},
    {"topic", "name, or the prefix of several [bench]", [](Options& o, const char* v) { o.topic = v; }},
    {"topics", "how many [1]", [](Options& o, const char* v) { o.topics = whole(v); }},
    {"partitions", "of each topic [1]", [](Options& o, const char* v) { o.partitions = whole(v); }},
    {"partitions-per-request", "a produce writes to [1]",
     [](Options& o, const char* v) { o.partitions_per_request = whole(v); }},
    {"replicas", "of each partition, the leader first, as 1,2,3 [one, wherever]",
     [](Options& o, const char* v) { o.replicas = numbers(v); }},
    {"create", "1: create the topics first", [](Options& o, const char* v) { o.create = whole(v) != 0; }},
    {"connections", "that send [1]", [](Options& o, const char* v) { o.connections = whole(v); }},
    {"consumers", "that fetch all partitions (tail) [0]",
     [](Options& o, const char* v) { o.consumers = whole(v); }},
    {"from-end", "1: consumers read only what this run sends (tail)",
     [](Options& o, const char* v) { o.from_end = whole(v) != 0; }},
    {"sessions", "1: consumers use fetch sessions",
     [](Options& o, const char* v) { o.sessions = whole(v) != 0; }},
    {"groups", "that commit, beat or gather members [1]",
     [](Options& o, const char* v) { o.groups = whole(v); }},
    {"keys", "distinct ones, a multiple of --records; 0: records without keys [0]",
     [](Options& o, const char* v) { o.keys = whole(v); }},
    {"set", "NAME=VALUE, the topic's configuration (alter-topic)",
     [](Options& o, const char* v) { o.setting = v; }},
    {"depth", "requests in flight on a connection [1]",
     [](Options& o, const char* v) { o.pace.depth = whole(v); }},
    {"rate", "requests a second over all connections, whatever the broker does",
     [](Options& o, const char* v) { o.pace.rate = std::atof(v); }},
    {"requests", "to send over all connections",
     [](Options& o, const char* v) { o.pace.requests = large(v); }},
    {"seconds", "to send for; whichever ends first",
     [](Options& o, const char* v) { o.seconds = std::atof(v); }},
    {"acks", "0, 1 or -1 [1]", [](Options& o, const char* v) { o.acks = int16_t(whole(v)); }},
    {"idempotent", "1: sequences of a producer id for each connection",
     [](Options& o, const char* v) { o.idempotent = whole(v) != 0; }},
    {"records", "in a batch [1]", [](Options& o, const char* v) { o.records = whole(v); }},
    {"json", "1: values are JSON", [](Options& o, const char* v) { o.json = whole(v) != 0; }},
    {"with-schema", "1: values name the schema 1",
     [](Options& o, const char* v) { o.with_schema = whole(v) != 0; }},
    {"batch-bytes", "[1024]", [](Options& o, const char* v) { o.batch_bytes = large(v); }},
    {"bytes", "a consumer reads, from the start again at the end",
     [](Options& o, const char* v) { o.bytes = large(v); }},
    {"max-wait-ms", "of a fetch [500]", [](Options& o, const char* v) { o.fetch.max_wait_ms = whole(v); }},
    {"min-bytes", "of a fetch [1]", [](Options& o, const char* v) { o.fetch.min_bytes = whole(v); }},
    {"partition-max-bytes", "of a fetch [1048576]",
     [](Options& o, const char* v) { o.fetch.partition_max_bytes = whole(v); }},
    {"spin", "1: do not sleep between requests", [](Options& o, const char* v) { o.spin = whole(v) != 0; }},
    {"since", "monotonic ns from which first-produce counts",
     [](Options& o, const char* v) { o.since = large(v); }},
};

void set(Options& options, std::string_view name, const char* value) {
  for (const Flag& flag : kFlags)
    if (name == flag.name) return flag.set(options, value);
  die("unknown option --" + std::string(name));
}

}  // namespace

std::string Options::usage() {
  std::string text =
      "tributary_loadgen "
      "create|alter-topic|produce|tail|consume|api-versions|metadata|hold|reconnect|first-produce|ledger|"
      "region|coordinator|commit|offset-fetch|fill-offsets|heartbeat|rebalance|first-offset-fetch --key "
      "value...\n";
  for (const Flag& flag : kFlags) text += "  --" + std::string(flag.name) + ": " + flag.help + "\n";
  return text;
}

Options Options::parse(int argc, char** argv) {
  Options options;
  if (argc < 2 || argc % 2 != 0) {
    std::fputs(usage().c_str(), stderr);
    std::exit(2);
  }
  options.mode = argv[1];
  for (int i = 2; i < argc; i += 2) {
    std::string_view name = argv[i];
    if (!name.starts_with("--")) die("an option begins with --");
    set(options, name.substr(2), argv[i + 1]);
  }
  if (options.pace.depth < 1 || options.connections < 1 || options.records < 1 ||
      options.partitions_per_request < 1)
    die("depth, connections, records and partitions-per-request are at least 1");
  if (options.acks == 0) options.pace.one_way = true;
  return options;
}

}  // namespace tributary::bench
