// The way past the simulator's own definitions of the C library's functions.
#pragma once
#include <dlfcn.h>

#include <string>

// For what the sanitizers call before they are ready themselves.
#define UNINSTRUMENTED __attribute__((no_sanitize("address", "undefined")))

namespace tributary::sim::os {

// AddressSanitizer's version if there is one, or else the C library's.
template <typename Function>
Function* real(const std::string& name) {
  void* checked = dlsym(RTLD_DEFAULT, ("__interceptor_" + name).c_str());
  return reinterpret_cast<Function*>(checked != nullptr ? checked : dlsym(RTLD_NEXT, name.c_str()));
}

// Returns the negated errno after a failure.
UNINSTRUMENTED inline long real_syscall(long number, long a = 0, long b = 0, long c = 0) {
  long result = number;
  asm volatile("xor %%r10d, %%r10d; syscall"
               : "+a"(result)
               : "D"(a), "S"(b), "d"(c)
               : "rcx", "r10", "r11", "memory");
  return result;
}

}  // namespace tributary::sim::os
