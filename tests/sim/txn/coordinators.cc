#include "coordinators.h"

#include "partition.h"

namespace tributary::sim {

class Coordinators::Host final : public txn::Environment {
 public:
  Host(Coordinators& all, int32_t epoch) : all_(all), world_(all.world_), epoch_(epoch) {}

  TimestampMs wall_ms() const override { return world_.now; }
  int64_t monotonic_ms() const override { return world_.now + int64_t{epoch_} * 1'000'000; }
  int32_t coordinator_epoch() const override { return epoch_; }
  int16_t transaction_version() const override { return world_.level; }
  std::unique_ptr<coordinator::Timer> after(std::chrono::milliseconds delay,
                                            std::function<void()> action) override {
    return world_.timer(delay, std::move(action));
  }

  void append(std::vector<coordinator::Record> records, AppendDone done) override {
    const bool is_refused = world_.now < all_.refuses_until_ || world_.unlucky(80);
    if (is_refused) records.clear();
    appends_.push_back({std::move(records), std::move(done)});
    world_.after(std::max(world_.delay(), all_.stalls_until_ - world_.now), [this] { end_append(); });
  }

  void load(const std::string& id, std::function<void(Result<txn::Metadata>)> done) override {
    const View& view = is_deposed() ? last_view_ : all_.view_;
    Result<txn::Metadata> found = view.contains(id) ? view.at(id) : txn::Metadata{};
    if (world_.unlucky(30)) found = fail(Errc::kIo, "bad luck");
    world_.after(world_.delay(), [done = std::move(done), found] { done(found); });
  }

  void new_producer_id(std::function<void(Result<ProducerId>)> done) override {
    Result<ProducerId> id = ProducerId{all_.next_producer_id_++};
    if (world_.unlucky(8)) id = fail(Errc::kBusy, "no controller");
    world_.after(world_.delay(), [done = std::move(done), id] { done(id); });
  }

  void send_marker(const txn::TopicPartition& name, const txn::Marker& marker, txn::Done done) override {
    const auto place = static_cast<size_t>(name.partition);
    Partition& partition = *all_.partitions_.at(place);
    if (!partition.exists()) {
      world_.counts.hit(TxnSeen::kMarkersForDeleted);
      return world_.after(0, [done = std::move(done)] { done(ErrorCode::kNone); });
    }
    const auto serve = [=, this, &partition, sent = world_.tick()](bool is_late, const Respond& respond) {
      if (is_late) partition.note_late_marker(marker, sent);
      // A new topic does not know the epoch of the successor.
      if (all_.history_.is_deleted_since(place, deposed_)) partition.note_late_marker(marker, deposed_);
      partition.mark(marker, [respond](ErrorCode error) { respond({error}); });
    };
    world_.call(serve, [done = std::move(done)](const Answer& answer) { done(answer.error); });
  }

  void note_timeout(std::string_view id, const txn::Metadata& metadata) override {
    if (world_.now < metadata.started + metadata.timeout_ms)
      world_.fail(fmt::format("the transaction of id {} timed out early", id));
  }

  // The next leader has some of the records that were not visible yet.
  void depose() {
    last_view_ = all_.view_;
    deposed_ = world_.tick();
    for (; !appends_.empty() && !world_.random.one_in(3); appends_.pop_front()) {
      for (const auto& record : appends_.front().records) all_.store(record);
    }
    world_.after(world_.random.one_in(2) ? 0 : world_.between(1, 600), [this] { running.reset(); });
  }
  bool is_deposed() const { return deposed_ < INT64_MAX; }

  std::optional<txn::Coordinator> running;

 private:
  struct Append {
    std::vector<coordinator::Record> records;  // none: it was refused
    AppendDone done;
  };

  void end_append() {
    if (is_deposed()) return;
    const Append first = std::move(appends_.front());
    appends_.pop_front();
    if (first.records.empty()) return first.done(ErrorCode::kKafkaStorageError);
    for (const auto& record : first.records) all_.store(record);
    const bool fails = world_.unlucky(40);
    world_.counts.hit(TxnSeen::kFailedButKept, fails);
    first.done(fails ? ErrorCode::kNotEnoughReplicasAfterAppend : ErrorCode::kNone);
  }

