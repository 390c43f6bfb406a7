#include "stack.h"

#include <asm/hwcap2.h>
#include <asm/prctl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/auxv.h>
#include <sys/syscall.h>

#include <cstdint>

#include "real.h"
#include "tributary/base/assert.h"

extern "C" void sim_switch_stacks(void** from, void* to);
asm(R"(
  .pushsection .text
  .type sim_switch_stacks, @function
sim_switch_stacks:
  push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15
  mov %rsp, (%rdi)
  mov %rsi, %rsp
  pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp
  ret
  .popsection
)");

namespace tributary::sim::os {
namespace {

constexpr size_t kStackBytes = 2 << 20;
constexpr size_t kSavedRegisters = 6;
const bool kMayWriteFsBase = (getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE) != 0;

struct Donation {
  int is_running = 1;  // the kernel clears it
  uintptr_t frame = 0;
  void* thread_pointer = nullptr;
};

// The C library and the sanitizers have set up a thread. It ends behind their backs, and leaves its stack and
// its variables to the simulator.
void* donate(void* argument) {
  auto& donation = *static_cast<Donation*>(argument);
  donation.frame = reinterpret_cast<uintptr_t>(__builtin_frame_address(0));
  donation.thread_pointer = __builtin_thread_pointer();
  real_syscall(SYS_set_tid_address, reinterpret_cast<long>(&donation.is_running));
  real_syscall(SYS_exit);
  return nullptr;
}

}  // namespace

Stack::Stack() : thread_pointer_(__builtin_thread_pointer()) {}

Stack::Stack(void (*entry)()) {
  static const auto create = real<decltype(pthread_create)>("pthread_create");
  Donation donation;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kStackBytes);
  pthread_t donor{};
  const int failed = create(&donor, &attributes, donate, &donation);
  TRIBUTARY_ASSERT(failed == 0, "the kernel refuses another thread");
  pthread_attr_destroy(&attributes);
  while (__atomic_load_n(&donation.is_running, __ATOMIC_ACQUIRE) != 0)
    real_syscall(SYS_futex, reinterpret_cast<long>(&donation.is_running), FUTEX_WAIT, 1);

  auto* top = reinterpret_cast<uintptr_t*>((donation.frame - 1024) & ~uintptr_t{15});
  *--top = 0;  // where `entry` would return to
  *--top = reinterpret_cast<uintptr_t>(entry);
  for (size_t i = 0; i < kSavedRegisters; ++i) *--top = 0;
  top_ = top;
  thread_pointer_ = donation.thread_pointer;
}

[[gnu::noinline]] UNINSTRUMENTED void Stack::switch_to(const Stack& next) {
  if (kMayWriteFsBase) {
    asm volatile("wrfsbase %0" : : "r"(next.thread_pointer_) : "memory");
  } else {
    real_syscall(SYS_arch_prctl, ARCH_SET_FS, reinterpret_cast<long>(next.thread_pointer_));
  }
  sim_switch_stacks(&top_, next.top_);
}

}  // namespace tributary::sim::os
