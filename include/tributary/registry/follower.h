// Keeps a store up to date with this cluster's schema topics. Its thread reads them when somebody asks, and
// every few seconds. Any thread.
#pragma once
#include <thread>

#include "tributary/base/mutex.h"
#include "tributary/registry/loader.h"

namespace tributary::registry {

// What the registry needs from its broker. Any thread.
class Host {
 public:
  virtual ~Host() = default;
  virtual Result<client::ClusterOptions> cluster() const = 0;
  // As this broker knows them, which may be a moment behind.
  virtual std::vector<SchemaTopic> topics() const = 0;
  // Returns why the topics lack schemas that the cluster once had, such as during a restore, or an empty
  // text.
  virtual std::string why_incomplete() const = 0;
  // Is called after each attempt to read.
  virtual void on_read(const Status& outcome, const schema::Store& store, const Loader::Skipped& skipped) = 0;
};

class Follower {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Follower(Host& host) : host_(host) {}
  ~Follower() { stop(); }
  void start();
  void stop();

  enum class Topics : uint8_t { kOwn, kAll };
  // Returns when the store has all that was committed before the call. Otherwise it tries until the deadline,
  // and fails with kIo. It fails sooner, with kUnsupported, while the topics are incomplete.
  Status catch_up(Topics topics, Clock::time_point deadline);
  // Makes it read soon if it has not since `age` ago. Does not wait.
  void refresh(Clock::duration age);
  // Waits for so long, or until stop().
  void pause(Clock::duration time);

  struct State {
    std::shared_ptr<const schema::Store> store;  // never null; it may have more than `end` says
    std::optional<SchemaTopic> topic = {};       // null if _schemas does not exist
    Offset end = 0;
    std::optional<Clock::time_point> as_of = {};  // null until _schemas has been read
    bool is_failing = false;                      // the last attempt to read it did
  };
  State state() const;

 private:
  void run();
  void read_once(uint64_t round);
  Loader::Outcome read(const std::vector<SchemaTopic>& topics);

  Host& host_;
  mutable Mutex mutex_;
  ConditionVariable asked_, ended_;
  State state_ GUARDED_BY(mutex_) = {std::make_shared<schema::Store>()};
  // Rounds are numbered from 1.
  uint64_t wanted_ GUARDED_BY(mutex_) = 0, begun_ GUARDED_BY(mutex_) = 0, last_ GUARDED_BY(mutex_) = 0;
  std::array<uint64_t, 2> last_good_ GUARDED_BY(mutex_) = {};  // by Topics
  Loader::Outcome outcome_ GUARDED_BY(mutex_);
  Clock::time_point begun_at_ GUARDED_BY(mutex_);
  bool is_stopped_ GUARDED_BY(mutex_) = false;

  // Of the thread.
  Loader loader_;
  std::optional<client::Cluster> cluster_;
  std::thread thread_;
};

}  // namespace tributary::registry
