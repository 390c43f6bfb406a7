// Knows which calls of a client are repeating their requests, and why. Any thread.
#pragma once
#include <list>
#include <optional>
#include <string>

#include "tributary/base/mutex.h"

namespace tributary::http {

class Delays {
 public:
  // A call has one of these while it runs.
  class Entry {
   public:
    explicit Entry(Delays& delays) : delays_(delays) {}
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;
    ~Entry();

    void set(std::string cause);

   private:
    Delays& delays_;
    std::optional<std::list<std::string>::iterator> place_;
  };

  // Returns the cause of the call that has been delayed for the longest time. Empty: no call is delayed.
  std::string oldest() const;

 private:
  mutable Mutex mutex_;
  std::list<std::string> causes_ GUARDED_BY(mutex_);
};

}  // namespace tributary::http
