#include "tributary/share/coordinator.h"

#include <deque>

#include "coordinator_table.h"
#include "tributary/base/assert.h"
#include "tributary/coordinator/append_error.h"

namespace tributary::share {

class Coordinator::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(const CoordinatorConfig& config, CoordinatorEnvironment& environment, CoordinatorProbe& probe,
       StoredStates states)
      : config_(config),
        environment_(environment),
        probe_(probe),
        table_(config.updates_per_snapshot, std::move(states)),
        pruned_to_(environment.log_start()) {
    count_keys(table_.size());
  }
  ~Impl() {
    refuse_all({wire::ErrorCode::kNotCoordinator});
    count_keys(0);
  }

  void handle(Command command, Done done) {
    if (is_stalled_) return done(stalled());
    if (waiting_.size() >= config_.most_waiting_commands)
      return done({wire::ErrorCode::kCoordinatorLoadInProgress,
                   "Too many requests are waiting for writes to __share_group_state."});
    if (command.verb == Verb::kWrite) probe_.writes.add_unshared();
    waiting_.emplace_back(std::move(command), std::move(done));
    wake();
  }

  void forget_deleted_topics() {
    if (table_.has_any(is_deleted_)) begin_round();
  }

  void plan_round() {
    constexpr int64_t kSpareForEachKey = 4;  // so that a round costs far less than the records before it
    if (round_) return;
    const int64_t spare = environment_.high_watermark() - pruned_to_ - table_.size();
    if (spare > config_.most_spare_records + kSpareForEachKey * table_.size()) return begin_round();
    if (spare > 0) return begin_round_later();
    if (config_.refresh_interval && table_.size() > 0 && !refresh_)
      refresh_ = environment_.after(*config_.refresh_interval, [this] { begin_round(); });
  }

 private:
  struct Round {
    Offset from;
    std::optional<Key> next;  // null: the last keys are being written
  };

  static Outcome stalled() {
    return {wire::ErrorCode::kCoordinatorNotAvailable,
            "The replicas of __share_group_state have not confirmed a write within "
            "share.coordinator.write.timeout.ms."};
  }

  // ---- batches

  void wake() {
    if (std::exchange(is_busy_, true)) return;
    environment_.at_end_of_turn([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->write_batch();
    });
  }

  // Commands and a round each get a part of the batch, with room for a large last record.
  void write_batch() {
    const size_t bytes = environment_.max_batch_bytes();
    for (; !waiting_.empty() && table_.drafted_bytes() <= bytes / 4; waiting_.pop_front()) {
      auto& [command, done] = waiting_.front();
      const bool exists = environment_.has_partition(command.key.topic, command.key.partition);
      served_.emplace_back(table_.serve(command, exists), std::move(done));
    }
    if (round_) round_->next = table_.rewrite(round_->next.value(), bytes / 8, is_deleted_);
    std::vector<coordinator::Record> records = table_.seal(environment_.wall_ms());
    if (records.empty()) return end_batch(wire::ErrorCode::kNone);
    probe_.records.add_unshared(records.size());
    timeout_ = environment_.after(config_.write_timeout, [this] {
      is_stalled_ = true;
      refuse_all(stalled());
    });
    environment_.append(std::move(records), [weak = weak_from_this()](wire::ErrorCode error) {
      if (const auto self = weak.lock()) self->end_batch(error);
    });
  }

  void end_batch(wire::ErrorCode error) {
    TRIBUTARY_ASSERT(is_busy_);
    timeout_.reset();
    is_busy_ = is_stalled_ = false;
    error == wire::ErrorCode::kNone ? committed() : failed(error);
    count_keys(table_.size());
    if (!waiting_.empty() || round_) wake();
  }

  void committed() {
    table_.commit();
    for (auto& [outcome, done] : std::exchange(served_, {})) done(std::move(outcome));
    if (round_ && !round_->next) end_round();
    plan_round();
  }

  void failed(wire::ErrorCode error) {
    table_.abort();
    probe_.failed_batches.add_unshared();
    refuse_served({coordinator::append_error_for_client(error),
                   "Cannot write to __share_group_state: " + std::string(wire::error_name(error))});
    round_.reset();
    begin_round_later();  // it also overrules what has failed
  }

  void refuse_served(const Outcome& refusal) {
    for (const auto& [outcome, done] : std::exchange(served_, {})) done(refusal);
  }

  void refuse_all(const Outcome& refusal) {
    refuse_served(refusal);
    for (const auto& [command, done] : std::exchange(waiting_, {})) done(refusal);
  }

  void count_keys(int64_t keys) {
    if (keys != counted_keys_) probe_.keys.add(keys - std::exchange(counted_keys_, keys));
  }

  // ---- pruning

  void begin_round_later() {
    if (!next_round_) next_round_ = environment_.after(config_.prune_interval, [this] { begin_round(); });
  }

  void begin_round() {
    round_ = Round{environment_.high_watermark(), Key{}};
    next_round_.reset();
    refresh_.reset();
    wake();
  }

  void end_round() {
    pruned_to_ = std::exchange(round_, std::nullopt)->from;
    probe_.prunes.add_unshared();
    environment_.prune(pruned_to_);
  }

  const CoordinatorConfig& config_;
  CoordinatorEnvironment& environment_;
  CoordinatorProbe& probe_;
  const StateTable::IsDeleted is_deleted_ = [this](const Uuid& id) { return environment_.is_deleted(id); };
  StateTable table_;
  int64_t counted_keys_ = 0;

  std::deque<std::pair<Command, Done>> waiting_;
  std::vector<std::pair<Outcome, Done>> served_;  // by the batch that is under way
  bool is_busy_ = false;                          // a batch is due or under way
  bool is_stalled_ = false;                       // it has taken too long
  std::unique_ptr<coordinator::Timer> timeout_;

  Offset pruned_to_;
  std::optional<Round> round_;
  std::unique_ptr<coordinator::Timer> next_round_, refresh_;
};

Coordinator::Coordinator(const CoordinatorConfig& config, CoordinatorEnvironment& environment,
                         CoordinatorProbe& probe, StoredStates states)
    : impl_(std::make_shared<Impl>(config, environment, probe, std::move(states))) {
  impl_->forget_deleted_topics();
  impl_->plan_round();
}
Coordinator::~Coordinator() = default;

void Coordinator::handle(Command command, Done done) { impl_->handle(std::move(command), std::move(done)); }
void Coordinator::forget_deleted_topics() { impl_->forget_deleted_topics(); }

}  // namespace tributary::share
