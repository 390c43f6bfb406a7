// One partition of a coordinator's topic on the shard that leads it. Finds out whether the view matches the
// log, brings it up to date, and starts and ends the coordinator. Requests that arrive while it loads wait a
// short time, so that a start does not cost every client a retry.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "coordinators/coordinator_log.h"

namespace tributary::broker {

struct LoadProbe {
  Counter loads;
  Counter rebuilds;  // loads without a view that matched the log
  Counter failed;
  Counter records;   // read from the log
  Counter unusable;  // of those: corrupt, or of a newer version
  Histogram load_ms;
  Gauge active;  // partitions
};

class CoordinatorHost : public replica::ProgressObserver,
                        public std::enable_shared_from_this<CoordinatorHost> {
 public:
  CoordinatorHost(Shard& shard, replica::Partition& partition, SharedView& view, LoadProbe& probe);
  void load();

  int32_t partition() const { return index_; }
  replica::Partition& log_partition() { return *partition_; }
  // Returns true if this broker leads the partition, but cannot load it at the moment.
  bool has_failed() const { return state_ == State::kFailed; }

  // Answers its waiting requests with NOT_COORDINATOR.
  void end_coordinator();
  // Ends the work in the background too.
  void detach();

  ViewFeed& feed() { return *feed_; }
  // Nothing is applied to the view from the call of `done` until the feed's resume(). `done` learns whether
  // the log is synced up to the applied position.
  void hold(std::function<void(const Status&)> done);

 protected:
  // Called with kNone if there is a coordinator, or with the error that says why not; at once or soon.
  using Loaded = std::function<void(wire::ErrorCode)>;
  void when_loaded(Loaded loaded);
  CoordinatorLog& log() { return *log_; }
  void start(const Result<std::vector<std::string>>& active_ids);

 private:
  // Reads from the view what a new coordinator needs at once, and then calls start().
  virtual void read_active();
  virtual void start_coordinator(const std::vector<std::string>& active_ids) = 0;
  virtual void destroy_coordinator() = 0;

  enum class State { kLoading, kActive, kFailed, kEnded };
  struct Found;

  struct LogName {
    storage::TopicPartition name;
    std::string directory;
  };
  void on_progress(replica::Partition& partition, replica::ProgressHook& hook) override;
  void look_once_visible();
  Found look(const LogName& log) const;
  void check(const Found& found);
  void make_anew(Offset before_all);
  Status drop_view() const;
  void bring_up(Offset applied);
  void came_up(const Status& status);
  void say_loaded() const;
  void fail(const Error& error);
  void answer_waiting();
  void check_invariants() const;

  Shard& shard_;
  LoadProbe& probe_;
  replica::Partition* partition_;
  SharedView& view_;
  const int32_t index_;
  State state_ = State::kLoading;
  int64_t began_ns_ = 0;
  // The previous leader's records above the high watermark may still become committed, so nothing is
  // loaded before the high watermark reaches this.
  Offset tail_end_ = 0;
  replica::ProgressHook tail_hook_;
  std::string rebuilt_because_;
  std::shared_ptr<ViewFeed> feed_;
  std::shared_ptr<CoordinatorLog> log_;
  std::vector<Loaded> waiting_;
  bool waited_long_ = false;
  std::chrono::milliseconds retry_after_{};  // after the last failed attempt
  net::TimerQueue::Handle timer_;
};

// Adds the types of one kind of coordinator. A Summary is what a scan of its View finds, and has an `id`.
template <typename Coordinator, typename View, typename Summary>
class HostOf : public CoordinatorHost {
 public:
  using CoordinatorHost::CoordinatorHost;

  // Null while it loads, or if loading has failed.
  Coordinator* coordinator() { return coordinator_.get(); }
  // Calls `ready(coordinator, error)` at once or soon. The coordinator is null if there is an error.
  template <typename Ready>
  void when_ready(Ready ready) {
    if (coordinator_) return ready(coordinator_.get(), wire::ErrorCode::kNone);
    when_loaded([this, ready = std::move(ready)](wire::ErrorCode error) mutable {
      ready(coordinator_.get(), error);
    });
  }

  // A scan of the view, page by page in order of id. Only possible while there is a coordinator. If that
  // ends, the scan is dropped.
  struct Scan {
    std::function<Status(View&, const std::optional<std::string>& after,
                         const std::function<bool(const Summary&)>& visit)>
        find;
    std::function<void(const Summary&)> each;
    std::function<void(const Status&)> done;
  };
  void scan(Scan scan) { next_page(std::make_shared<const Scan>(std::move(scan)), std::nullopt); }

 protected:
  std::unique_ptr<Coordinator> coordinator_;

 private:
  static constexpr size_t kPage = 500;
  using Page = Result<std::vector<Summary>>;

  void destroy_coordinator() final { coordinator_.reset(); }

  void next_page(const std::shared_ptr<const Scan>& scan, const std::optional<std::string>& after) {
    const auto find = [scan, after](View& view, int32_t) -> Page {
      std::vector<Summary> page;
      TRIBUTARY_TRY(scan->find(view, after, [&](const Summary& one) {
        page.push_back(one);
        return page.size() < kPage;
      }));
      return page;
    };
    log().template read<View>(find, [this, scan](const Page& page) {
      if (!page) return scan->done(tl::unexpected(page.error()));
      for (const Summary& one : *page) scan->each(one);
      page->size() < kPage ? scan->done({}) : next_page(scan, page->back().id);
    });
  }
};

}  // namespace tributary::broker
