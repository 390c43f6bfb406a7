#include "client.h"

namespace tributary::sim {
namespace {

constexpr int kTriesOfWrite = 12;

bool is_final(ErrorCode error) {
  using enum ErrorCode;
  return error == kNone || error == kProducerFenced || error == kInvalidProducerEpoch ||
         error == kInvalidProducerIdMapping || error == kInvalidTxnState || error == kTransactionAbortable;
}

}  // namespace

Client::Client(TxnWorld& world, History& history, Coordinators& coordinators, const Places& partitions,
               size_t id)
    : world_(world),
      history_(history),
      coordinators_(coordinators),
      partitions_(partitions),
      id_(id),
      version_(world.random.one_in(3) ? static_cast<int16_t>(world.between(0, 1)) : world.level),
      timeout_ms_(static_cast<int32_t>(world.between(100, 700))) {
  initialize();
}

void Client::die() {
  ++step_;
  is_alive_ = false;
}

void Client::later(int64_t ms, SimWorld::Event event) {
  world_.after(ms, [this, step = step_, event = std::move(event)] {
    if (step == step_) event();
  });
}

void Client::call(const TxnWorld::Serve& serve, Respond done) {
  world_.call(serve, [this, step = step_, done = std::move(done)](const Answer& answer) {
    if (step == step_) done(answer);
  });
}

void Client::ask(const txn::Command& command, const Respond& done) {
  newest_coordinator_ = std::max(newest_coordinator_, coordinator_);
  const auto serve = [this, command, epoch = coordinator_, of = transaction_](bool, const Respond& respond) {
    if (std::holds_alternative<txn::EndTransaction>(command) && of->is_old() && of->epoch_is_reused)
      history_.expose(*of, "its EndTxn arrives in a later transaction");
    coordinators_.handle(epoch, id_, command, respond);
  };
  call(serve, [=, this, goes_back = coordinator_ < newest_coordinator_](const Answer& answer) {
    if (goes_back && answer.error == ErrorCode::kNone && transaction_ != nullptr && transaction_->is_old())
      history_.expose(*transaction_, "its producer has returned to a deposed coordinator");
    if (is_final(answer.error)) return done(answer);
    coordinator_ = coordinators_.find();
    later(world_.between(1, 20), [=, this] { ask(command, done); });
  });
}

int64_t Client::pause() { return world_.between(0, world_.unlucky(25) ? 800 : 3); }

void Client::initialize() {
  ask(txn::InitProducer{timeout_ms_, producer_}, [this](const Answer& answer) {
    if (answer.error != ErrorCode::kNone) return die();
    History::Id& id = history_.ids[id_];
    if (has_id_since_ == 0) id.fenced_before = std::max(id.fenced_before, born_);
    // An id that has expired belongs to whoever asks first.
    if (has_id_since_ == 0 || id.expired > born_) has_id_since_ = world_.tick();
    take(answer.producer);
    begin();
  });
}

void Client::recover() {
  ++step_;
  version_ == 0 ? die() : initialize();
}

void Client::take(txn::Producer producer) {
  if (producer.epoch == INT16_MAX) world_.fail("a producer gets an epoch that cannot be fenced");
  producer_ = producer;
  sequences_ = {};
}

void Client::begin() {
  if (transaction_ != nullptr) transaction_->epoch_is_reused = transaction_->producer == producer_;
  transaction_ = &history_.begin(id_, producer_, version_);
  unanswered_ = 0;
  const size_t certain = world_.random.below(kTopics);
  for (size_t place = 0; place <= kOffsets; ++place) {
    if (place != certain && world_.random.one_in(2)) continue;
    unanswered_ += transaction_->written[place] =
        place == kOffsets ? 1 : static_cast<int32_t>(world_.between(1, 3));
    later(world_.between(0, 6), [=, this] { transaction_->is_old() ? add(place) : write_all(place); });
  }
  if (world_.unlucky(8)) later(world_.between(0, 20), [this] { end(false); });
}

void Client::add(size_t place) {
  ask(txn::AddPartitions{producer_, {partition_name(place)}},
      [=, this](const Answer& answer) { answer.error == ErrorCode::kNone ? write_all(place) : recover(); });
}

void Client::write_all(size_t place) {
  for (int32_t index = 0; index < transaction_->written[place]; ++index) {
    const int32_t sequence = place == kOffsets ? 0 : sequences_[place]++;
    later(int64_t{index} * 2, [=, this] { write(place, index, sequence, kTriesOfWrite); });
  }
}

void Client::write(size_t place, int32_t index, int32_t sequence, int tries) {
  const auto serve = [=, this, of = transaction_](bool, const Respond& respond) {
    partitions_[place]->write(*of, index, sequence, [respond](ErrorCode error) { respond({error}); });
  };
  call(serve, [=, this](const Answer& answer) {
    if (answer.error == ErrorCode::kNone) {
      if (--unanswered_ == 0) later(pause(), [this] { end(!world_.random.one_in(4)); });
    } else if (!is_final(answer.error) && tries > 1) {
      later(world_.between(1, 20), [=, this] { write(place, index, sequence, tries - 1); });
    } else {
      world_.random.one_in(3) ? recover() : end(false);
    }
  });
}

void Client::end(bool commit) {
  ++step_;
  world_.note("{} ends, commit {}", transaction_->number, commit);
  transaction_->ending = world_.tick();
  const bool is_zombie = has_id_since_ < history_.ids[id_].fenced_before;
  world_.counts.hit(TxnSeen::kZombieCommits, commit && is_zombie);
  if (commit && !is_zombie) transaction_->due = Transaction::Due::kEither;
  ask(txn::EndTransaction{producer_, commit, version_},
      [=, this](const Answer& answer) { ended(commit, answer); });
}

void Client::ended(bool commit, const Answer& answer) {
  Transaction& transaction = *transaction_;
  if (answer.error != ErrorCode::kNone) {
    if (commit && !transaction.is_old() && !answer.is_from_deposed &&
        answer.error == ErrorCode::kInvalidTxnState)
      world_.fail("a commit gets INVALID_TXN_STATE, which ends Kafka Streams");
    // A coordinator knows how the last epoch has ended, until the id is taken over or expires.
    const History::Id& id = history_.ids[id_];
    if (!transaction.is_old() && !answer.is_from_deposed &&
        std::max(id.last_init, id.expired) < transaction.began)
      transaction.due = Transaction::Due::kAbort;
    return recover();
  }
  if (commit) history_.acknowledge_commit(transaction);
  has_committed_ |= commit;
  if (transaction.is_old() && unanswered_ > 0) return recover();  // its sequence numbers are in doubt
  if (!transaction.is_old()) take(answer.producer);
  later(pause(), [this] { begin(); });
}

}  // namespace tributary::sim
