#include "streams/sticky_assignor.h"

#include <set>
#include <string_view>

#include "tributary/base/assert.h"

namespace tributary::group {

namespace {

class StickyAssignor {
 public:
  StickyAssignor(std::span<const TaskSet> sets, std::span<ModernMember* const> members)
      : targets_(members.size()) {
    std::map<std::string_view, size_t> ids;
    for (size_t i = 0; i < members.size(); ++i) {
      process_of_.push_back(ids.try_emplace(members[i]->profile.process_id, ids.size()).first->second);
      processes_.resize(ids.size());
      processes_[process_of_[i]].members.emplace(0, i);
      for (const Slot& slot : members[i]->target) previous_.emplace(slot, i);
    }
    for (size_t i = 0; i < processes_.size(); ++i) by_load_.insert(load_of(i));
    for (const TaskSet& set : sets) {
      const size_t copies = std::min(static_cast<size_t>(set.standbys) + 1, processes_.size());
      for (int32_t i = 0; i < set.tasks; ++i) tasks_.push_back({set.subtopology, i, copies, {}});
    }
  }

  std::vector<Slots> run() {
    place(Role::kActive);
    place(Role::kStandby);
    for (Slots& target : targets_) target = normalized(std::move(target));
    return std::move(targets_);
  }

 private:
  struct Task {
    Uuid subtopology;
    int32_t partition;
    size_t copies;
    std::vector<size_t> processes;  // that have it so far

    size_t wanted(Role role) const { return role == Role::kActive ? 1 : copies; }
    bool lacks(Role role) const { return processes.size() < wanted(role); }
    bool is_in(size_t process) const { return std::ranges::count(processes, process) > 0; }
  };
  struct Process {
    size_t tasks = 0;
    std::set<std::pair<size_t, size_t>> members;  // number of tasks, and member
  };

  std::pair<double, size_t> load_of(size_t process) const {
    const Process& of = processes_[process];
    return {static_cast<double>(of.tasks) / static_cast<double>(of.members.size()), process};
  }

  void place(Role role) {
    size_t total = 0;
    std::vector<Task*> mixed;  // so that a member that has too many keeps some of each subtopology
    for (Task& task : tasks_) {
      total += task.wanted(role);
      mixed.push_back(&task);
    }
    std::ranges::sort(mixed, {}, [](const Task* task) { return std::pair(task->partition, task); });
    share_ = total / targets_.size();
    extras_ = static_cast<ptrdiff_t>(total % targets_.size()) -
              std::ranges::count_if(targets_, [this](const Slots& target) { return target.size() > share_; });
    for (const Role earlier : {Role::kActive, Role::kStandby}) {
      for (Task* task : mixed) keep(*task, earlier, role);
    }
    for (Task& task : tasks_) {
      while (task.lacks(role)) give(task, role, least_loaded(task, role));
    }
  }

  bool has_room(size_t member) const { return targets_[member].size() < share_ + (extras_ > 0 ? 1 : 0); }

  void keep(Task& task, Role earlier, Role role) {
    for (auto [at, end] = previous_.equal_range({task.subtopology, task.partition, earlier}); at != end;
         ++at) {
      const size_t member = at->second;
      if (task.lacks(role) && has_room(member) && !task.is_in(process_of_[member])) give(task, role, member);
    }
  }

  // Some member always has room for an active task. A standby goes above the share if it has to.
  size_t least_loaded(const Task& task, Role role) const {
    for (auto at = by_load_.begin();; ++at) {
      TRIBUTARY_ASSERT(at != by_load_.end());
      const size_t member = processes_[at->second].members.begin()->second;
      if (role == Role::kActive ? has_room(member) : !task.is_in(at->second)) return member;
    }
  }

  void give(Task& task, Role role, size_t member) {
    const size_t process = process_of_[member];
    Slots& target = targets_[member];
    if (target.size() == share_) --extras_;
    by_load_.erase(load_of(process));
    processes_[process].members.erase({target.size(), member});
    target.push_back({task.subtopology, task.partition, role});
    task.processes.push_back(process);
    ++processes_[process].tasks;
    processes_[process].members.emplace(target.size(), member);
    by_load_.insert(load_of(process));
  }

  std::vector<Task> tasks_;
  std::vector<Slots> targets_;
  std::vector<size_t> process_of_;
  std::vector<Process> processes_;
  std::set<std::pair<double, size_t>> by_load_;
  std::unordered_multimap<Slot, size_t, SlotHash> previous_;
  size_t share_ = 0;      // tasks for each member
  ptrdiff_t extras_ = 0;  // members that may still get one more
};

}  // namespace

std::vector<Slots> assign_tasks(std::span<const TaskSet> sets, std::span<ModernMember* const> members) {
  return StickyAssignor(sets, members).run();
}

}  // namespace tributary::group
