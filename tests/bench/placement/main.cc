// Prints a line of JSON for each cluster: the median time of five plans, from the list of partitions to their
// new replicas.
#include <fmt/format.h>

#include <chrono>

#include "unit/placement/clusters.h"

namespace tributary::placement::test {
namespace {

void measure(size_t brokers_before, size_t replicas) {
  constexpr std::string_view kRacks = "abcabcabcabcabcabcabcabc";
  Random random(1);
  Cluster cluster(kRacks.substr(0, brokers_before));
  while (cluster.partitions.size() * 3 < replicas)
    cluster.create(1 + random.below(48), 3, kMiB << random.below(10), 4, random);
  cluster.grow(kRacks.substr(brokers_before));
  std::vector<double> times;
  int64_t moved = 0;
  while (times.size() < 5) {
    const auto began = std::chrono::steady_clock::now();
    const Cluster next = cluster.balanced();
    times.push_back(
        std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - began).count());
    moved = 0;
    for (const auto& [id, load] : cluster.copies_for(next)) moved += load.replicas;
  }
  std::ranges::sort(times);
  fmt::print("{{\"brokers_before\": {}, \"replicas\": {}, \"moved\": {}, \"ms\": {:.1f}}}\n", brokers_before,
             replicas, moved, times[2]);
}

}  // namespace
}  // namespace tributary::placement::test

int main() {
  for (const size_t brokers_before : {12, 21})
    for (const size_t replicas : {30'000, 300'000})
      tributary::placement::test::measure(brokers_before, replicas);
}
