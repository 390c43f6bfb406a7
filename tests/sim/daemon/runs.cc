#include "runs.h"

#include <fcntl.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "os/heap.h"
#include "tributary/base/assert.h"

extern "C" const char* __asan_default_options() {
  return "detect_leaks=0:quarantine_size_mb=32:malloc_context_size=4";
}

namespace tributary::sim::daemon {
namespace {

constexpr const char* kErrors = "errors.txt";

volatile std::sig_atomic_t interruption = 0;

// Without SA_RESTART, so that the wait for a child ends.
void note_interruptions() {
  struct sigaction action{};
  action.sa_handler = [](int number) { interruption = number; };
  for (const int number : {SIGINT, SIGTERM}) sigaction(number, &action, nullptr);
}

std::string make_directory() {
  const std::filesystem::path parent =
      access("/dev/shm", W_OK) == 0 ? "/dev/shm" : std::filesystem::temp_directory_path();
  std::string path = parent / "daemon_sim.XXXXXX";
  TRIBUTARY_ASSERT(mkdtemp(path.data()) != nullptr, "cannot make a folder in {}", parent.string());
  return path;
}

[[noreturn]] void run_child(const Job& job, Verdict& verdict, const std::string& directory) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  std::signal(SIGPIPE, SIG_IGN);
  std::filesystem::current_path(directory);
  dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  dup2(open(kErrors, O_WRONLY | O_CREAT, 0600), STDERR_FILENO);
  closefrom(STDERR_FILENO + 1);
  mallopt(M_ARENA_MAX, job.has_other_allocator ? 3 : 1);
  mallopt(M_TOP_PAD, 32 << 20);
  job.has_other_allocator ? static_cast<void>(mallopt(M_PERTURB, 0x5a)) : os::use_shared_heap();
  play(job.plan, job.scenario, verdict, job.prints);
}

}  // namespace

Runs::Runs() { note_interruptions(); }
Runs::~Runs() { end_all(); }

void Runs::end_all() {
  for (const auto& [child, run] : std::exchange(running_, {})) {
    kill(child, SIGKILL);
    waitpid(child, nullptr, 0);
    std::filesystem::remove_all(run.directory);
  }
}

void Runs::start(Job job) {
  void* shared = mmap(nullptr, sizeof(Verdict), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  Running run{std::move(job), new (shared) Verdict, make_directory()};
  std::fflush(stdout);
  const pid_t child = fork();
  TRIBUTARY_ASSERT(child >= 0, "the kernel refuses another process");
  if (child == 0) run_child(run.job, *run.verdict, run.directory);
  running_.emplace(child, std::move(run));
}

Ending Runs::wait_for_one() {
  int status = 0;
  rusage usage{};
  const pid_t child = interruption == 0 ? wait4(-1, &status, 0, &usage) : -1;
  if (child < 0) {
    end_all();
    std::exit(128 + interruption);
  }
  const Running run = running_.extract(child).mapped();
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  Ending ending{run.job, *run.verdict, run.verdict->finding.data(),
                seconds(usage.ru_utime) + seconds(usage.ru_stime)};
  if (!ending.verdict.has_passed && ending.finding.empty()) {
    std::ifstream errors(run.directory + "/" + kErrors);
    ending.finding = fmt::format("crash: {}(wait status {})",
                                 std::string(std::istreambuf_iterator<char>(errors), {}), status);
  }
  munmap(run.verdict, sizeof(Verdict));
  std::filesystem::remove_all(run.directory);
  return ending;
}

}  // namespace tributary::sim::daemon
