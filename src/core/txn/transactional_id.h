// One transactional id in a coordinator's memory. It carries out what transitions.h decides. One thread.
#pragma once
#include <list>

#include "transitions.h"

namespace tributary::txn {

class TransactionalId : public std::enable_shared_from_this<TransactionalId> {
 public:
  struct Shared {
    const CoordinatorConfig& config;
    Environment& environment;
    CoordinatorProbe& probe;
    std::function<void(TransactionalId&)> after_event;  // may evict ids
  };

  TransactionalId(std::string_view name, Shared& shared);
  ~TransactionalId();
  TransactionalId(const TransactionalId&) = delete;
  TransactionalId& operator=(const TransactionalId&) = delete;

  const std::string& name() const { return name_; }
  void handle(Command command, Reply reply);
  // Goes on as far as it can without waiting.
  void advance();
  // True if it can be evicted without losing anything.
  bool is_idle() const {
    return step_ == Step::kNone && !metadata_.is_unfinished() && !lacks_record_ && completions_ == 0;
  }

 private:
  enum class Step : uint8_t { kNone, kLoad, kProducerId, kWrite, kMarkers, kPause };
  struct Waiting {
    Command command;
    Reply reply;
  };

  template <typename Handler>
  auto event(Handler handler);
  Circumstances circumstances() const;
  void begin(Step step);
  void end_step();
  void fail_step(wire::ErrorCode error);
  void refuse_all(wire::ErrorCode error);
  void answer(const Reply& reply, wire::ErrorCode error) const;

  void load();
  void serve_next();
  void add_following_partitions(Metadata& next) const;
  void carry_out(Decision decision);
  void write(Metadata next);
  void count(const Metadata& next);
  void take(Metadata next);
  void begin_markers();
  void send_marker(const TopicPartition& partition);
  void marked(const TopicPartition& partition, wire::ErrorCode error);
  void complete();
  void write_completion();

  const std::string name_;
  Shared& shared_;
  Environment& environment_;
  // As in the last visible record, with two exceptions: partitions leave when they have their marker, and a
  // transaction is complete when all have.
  Metadata metadata_;
  bool is_loaded_ = false;
  bool is_timed_out_ = false;
  bool lacks_record_ = false;  // the log may end with another state than metadata_
  size_t completions_ = 0;     // records of write_completion() that are not visible yet
  ProducerId spare_id_ = kNoProducer;

  Step step_ = Step::kNone;
  int64_t step_began_ms_ = 0;
  wire::ErrorCode refusal_ = wire::ErrorCode::kNone;  // for all commands, once the step has taken too long
  Reply writer_;                                      // waits for the record that is being written
  std::list<Waiting> waiting_;
  std::vector<TopicPartition> refused_markers_;
  std::unique_ptr<coordinator::Timer> wait_timer_, retry_, timeout_;
};

}  // namespace tributary::txn
