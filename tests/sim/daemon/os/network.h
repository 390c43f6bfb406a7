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

}  // namespace tributary::sim::os
