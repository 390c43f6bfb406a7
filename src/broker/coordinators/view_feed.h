// Keeps the view of one partition of a coordinator's topic up to date with its log, and reads from it. Lives
// on the partition's shard. Its work on the view runs on the disk pool, one piece at a time.
//
// Records of the coordinator are collected here when they become visible. They
// are applied when a question arrives, when there are many, or after a second. If they are not everything (at
// start, after records of a transaction or from somebody else, or after too many records), the view is
// behind, and the log is read from the view's position, at the same occasions.
#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "coordinators/view_piece.h"
#include "tributary/net/timer_queue.h"
#include "tributary/replica/partition.h"

namespace tributary::broker {

class Shard;

class ViewFeed : public std::enable_shared_from_this<ViewFeed> {
 public:
  ViewFeed(Shard& shard, replica::Partition& partition, SharedView& view);

  // The view has the log up to `applied`. Continues from there, and calls `done` once, when the view is up to
  // date or cannot be brought there. kOutOfRange: the view has to be rebuilt.
  void start(Offset applied, std::function<void(const Status&)> done);
  // A batch of the coordinator has become visible. Call this in the order of the log.
  void add(std::vector<coordinator::Record> records, Offset first, Offset last);
  // Something else has become visible. It will be read from the log.
  void add_unread();
  void ask(ViewQuestion question);

  // The partition is being removed, or the broker stops. Starts no more work and answers no more questions.
  void detach();
  // Applies the collected records on the calling thread. To be called when the shards and the pool have
  // stopped.
  void apply_rest();
  // To be called after that, because remaining questions and answers refer to whoever asked.
  void drop_work() { working_ = nullptr; }

  // Nothing is applied from the call of `held` until resume().
  void hold(std::function<void()> held);
  // `at_once` is false after a failed flush.
  void resume(bool at_once);
  Offset applied() const { return applied_; }
  SharedView::Claimant claimant() const { return place_.by; }
  const ReplayCount& replayed() const { return replayed_; }

 private:
  void pump();
  void begin(std::shared_ptr<ViewPiece> piece);
  void finished(ViewPiece& piece);
  void ask_again(ViewPiece& piece);
  void failed(ViewPiece& piece);
  Status plan_read(ViewPiece& piece) const;
  coordinator::ViewPosition fresh_position() const;
  bool caught_up() const;
  void come_up();
  void fall_behind();
  void tell_started(const Status& status);
  void wake_in_a_while();

  Shard& shard_;
  replica::Partition* partition_;
  SharedView& view_;
  const ViewPiece::Place place_;
  const size_t read_bytes_;
  Offset applied_ = -1;  // by the view
  Offset next_ = 0;      // if not behind: the log below it is applied, being applied, or in fresh_
  bool behind_ = true;   // fresh_ is empty, and new records will be read from the log
  FreshRecords fresh_;
  bool due_ = false;  // apply what is new without waiting for a question
  std::vector<ViewQuestion> questions_;
  std::shared_ptr<ViewPiece> working_;  // on the pool
  bool begun_ = false;                  // if false, the view's state is not known yet, and it may be dropped
  bool is_continued_ = false;           // the view had records at the start
  bool held_ = false;
  bool waiting_ = false;  // after a failure: for a flush, or for some time
  std::function<void()> on_idle_;
  std::function<void(const Status&)> on_started_;
  net::TimerQueue::Handle timer_;
  ReplayCount replayed_;
};

}  // namespace tributary::broker
