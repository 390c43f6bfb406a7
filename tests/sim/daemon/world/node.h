// A machine that runs tributaryd, from its main() on.
#pragma once
#include <map>

#include "tributary/base/ids.h"
#include "world/disk.h"
#include "world/journal.h"

namespace tributary::sim::daemon {

using Settings = std::map<std::string, std::string>;
using Words = std::vector<std::string>;
using Partition = std::pair<std::string, int32_t>;

inline constexpr uint16_t kClientPort = 9092, kControllerPort = 9093, kAdminPort = 9644;

// Starts a program with this command line.
os::Process& run_program(os::Machine& machine, std::string name, int (*main)(int, char**), Words words);

class Node {
 public:
  // A copy of its disks, by log directory.
  struct Backup {
    std::map<std::string, SimDisk::Backup> logs;
    std::string state;
  };

  Node(std::string name, int site, size_t disks, const Settings& shared);

  const std::string& name() const { return machine.name; }
  std::string address(uint16_t port) const { return fmt::format("{}:{}", name(), port); }
  bool is_broker() const { return roles.find("broker") != std::string::npos; }
  bool is_controller() const { return roles.find("controller") != std::string::npos; }
  bool runs() const { return process != nullptr && process->runs(); }

  // ---- its process

  void start();
  void kill();
  void cut_power();
  void stop();  // by SIGTERM; waits for the end
  void reload();
  // With the node's settings, for a task that ends by itself.
  void run_task(const Words& options);
  std::string write_settings();  // returns the name of the file

  // ---- its disks

  Disk& disk(std::string_view path) const { return disk_with(disks_of(machine), path); }
  void erase(const Words& directories);
  Backup back_up();
  void restore(const Backup& backup, const Words& directories);
  Words files() const;  // in all log directories
  Words files_of(const Partition& partition) const;
  std::string read(const std::string& path) const;
  // From meta.properties. Empty if it has none.
  std::string stored(std::string_view property) const;
  int32_t id() const;  // -1: none yet

  os::Machine machine;
  os::Process* process = nullptr;  // the last one
  Nanos started_at = 0;
  std::string roles;  // empty: a single node
  Settings settings;  // its own, over those of the cluster; an empty value removes one
  Words base_files;   // that it reads before its settings
  Words log_dirs;

 private:
  const Settings& shared_;
  std::string state_;  // the real folder for RocksDB
};

}  // namespace tributary::sim::daemon
