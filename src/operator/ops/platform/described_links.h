// Compares the definition that each broker has of a link with the description. The functions are pure.
#pragma once
#include "platform/described_brokers.h"

namespace tributary::ops {

struct LinkComparison {
  link::LinkDefinition wanted;  // as described, with the values of the brokers' variables
  std::vector<Deviation> deviations = {};
  // What `platform apply` stores; null lets the files count again. Missing if it cannot mend the link.
  std::optional<Json> to_store = {};
};
LinkComparison compare_link(const std::vector<BrokerFacts>& brokers, const platform::ExpectedLink& described,
                            bool needs_login);

}  // namespace tributary::ops
