// Which machines there are, which of them reach each other, and how soon.
#pragma once
#include "scheduler.h"

namespace tributary::sim::os {

inline constexpr uint32_t kLoopback = 0x7f000001;

// Gives it an address, and makes its name known.
void connect_machine(Machine& machine);
Machine* machine_at(uint32_t address);
Machine* machine_named(std::string_view name);

bool reaches(const Machine& from, const Machine& to);
Nanos delay_between(const Machine& from, const Machine& to);

// Packets in this direction are lost.
void cut(const Machine& from, const Machine& to);
void heal(const Machine& from, const Machine& to);
void heal_network();

// A narrow line carries so many bytes a second, for all its connections together.
class Line {
 public:
  explicit Line(uint64_t bytes_per_second) : bytes_per_second_(bytes_per_second) {}
  static constexpr size_t kPacketBytes = 8 << 10;
  Nanos carry(size_t bytes);  // returns when they have passed

 private:
  uint64_t bytes_per_second_;
  Nanos busy_until_ = 0;
};
void narrow(const Machine& from, const Machine& to,
            uint64_t bytes_per_second);                      // until the network is healed
Line* line_between(const Machine& from, const Machine& to);  // null: it has no limit

}  // namespace tributary::sim::os
