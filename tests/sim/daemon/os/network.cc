#include "network.h"

#include <algorithm>
#include <map>
#include <set>

namespace tributary::sim::os {
namespace {

constexpr uint32_t kFirstAddress = 0x0a000001;

std::vector<Machine*> machines;
std::set<std::pair<uint32_t, uint32_t>> cuts;
std::map<std::pair<uint32_t, uint32_t>, Line> lines;

}  // namespace

void connect_machine(Machine& machine) {
  machine.address = kFirstAddress + static_cast<uint32_t>(machines.size());
  machines.push_back(&machine);
}

Machine* machine_at(uint32_t address) {
  return address - kFirstAddress < machines.size() ? machines[address - kFirstAddress] : nullptr;
}

Machine* machine_named(std::string_view name) {
  const auto found = std::ranges::find_if(machines, [&](const Machine* one) { return one->name == name; });
  return found == machines.end() ? nullptr : *found;
}

bool reaches(const Machine& from, const Machine& to) {
  return from.has_power && to.has_power && !cuts.contains({from.address, to.address});
}

Nanos delay_between(const Machine& from, const Machine& to) {
  if (&from == &to) return between(5 * kMicrosecond, 30 * kMicrosecond);
  const Nanos distance = from.site == to.site ? 0 : 20 * kMillisecond;
  return distance + between(100 * kMicrosecond, 600 * kMicrosecond + from.network_delay + to.network_delay);
}

void cut(const Machine& from, const Machine& to) { cuts.emplace(from.address, to.address); }

void heal(const Machine& from, const Machine& to) { cuts.erase({from.address, to.address}); }

void heal_network() {
  cuts.clear();
  lines.clear();
}

Nanos Line::carry(size_t bytes) {
  busy_until_ = std::max(busy_until_, now()) + static_cast<Nanos>(bytes * kSecond / bytes_per_second_);
  return busy_until_;
}

void narrow(const Machine& from, const Machine& to, uint64_t bytes_per_second) {
  lines.insert_or_assign({from.address, to.address}, Line(bytes_per_second));
}

Line* line_between(const Machine& from, const Machine& to) {
  const auto found = lines.find({from.address, to.address});
  return found == lines.end() ? nullptr : &found->second;
}

}  // namespace tributary::sim::os
