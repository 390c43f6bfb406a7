// Compares what each broker tells of itself with the description.
#pragma once
#include "tributary/ops/described.h"

namespace tributary::ops {

inline constexpr std::string_view kRunApply = "run 'tributary platform apply'";
inline constexpr std::string_view kDeployFiles = "deploy the rendered files";

struct BrokerFacts {
  int32_t id = -1;
  std::string version;  // empty: it does not tell
  ConfigEntries settings;
};
// Asks the brokers that run.
Result<std::vector<BrokerFacts>> read_broker_facts(Session& session, const platform::Expected& expected);

// Merges the deviations of single brokers. If only some have one, it names them.
class BrokerDeviations {
 public:
  explicit BrokerDeviations(size_t brokers) : brokers_(brokers) {}

  void add(int32_t broker, Deviation deviation);
  std::vector<Deviation> merged() const;

 private:
  size_t brokers_;
  std::vector<std::pair<Deviation, std::vector<int32_t>>> found_;
};

// Versions and settings. The function is pure.
std::vector<Deviation> compare_brokers(const std::vector<BrokerFacts>& brokers,
                                       const platform::Expected& expected);

}  // namespace tributary::ops