  Coordinators& all_;
  TxnWorld& world_;
  const int32_t epoch_;
  std::deque<Append> appends_;
  View last_view_;
  int64_t deposed_ = INT64_MAX;  // its tick
};

Coordinators::Coordinators(TxnWorld& world, History& history, const Places& partitions)
    : world_(world), history_(history), partitions_(partitions) {
  if (world.random.one_in(3)) config_.id_expiration_ms = world.between(20, 400);
  if (world.random.one_in(2)) config_.max_idle_ids = 1;
  if (world.random.one_in(8)) config_.max_active_ids = kIds - 1;
  if (world.random.one_in(8)) config_.max_waiting_commands = 2;
  for (size_t id = 0; id < kIds; id += 2) {  // these are about to run out of epochs
    const auto epoch = static_cast<int16_t>(INT16_MAX - world.between(1, 8));
    view_[id_name(id)] = {.producer = {ProducerId{next_producer_id_++}, epoch}, .updated = world.now};
  }
  move();
}

Coordinators::~Coordinators() {
  for (const auto& host : hosts_) host->running.reset();
  world_.counts.hit(TxnSeen::kTimeouts, probe_.timeouts.value());
  world_.counts.hit(TxnSeen::kExpiredIds, probe_.expired_ids.value());
  world_.counts.hit(TxnSeen::kMarkerRetries, probe_.marker_retries.value());
  world_.counts.hit(TxnSeen::kRefusedIds, probe_.refused_ids.value());
}

void Coordinators::store(const coordinator::Record& record) {
  const std::string id(txn::parse_key(record.key).value());
  txn::Metadata& stored = view_[id];
  if (!record.value) {
    if (stored.state == txn::State::kOngoing || stored.updated + config_.id_expiration_ms > world_.now)
      world_.fail(fmt::format("id {} has expired while it was in use", id));
    history_.ids[std::stoul(id)].expired = world_.tick();
  }
  const txn::Metadata next = record.value ? txn::parse_value(*record.value).value() : txn::Metadata{};
  world_.counts.hit(TxnSeen::kNewProducerIds, stored.producer.epoch > 0 && next.producer.epoch == 0);
  stored = next;
  world_.note("id {} is {} as {}/{} with {} partitions", id, txn::state_name(stored.state),
              raw(stored.producer.id), stored.producer.epoch, stored.partitions.size());
}

void Coordinators::move() {
  world_.note("coordinator {} takes over", hosts_.size());
  if (!hosts_.empty()) hosts_.back()->depose();
  std::vector<std::string> unfinished;
  for (const auto& [id, metadata] : view_) {
    if (metadata.is_unfinished()) unfinished.push_back(id);
    world_.counts.hit(TxnSeen::kMovesWhilePrepared, metadata.is_prepared());
  }
  Host& host = *hosts_.emplace_back(std::make_unique<Host>(*this, static_cast<int32_t>(hosts_.size())));
  host.running.emplace(config_, host, probe_).start(unfinished);
}

int32_t Coordinators::find() {
  const auto newest = static_cast<int32_t>(hosts_.size() - 1);
  return newest > 0 && world_.unlucky(15) ? newest - 1 : newest;
}

void Coordinators::handle(int32_t epoch, size_t id, txn::Command command, const Respond& respond,
                          const std::optional<txn::TopicPartition>& verified) {
  Host& host = *hosts_.at(static_cast<size_t>(epoch));
  if (!host.running) return respond({ErrorCode::kNotCoordinator});
  if (std::holds_alternative<txn::InitProducer>(command)) history_.ids[id].last_init = world_.tick();
  const auto* add = std::get_if<txn::AddPartitions>(&command);
  const std::optional adder = add == nullptr ? std::nullopt : std::optional(add->producer);
  const auto reply = [=, this, &host, kind = command.index()](const txn::Outcome& outcome) {
    if (adder && outcome.error == ErrorCode::kNone && outcome.producer() != *adder)
      world_.fail(fmt::format("a zombie adds a partition to the transaction of id {}", id));
    const ErrorCode error = verified ? outcome.error_of(*verified) : outcome.error;
    world_.note("coordinator {} answers command {} of id {}: {}", epoch, kind, id, wire::error_name(error));
    world_.counts.hit(TxnSeen::kDeposedAnswers, host.is_deposed() && error == ErrorCode::kNone);
    respond({error, outcome.producer(), host.is_deposed()});
  };
  host.running->handle(id_name(id), std::move(command), reply);
}

bool Coordinators::owes_marker(ProducerId producer, const txn::TopicPartition& partition) const {
  return std::ranges::any_of(view_, [&](const auto& one) {
    return one.second.producer.id == producer && one.second.partitions.contains(partition);
  });
}

std::string Coordinators::unfinished() const {
  for (const auto& [id, metadata] : view_) {
    if (metadata.is_unfinished()) return fmt::format("id {} stays {}", id, txn::state_name(metadata.state));
  }
  if (probe_.unfinished.value() != 0) return "the metric counts unfinished transactions";
  return std::cmp_greater(probe_.cached_ids.value(), config_.max_idle_ids) ? "idle ids stay in memory" : "";
}

}  // namespace tributary::sim
