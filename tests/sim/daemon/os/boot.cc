#define OPENSSL_SUPPRESS_DEPRECATED
#include "boot.h"

#include <execinfo.h>
#include <fmt/format.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <openssl/rand.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "descriptors.h"
#include "network.h"
#include "tributary/base/assert.h"

namespace tributary::sim::os {
namespace {

#define SYSTEM_CALL(name) std::pair<uint32_t, std::string_view>(SYS_##name, #name)
constexpr std::array kForbidden = {
    SYSTEM_CALL(socket),          SYSTEM_CALL(socketpair),      SYSTEM_CALL(poll),
    SYSTEM_CALL(ppoll),           SYSTEM_CALL(select),          SYSTEM_CALL(pselect6),
    SYSTEM_CALL(epoll_create),    SYSTEM_CALL(epoll_create1),   SYSTEM_CALL(epoll_pwait),
    SYSTEM_CALL(epoll_pwait2),    SYSTEM_CALL(eventfd2),        SYSTEM_CALL(timerfd_create),
    SYSTEM_CALL(nanosleep),       SYSTEM_CALL(clock_nanosleep), SYSTEM_CALL(pause),
    SYSTEM_CALL(rt_sigtimedwait), SYSTEM_CALL(sendto),          SYSTEM_CALL(recvfrom),
    SYSTEM_CALL(sendmmsg),        SYSTEM_CALL(io_uring_setup)};
#undef SYSTEM_CALL

// Nothing here is safe in a handler of signals, but the program is lost anyway.
void on_crash(int number, siginfo_t* info, void*) {
  const Process& process = current_process();
  std::string cause = strsignal(number);
  for (const auto& [call, name] : kForbidden) {
    if (number == SIGSYS && static_cast<int>(call) == info->si_syscall)
      cause = fmt::format("{} is not modelled", name);
  }
  const std::string text = fmt::format("{}: {}: {}\n", process.name, cause, process.errors);
  if (write(STDERR_FILENO, text.data(), text.size()) > 0) {
    std::array<void*, 40> frames{};
    backtrace_symbols_fd(frames.data(), backtrace(frames.data(), frames.size()), STDERR_FILENO);
  }
  _exit(128 + number);
}

// Notices a thread that waits in the real kernel, or that computes without end.
void watch_progress() {
  constexpr time_t kSeconds = 60;
  struct sigaction action{};
  action.sa_flags = SA_RESTART;
  action.sa_handler = [](int) {
    static uint64_t before = 0;
    if (std::exchange(before, turns()) != turns()) return;
    current_process().errors = "this thread lets no other run";
    abort();
  };
  sigaction(SIGALRM, &action, nullptr);
  const itimerval period{{kSeconds, 0}, {kSeconds, 0}};
  setitimer(ITIMER_REAL, &period, nullptr);
}

void catch_crashes() {
  struct sigaction action{};
  action.sa_sigaction = on_crash;
  action.sa_flags = SA_SIGINFO;
  for (const int number : {SIGABRT, SIGSYS, SIGILL, SIGFPE, SIGBUS, SIGSEGV}) {
    struct sigaction before{};
    sigaction(number, nullptr, &before);
    if (before.sa_handler == SIG_DFL) sigaction(number, &action, nullptr);  // a sanitizer tells more
  }
}

// This also notices a new version of a library that takes another way to the kernel.
void forbid_real_waits() {
  std::vector<sock_filter> filter = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const auto& [call, name] : kForbidden) {
    filter.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, call});
    filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_TRAP});
  }
  filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW});
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  const bool is_set = prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
                      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
  TRIBUTARY_ASSERT(is_set, "the kernel refuses a seccomp filter");
}

template <std::string Process::* kText>
FILE* stream_into() {
  const auto append = [](void*, const char* bytes, size_t size) {
    (current_process().*kText).append(bytes, size);
    return static_cast<ssize_t>(size);
  };
  FILE* stream = fopencookie(nullptr, "w", {nullptr, append, nullptr, nullptr});
  setvbuf(stream, nullptr, _IONBF, 0);
  return stream;
}

// OpenSSL's own generator mixes addresses in.
void seed_openssl() {
  const auto fill = [](unsigned char* bytes, int size) {
    std::generate_n(bytes, size, [] { return static_cast<unsigned char>(chance().next()); });
    return 1;
  };
  static const RAND_METHOD method{nullptr, fill, nullptr, nullptr, fill, [] { return 1; }};
  RAND_set_rand_method(&method);
}

}  // namespace

void boot(Machine& machine, uint64_t seed) {
  const rlimit files{kFirstDescriptor, kFirstDescriptor};
  const int refused = setrlimit(RLIMIT_NOFILE, &files);
  TRIBUTARY_ASSERT(refused == 0, "the hard limit on open files is below 4096");
  clearenv();
  setenv("TZ", "UTC0", 1);
  setenv("HOME", ".", 1);
  setenv("OPENSSL_CONF", "/dev/null", 1);
  setenv("SASL_PATH", ".", 1);  // librdkafka would load the plugins that this host has
  begin(machine, seed);
  connect_machine(machine);
  stdout = stream_into<&Process::output>();
  stderr = stream_into<&Process::errors>();
  seed_openssl();
  catch_crashes();
  watch_progress();
  forbid_real_waits();
}

}  // namespace tributary::sim::os
