// What is to be done at the end of a turn. It keeps its memory from turn to turn. One thread.
#pragma once
#include <utility>
#include <vector>

namespace tributary::net {

template <typename T>
class TurnList {
 public:
  void add(T one) { waiting_.push_back(std::move(one)); }
  void remove(const T& one) { std::erase(waiting_, one); }
  bool empty() const { return waiting_.empty(); }
  void clear() { waiting_.clear(); }
  // Calls `act` for each. What is added meanwhile waits for the next call.
  template <typename Act>
  void take(Act act) {
    seal();
    take_sealed(act);
  }
  // The same in two steps. What is added after the first one waits, too.
  void seal() { taken_.swap(waiting_); }
  template <typename Act>
  void take_sealed(Act act) {
    for (T& one : taken_) act(one);
    taken_.clear();
  }

 private:
  std::vector<T> waiting_;
  std::vector<T> taken_;
};

}  // namespace tributary::net
