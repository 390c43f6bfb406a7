// What a broker's image says about declarations.
#pragma once
#include "tributary/declared/plan.h"

namespace tributary::declared {

const control::ConfigMap& broker_defaults(const control::Image& image);

// Leaves the passwords unknown.
Facts facts_of(const config::Declarations& declarations, const control::Image& image,
               const config::Values& values, NodeId self);

// Compares declared passwords with the stored keys. Each takes milliseconds, so the results are kept.
class PasswordChecks {
 public:
  // Ends early if `goes_on` returns false.
  void fill(Facts& facts, const config::Declarations& declarations, const control::Image& image,
            const std::function<bool()>& goes_on);

 private:
  std::map<std::pair<std::string, std::string>, bool> matches_;  // by password and key, of the last call
};

// Brokers that start together register one after another. Returns for how long the running ones must have
// been the same before a topic with so many replicas is placed on them.
int64_t settling_ms(const control::Image& image, int32_t replicas);

}  // namespace tributary::declared
