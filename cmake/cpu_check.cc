// Ends the program with a message if the CPU lacks instructions that it was compiled for. This file is
// compiled for any x86-64, and runs before the constructors of the program and of its libraries.
#ifdef __x86_64__
#include <cpuid.h>
#include <unistd.h>

namespace {

bool has_all(unsigned leaf, unsigned features) {
  unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
  return __get_cpuid(leaf, &eax, &ebx, &ecx, &edx) != 0 && (ecx & features) == features;
}

void check_cpu() {
  constexpr unsigned kFeatures = bit_SSE3 | bit_SSSE3 | bit_SSE4_1 | bit_SSE4_2 | bit_POPCNT | bit_CMPXCHG16B;
  if (has_all(1, kFeatures) && has_all(0x8000'0001, bit_LAHF_LM)) return;
  constexpr char kMessage[] =
      "Tributary needs a CPU of level x86-64-v2, with SSE4.2 and POPCNT, and this one is older. In a virtual "
      "machine, "
      "choose another CPU type, such as that of the host.\n";
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, kMessage, sizeof kMessage - 1);
  ::_exit(1);
}

[[gnu::used, gnu::section(".preinit_array")]] void (*const kFirstOfAll)() = check_cpu;

}  // namespace
#endif
