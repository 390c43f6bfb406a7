// What the C library tells a process about itself and its machine, its signals, and its random numbers.
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <random>

#include "real.h"
#include "scheduler.h"

namespace os = tributary::sim::os;

namespace {

constexpr size_t kCpus = 3;
constexpr uint64_t kMemoryBytes = uint64_t{8} << 30;

// The same name in each run.
constexpr const char* kOwnDirectory = "/proc/self/cwd";

// The other files there describe the real machine.
bool is_hidden(std::string_view path) {
  if (os::current_thread() == nullptr || path.starts_with(kOwnDirectory)) return false;
  errno = ENOENT;
  return path.starts_with("/proc/") || path.starts_with("/sys/");
}

FILE* open_stream(const char* path, const char* mode) {
  static const auto open = os::real<decltype(fopen)>("fopen");
  return is_hidden(path) ? nullptr : open(path, mode);
}

}  // namespace

// The members are in libstdc++, and would ask the CPU.
void std::random_device::_M_init(const std::string&) {}
void std::random_device::_M_fini() {}
std::random_device::result_type std::random_device::_M_getval() {
  return os::current_thread() == nullptr ? 0 : static_cast<result_type>(os::chance().next());
}

extern "C" {

UNINSTRUMENTED pid_t getpid() {
  return os::current_thread() != nullptr ? os::current_process().id
                                         : static_cast<pid_t>(os::real_syscall(SYS_getpid));
}
pid_t gettid() { return static_cast<pid_t>(syscall(SYS_gettid)); }
int gethostname(char* name, size_t size) {
  std::snprintf(name, size, "%s", os::current_process().machine.name.c_str());
  return 0;
}
int sched_getcpu() { return 0; }
int sched_getaffinity(pid_t, size_t size, cpu_set_t* cpus) {
  CPU_ZERO_S(size, cpus);
  for (size_t cpu = 0; cpu < kCpus; ++cpu) CPU_SET_S(cpu, size, cpus);
  return 0;
}
int get_nprocs() { return kCpus; }
int sysinfo(struct sysinfo* machine) {
  *machine = {};
  machine->totalram = kMemoryBytes;
  machine->mem_unit = 1;
  return 0;
}
int getrusage(int, rusage* usage) {
  if (os::current_thread() == nullptr) return -1;
  *usage = {};
  return 0;
}
int getpriority(int, id_t) { return 0; }
int setpriority(int, id_t, int) { return 0; }
int malloc_trim(size_t) { return 0; }

char* getcwd(char* name, size_t size) {
  if (name == nullptr) return strdup(kOwnDirectory);
  std::snprintf(name, size, "%s", kOwnDirectory);
  return name;
}
FILE* fopen(const char* path, const char* mode) { return open_stream(path, mode); }
FILE* fopen64(const char* path, const char* mode) { return open_stream(path, mode); }
int stat(const char* path, struct stat* status) {
  return is_hidden(path) ? -1 : fstatat(AT_FDCWD, path, status, 0);
}
// For the real files, which are caches.
int fsync(int) { return 0; }
int fdatasync(int) { return 0; }

// Only sigwait() receives signals.
int pthread_sigmask(int, const sigset_t*, sigset_t* before) {
  return before == nullptr ? 0 : sigemptyset(before);
}
int sigwait(const sigset_t*, int* number) {
  std::deque<int>& signals = os::current_process().signals;
  while (signals.empty()) os::wait(&signals);
  *number = signals.front();
  signals.pop_front();
  return 0;
}
int kill(pid_t process, int number) {
  if (os::current_thread() == nullptr) return static_cast<int>(os::real_syscall(SYS_kill, process, number));
  os::send_signal(os::current_process(), number);
  return 0;
}
int pthread_kill(pthread_t handle, int number) {
  if (os::Thread& thread = os::thread_with_id(handle); !thread.has_ended)
    os::send_signal(thread.process, number);
  return 0;
}

}  // extern "C"
