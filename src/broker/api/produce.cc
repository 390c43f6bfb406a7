// Produce: each partition's batch is staged on the shard that owns it; the answer goes out when the last one
// is done.
#include <spdlog/spdlog.h>

#include <memory>

#include "api/cut_off.h"
#include "api/handlers.h"
#include "api/services.h"
#include "api/silent_leaders.h"
#include "links/shard_links.h"
#include "partitions/full_disks.h"
#include "replication/leader_hints.h"
#include "shard/shard.h"
#include "transactions/add_partitions.h"
#include "transactions/shard_transactions.h"
#include "tributary/base/countdown.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;
using Produced = wire::ProduceResponse::PartitionProduceResponse;

constexpr int16_t kProduceTopicIdsSince = 13;
constexpr int16_t kFirstVersionWithZstd = 7;
constexpr int16_t kProduceHintsSince = 10;
constexpr int16_t kProduceAbortableSince = 11;
constexpr int16_t kProduceAddsSince = 12;
// For a write on another shard, and its sync: then the disk hangs.
constexpr int32_t kLongestWriteMs = 30'000;

// The frame of a message of magic 0 or 1 holds at least its own header; less is no message at all.
bool is_whole_old_message(ByteView records) {
  constexpr int32_t kOldHeader = 14;
  return records.size() >= 12 && load_be<int32_t>(records.data() + 8) >= kOldHeader;
}

// What Kafka checks of a produce request's records before it looks at the topic.
std::optional<storage::AppendError> fault_of(const std::optional<ByteView>& records, int16_t version) {
  const auto refuse = [](ErrorCode code, std::string text) {
    return storage::AppendError{code, std::move(text), {}};
  };
  if (!records || records->empty()) {
    return refuse(ErrorCode::kInvalidRecord,
                  "Produce requests must have exactly one record batch per partition");
  }
  const auto batch = wire::BatchView::parse(*records);
  if (!batch) {
    const bool old_magic = batch.error().code == Errc::kUnsupported && is_whole_old_message(*records);
    const bool cut_off = batch.error().code == Errc::kTooLarge;
    return refuse(old_magic || cut_off ? ErrorCode::kInvalidRecord : ErrorCode::kCorruptMessage,
                  batch.error().message);
  }
  if (batch->size() != records->size()) {
    return refuse(ErrorCode::kInvalidRecord,
                  "Produce requests must have exactly one record batch per partition");
  }
  if (batch->codec_id() == static_cast<int>(wire::Codec::kZstd) && version < kFirstVersionWithZstd) {
    return refuse(ErrorCode::kUnsupportedCompressionType, "zstd needs Produce version 7");
  }
  if (batch->is_transactional() && !batch->has_producer())
    return refuse(ErrorCode::kInvalidRecord, "A transactional batch must have a producer id");
  return std::nullopt;
}

std::optional<storage::AppendError> refuse_topic(Shard& owner, const replica::Partition& partition,
                                                 ByteView records, bool allowed) {
  if (partition.is_restoring) {  // producers try again
    return storage::AppendError{
        ErrorCode::kNotEnoughReplicas,
        fmt::format("{} is being restored: clients can write when the restore has finished",
                    partition.name().topic),
        {}};
  }
  if (partition.is_mirror) {
    return storage::AppendError{
        ErrorCode::kInvalidRequest,
        fmt::format(
            "{} is a mirror of another cluster's topic: only its link can write to it until you promote it",
            partition.name().topic),
        {}};
  }
  if (partition.is_blocked) {
    // Producers try again. But a failback waits for transactions, so these had better abort at once.
    WriteBlock block = owner.links().block_of(partition.name().topic).value();
    const bool is_final =
        block.is_final || (block.awaits_transactions && wire::BatchView::parse(records)->is_transactional());
    return storage::AppendError{
        is_final ? ErrorCode::kInvalidRequest : ErrorCode::kNotEnoughReplicas, std::move(block.reason), {}};
  }
  if (allowed || !control::is_internal_topic(partition.name().topic)) return std::nullopt;
  return storage::AppendError{ErrorCode::kInvalidTopicException,
                              fmt::format("Cannot append to internal topic {}", partition.name().topic),
                              {}};
}

std::optional<storage::AppendError> refuse_append(Shard& owner, const replica::Partition& partition,
                                                  ByteView records, bool may_write_internal) {
  if (auto fault = refuse_topic(owner, partition, records, may_write_internal)) return fault;
  if (owner.replicas().is_replaced() || owner.replicas().may_be_replaced(partition))
    return storage::AppendError{ErrorCode::kNotLeaderOrFollower, {}, {}};
  if (!partition.is_leader() || owner.services().partitions.full_disks->has_room(partition.log()))
    return std::nullopt;
  return storage::AppendError{
      ErrorCode::kKafkaStorageError,
      fmt::format("The disk of broker {} is full; writes are rejected until space is freed",
                  raw(owner.node().node_id)),
      {}};
}

// After the end of its lease, a leader may have a successor that has the batches before this one. The
// producer must ask that one: it would give up if it heard of a gap.
storage::AppendError as_told_to_producer(Shard& owner, storage::AppendError error) {
  const bool may_mislead = error.code == ErrorCode::kOutOfOrderSequenceNumber &&
                           !owner.services().cluster.may_lead(owner.now_ns());
  return may_mislead ? storage::AppendError{ErrorCode::kNotLeaderOrFollower, {}, {}} : std::move(error);
}

// A log accepts any sequence number from a producer that it does not know. But a restored or promoted topic
// has refused writes for a while, perhaps under another leader, so this batch may have overtaken a refused
// one. Producers retry from their oldest unacknowledged batch. So if the retry begins with this one, it has
// not.
bool may_have_overtaken(const replica::Partition& partition, ByteView records) {
  if (!partition.is_copy || !partition.is_leader()) return false;
  const auto batch = wire::BatchView::parse(records);
  return batch && batch->has_producer() && batch->base_sequence() > 0 &&
         !partition.log().find_producer(batch->producer_id());
}

// The former leader may have refused the batch before this one, and librdkafka can send this one before it
// repeats that. If it heard of a gap, it would begin a new epoch, and so duplicate its batches in flight.
bool may_skip_a_refused_batch(const replica::Partition& partition, ByteView records) {
  const auto batch = wire::BatchView::parse(records);
  const auto producer = batch ? partition.log().find_producer(batch->producer_id()) : std::nullopt;
  return producer && producer->last_offset >= 0 && partition.state().replicas.size() > 1 &&
         partition.log().epoch_for_offset(producer->last_offset) < partition.leader_epoch();
}

// Stages the batch on the shard that owns the partition.
RefusedBatches::Refusal stage_batch(Shard& owner, replica::Partition& partition, MutableBytes batch,
                                    int16_t acks, bool may_write_internal, bool is_retry,
                                    std::shared_ptr<replica::AppendObserver> observer, uint32_t slot,
                                    std::optional<storage::Validation> validated = {}) {
  if (auto fault = refuse_append(owner, partition, batch, may_write_internal)) return fault;
  if (!is_retry && may_have_overtaken(partition, batch)) {
    return storage::AppendError{ErrorCode::kNotEnoughReplicas,
                                "This partition was restored or promoted, and has no earlier batch of the "
                                "producer. Retry from the oldest unacknowledged batch",
                                {}};
  }
  Intake intake(partition);
  auto accepted =
      partition.append(batch, replica::Acks{acks}, owner.node().clock.wall_ms(), std::move(observer), slot,
                       storage::AppendOrigin::kClient, std::move(validated));
  if (!accepted) {
    const bool is_gap = accepted.error().code == ErrorCode::kOutOfOrderSequenceNumber;
    if (is_gap && !is_retry && may_skip_a_refused_batch(partition, batch))
      return storage::AppendError{ErrorCode::kNotLeaderOrFollower, {}, {}};
    return as_told_to_producer(owner, std::move(accepted.error()));
  }
  intake.add_to(owner.traffic());
  owner.schedule_write(partition);
  return std::nullopt;
}

ProduceState& produce_state(Shard& shard) { return shard.services().apis.produce_states[shard.index()]; }

SchemaDemand* demand_of(Shard& owner, const replica::Partition& partition) {
  registry::Registry* registry = owner.services().schemas.registry();
  if (registry == nullptr) return nullptr;
  return produce_state(owner).schema_demands.of(*registry, *owner.image(), partition.topic_id(),
                                                partition.name().topic, owner.now_ns());
}

// Otherwise, if the batch is compressed or the topic demands a schema, this validates it: only that shows
// whether it takes long.
bool needs_validation_pool(Shard& owner, const replica::Partition& partition, MutableBytes batch,
                           std::optional<storage::Validation>& validated) {
  const storage::LogConfig& config = partition.log().config();
  if (produce_state(owner).validations.has({partition.topic_id(), partition.name().partition})) return true;
  const bool is_compressed = wire::BatchView::parse(batch)->codec_id() != 0;
  if ((partition.is_leader() && ValidationQueue::is_costly(batch, config)) ||
      (is_compressed && owner.inflation().is_spent()))
    return true;
  SchemaDemand* demand = demand_of(owner, partition);
  if (demand == nullptr && !is_compressed) return false;
  const storage::ClientTerms terms{nullptr, wire::IfLarge::kRefuse, &owner.inflation()};
  const TimestampMs now = owner.node().clock.wall_ms();
  validated =
      demand ? demand->validate(batch, config, now, terms) : storage::validate(batch, config, now, terms);
  return !validated;
}

// See kOnlyAtOffsetTag.
std::optional<Offset> take_condition(const wire::ProduceRequest::PartitionProduceData& data,
                                     MutableBytes batch) {
  const auto tag = wire::find_own_tag(data.unknown_tags, wire::kOnlyAtOffsetTag);
  if (!tag || tag->size() != sizeof(Offset)) return std::nullopt;
  wire::stamp_base_offset(batch, 0);
  return load_be<Offset>(tag->data());
}

// A broker that is cut off from the controllers may not be the leader any more. Its successor has a record
// only if all in-sync replicas have it.
int16_t acks_to_wait_for(Request& request, int16_t asked) {
  const bool is_unsure = asked == 1 && !request.services().cluster.may_lead(request.shard().now_ns());
  return is_unsure ? int16_t{-1} : asked;
}

ErrorCode writing_error(const Access& access, const wire::ProduceRequest::TopicProduceData& topic,
                        int16_t version) {
  if (access.is_unlimited()) return ErrorCode::kNone;
  if (version < kProduceTopicIdsSince) return access.topic_error(AclOperation::kWrite, topic.name);
  const control::TopicPtr known = access.image()->find_topic(topic.topic_id);
  return known ? access.topic_error(AclOperation::kWrite, known->name) : ErrorCode::kUnknownTopicId;
}

bool may_write_transactions(const Access& access, const wire::ProduceRequest& message) {
  const auto has_transaction = [](const auto& topic) {
    return std::ranges::any_of(topic.partition_data, [](const auto& data) {
      if (!data.records) return false;
      const auto batch = wire::BatchView::parse(*data.records);
      return batch && batch->is_transactional();
    });
  };
  if (access.is_unlimited() || std::ranges::none_of(message.topic_data, has_transaction)) return true;
  return message.transactional_id &&
         access.authorize(AclOperation::kWrite, AclResource::transactional_id(*message.transactional_id));
}

// The batch is whole, but its partition may still refuse it.
void note_producer(const Request& request, const Uuid& topic, ByteView batch) {
  const security::Caller& caller = request.caller();
  const auto records = static_cast<uint32_t>(std::max(wire::BatchView::parse(batch)->record_count(), 0));
  request.services()
      .activity.producers_of(request.shard().index())
      .add({topic, request.client_id(), caller.principal.text, caller.host}, records, batch.size(),
           request.received_ns() / 1'000'000);
}

// librdkafka shows only the error code, which stands for several limits.
void log_large_batch(Request& request, std::string_view why) {
  if (!request.node().network.reject_log.allow(request.shard().now_ns())) return;
  spdlog::info("refused a batch from client {:?} at {} with MESSAGE_TOO_LARGE: {}",
               request.client_id().substr(0, 100), request.caller().host, why);
}

class ProduceOperation final : public replica::AppendObserver,
                               public std::enable_shared_from_this<ProduceOperation> {
 public:
  ProduceOperation(RequestPtr request, const wire::ProduceRequest& message)
      : request_(std::move(request)),
        acks_(acks_to_wait_for(*request_, message.acks)),
        timeout_ms_(message.timeout_ms),
        began_ns_(request_->shard().now_ns()),
        transactional_id_(message.transactional_id),
        is_notice_(request_->connection().leader_notice && take_leader_notice(*request_, message)) {}

  void start(const wire::ProduceRequest& message, const Access& access);
  void on_append_done(uint32_t slot, ErrorCode error, const storage::AppendInfo& info) override;
  void refuse(uint32_t slot, const storage::AppendError& error);

 private:
  void lay_out(const wire::ProduceRequest& message);
  void append_one(const wire::ProduceRequest::TopicProduceData& topic,
                  const wire::ProduceRequest::PartitionProduceData& data, uint32_t slot);
  RefusedBatches::Refusal check(const PartitionLocation& place,
                                const wire::ProduceRequest::PartitionProduceData& data,
                                const std::optional<SequenceRange>& range);
  void append_later(const PartitionLocation& place, const wire::ProduceRequest::PartitionProduceData& data,
                    std::optional<SequenceRange> range, uint32_t slot);
  bool may_write_internal() const { return request_->client_id() == "__admin_client"; }
  void done_one();
  void finish();
  void add_leader_hints(const control::Image& image);
  void wait_for_commit();

  RequestPtr request_;
  const int16_t acks_;
  const int32_t timeout_ms_;
  const int64_t began_ns_;
  const std::optional<std::string_view> transactional_id_;  // valid during start()
  const bool is_notice_;                                    // of a silent leader: all batches are refused
  wire::ProduceResponse response_;
  std::vector<Produced*> answers_;  // by slot, into response_; null when it is final
  Countdown pending_;
  bool failed_ = false;
  bool misdirected_ = false;  // this broker does not lead one of the partitions
  net::TimerQueue::Handle timeout_;
};

// A batch for another shard, or one that may have to wait for its validation or for its transaction's
// coordinator. Holds the batch until it is written, and carries the outcome home. Runs on the partition's
// shard.
class LaterAppend final : public replica::AppendObserver, public std::enable_shared_from_this<LaterAppend> {
 public:
  struct Order {
    Uuid topic;
    int32_t index;
    MutableBytes batch;
    std::optional<SequenceRange> range;
    uint32_t slot;
    int16_t acks;
    bool may_write_internal;
    int16_t version;
    std::string transactional_id;  // of a transactional batch
    std::optional<Offset> only_at;
  };
  LaterAppend(Request& request, Shard& owner, std::shared_ptr<ProduceOperation> operation, Order order)
      : home_(request.shard()),
        owner_(owner),
        operation_(std::move(operation)),
        order_(std::move(order)),
        frame_(request.hold(order_.batch)) {}

  // The validation comes first: a transaction must not end between its verification and the append.
  void begin() {
    ValidationQueue& queue = produce_state(owner_).validations;
    const ValidationQueue::Key key{order_.topic, order_.index};
    const replica::Partition* partition = owner_.find_partition(order_.topic, order_.index);
    if (partition == nullptr ? !queue.has(key)
                             : !needs_validation_pool(owner_, *partition, order_.batch, validated_))
      return verify_and_stage();
    auto resume = [self = shared_from_this()](storage::Validation result) {
      self->validated_ = std::move(result);
      self->verify_and_stage();
    };
    if (partition == nullptr)
      return queue.add_refused(key, {owner_.why_absent(order_.topic, order_.index), {}, {}},
                               std::move(resume));
    queue.add(key, order_.batch, partition->log().config(), demand_of(owner_, *partition),
              owner_.node().clock.wall_ms(), std::move(resume));
  }

 private:
  void stage(const RefusedBatches::Refusal& verdict = {}) {
    auto refusal = produce_state(owner_).refused_at_partition.keep_order(
        order_.range, [&](bool is_retry) -> RefusedBatches::Refusal {
          if (verdict) return as_told_to_producer(owner_, *verdict);
          replica::Partition* partition = owner_.find_partition(order_.topic, order_.index);
          if (partition == nullptr)
            return storage::AppendError{owner_.why_absent(order_.topic, order_.index), {}, {}};
          if (order_.only_at && partition->is_leader() && partition->log().next_offset() != order_.only_at)
            return storage::AppendError{
                ErrorCode::kInvalidUpdateVersion, "The log ends at another offset", {}};
          return stage_batch(owner_, *partition, order_.batch, order_.acks, order_.may_write_internal,
                             is_retry, shared_from_this(), order_.slot, std::move(validated_));
        });
    if (!refusal) return owner_.schedule([self = shared_from_this()] { self->frame_ = {}; });
    owner_.submit(home_.index(), [operation = operation_, slot = order_.slot,
                                  error = std::move(*refusal)](Shard&) { operation->refuse(slot, error); });
  }

  void verify_and_stage() {
    if (!order_.range || !order_.range->is_transactional) return stage();
    const replica::Partition* partition = owner_.find_partition(order_.topic, order_.index);
    if (partition == nullptr || refuse_topic(owner_, *partition, order_.batch, order_.may_write_internal))
      return stage();  // it refuses
    const SequenceRange& range = *order_.range;
    txn::Append append{order_.transactional_id,
                       {ProducerId{range.stream.producer}, range.stream.epoch},
                       {partition->name().topic, order_.index},
                       order_.version >= kProduceAddsSince,
                       range.first};
    owner_.transactions().admit(std::move(append), [self = shared_from_this()](ErrorCode error) {
      if (error == ErrorCode::kNone) return self->stage();
      self->stage(storage::AppendError{
          verification_error_for_client(error, ErrorCode::kNotEnoughReplicas,
                                        self->order_.version >= kProduceAbortableSince),
          fmt::format("Cannot verify that the partition is in the producer's transaction: {}",
                      wire::error_name(error)),
          {}});
    });
  }

  void on_append_done(uint32_t slot, ErrorCode error, const storage::AppendInfo& info) override {
    owner_.submit(home_.index(), [operation = operation_, slot, error, info](Shard&) {
      operation->on_append_done(slot, error, info);
    });
  }

  Shard& home_;
  Shard& owner_;
  const std::shared_ptr<ProduceOperation> operation_;
  const Order order_;
  Request::HeldFrame frame_;
  std::optional<storage::Validation> validated_;
};

void ProduceOperation::lay_out(const wire::ProduceRequest& message) {
  size_t slots = 0;
  response_.responses.reserve(message.topic_data.size());
  for (const auto& topic : message.topic_data) {
    auto& answer = response_.responses.emplace_back();
    answer.name = topic.name;
    answer.topic_id = topic.topic_id;
    answer.partition_responses.resize(topic.partition_data.size());
    slots += topic.partition_data.size();
  }
  answers_.reserve(slots);
  for (auto& topic : response_.responses) {
    for (auto& answer : topic.partition_responses) answers_.push_back(&answer);
  }
  pending_.add(slots);
}

void ProduceOperation::start(const wire::ProduceRequest& message, const Access& access) {
  lay_out(message);
  pending_.add();  // held until every append has been handed over
  uint32_t slot = 0;
  for (const auto& topic : message.topic_data) {
    const ErrorCode denial = writing_error(access, topic, request_->version());
    for (const auto& data : topic.partition_data) {
      answers_[slot]->index = data.index;
      denial == ErrorCode::kNone ? append_one(topic, data, slot) : refuse(slot, {denial, {}, {}});
      ++slot;
    }
  }
  if (acks_ != 0) request_->shard().schedule([self = shared_from_this()] { self->wait_for_commit(); });
  done_one();
}

void ProduceOperation::append_one(const wire::ProduceRequest::TopicProduceData& topic,
                                  const wire::ProduceRequest::PartitionProduceData& data, uint32_t slot) {
  Shard& shard = request_->shard();
  const bool by_id = request_->version() >= kProduceTopicIdsSince;
  const PartitionLocation place =
      by_id ? shard.locate(topic.topic_id, data.index) : shard.locate(topic.name, data.index);
  const size_t topic_hash = by_id ? UuidHash{}(topic.topic_id) : std::hash<std::string_view>{}(topic.name);
  const auto range = data.records ? SequenceRange::of(topic_hash, data.index, *data.records) : std::nullopt;
  ProduceState& state = produce_state(shard);
  auto refusal =
      state.refused_at_connection.keep_order(range, [&](bool) { return check(place, data, range); });
  if (refusal) return refuse(slot, *refusal);
  const MutableBytes batch = mutable_bytes(*data.records);
  note_producer(*request_, place.topic_id, batch);
  std::optional<storage::Validation> validated;
  if (place.partition == nullptr || (range && range->is_transactional) || !data.unknown_tags.empty() ||
      needs_validation_pool(shard, *place.partition, batch, validated))
    return append_later(place, data, range, slot);
  refusal = state.refused_at_partition.keep_order(range, [&](bool is_retry) {
    return stage_batch(shard, *place.partition, batch, acks_, may_write_internal(), is_retry,
                       shared_from_this(), slot, std::move(validated));
  });
  if (refusal) refuse(slot, *refusal);
}

// What the connection's shard can tell without the partition.
RefusedBatches::Refusal ProduceOperation::check(const PartitionLocation& place,
                                                const wire::ProduceRequest::PartitionProduceData& data,
                                                const std::optional<SequenceRange>& range) {
  if (place.error != ErrorCode::kNone) return storage::AppendError{place.error, {}, {}};
  if (auto fault = fault_of(data.records, request_->version())) return fault;
  if (is_notice_) return storage::AppendError{ErrorCode::kNotLeaderOrFollower, "Leaders have changed", {}};
  if (range && range->is_transactional && !transactional_id_)
    return storage::AppendError{
        ErrorCode::kTransactionalIdAuthorizationFailed, "The request has no transactional id", {}};
  return std::nullopt;
}

void ProduceOperation::append_later(const PartitionLocation& place,
                                    const wire::ProduceRequest::PartitionProduceData& data,
                                    std::optional<SequenceRange> range, uint32_t slot) {
  Shard& home = request_->shard();
  const MutableBytes batch = mutable_bytes(*data.records);
  LaterAppend::Order order{place.topic_id,
                           data.index,
                           batch,
                           range,
                           slot,
                           acks_,
                           may_write_internal(),
                           request_->version(),
                           {},
                           take_condition(data, batch)};
  if (range && range->is_transactional) order.transactional_id = *transactional_id_;
  auto append = std::make_shared<LaterAppend>(*request_, *home.node().shards[place.shard], shared_from_this(),
                                              std::move(order));
  home.submit(place.shard, [append = std::move(append)](Shard&) { append->begin(); });
}

void ProduceOperation::on_append_done(uint32_t slot, ErrorCode error, const storage::AppendInfo& info) {
  if (error != ErrorCode::kNone) return refuse(slot, {error, {}, {}});
  Produced* const answer = std::exchange(answers_[slot], nullptr);
  if (answer == nullptr) return;  // timed out before
  answer->base_offset = info.first_offset;
  answer->log_append_time_ms = info.log_append_time;
  answer->log_start_offset = info.log_start_offset;
  done_one();
}

void ProduceOperation::refuse(uint32_t slot, const storage::AppendError& error) {
  Produced* const answer = std::exchange(answers_[slot], nullptr);
  if (answer == nullptr) return;
  answer->error_code = error.code;
  answer->base_offset = -1;
  answer->log_start_offset = error.log_start_offset;
  wire::Arena& arena = request_->arena();
  if (!error.message.empty()) answer->error_message = arena.keep(error.message);
  for (const auto& record : error.records) {
    auto& shown = answer->record_errors.emplace_back();
    shown.batch_index = record.index;
    if (!record.message.empty()) shown.batch_index_error_message = arena.keep(record.message);
  }
  if (error.code == ErrorCode::kMessageTooLarge) log_large_batch(*request_, error.message);
  failed_ = true;
  misdirected_ |= error.code == ErrorCode::kNotLeaderOrFollower;
  done_one();
}

void ProduceOperation::done_one() {
  if (pending_.finish_one()) finish();
}

void ProduceOperation::finish() {
  timeout_.cancel();
  Shard& home = request_->shard();
  home.traffic().produce_us->record_unshared(static_cast<uint64_t>(home.now_ns() - began_ns_) / 1000);
  if (failed_) request_->count_error();
  const control::ImagePtr image = request_->shard().image();  // what hints point into
  // With a hint, the producer that gets a notice would not ask for the leaders.
  if (failed_ && !is_notice_ && request_->version() >= kProduceHintsSince &&
      can_give_hints(request_->shard()))
    add_leader_hints(*image);
  if (misdirected_ && request_->shard().replicas().is_cut_off()) send_away(*request_);
  if (acks_ != 0) return request_->respond(response_);
  // The client of acks=0 reads no answer; a closed connection is the only sign it can get (KIP-4's rule in
  // Kafka).
  if (failed_) return request_->close_connection("a Produce request with acks=0 failed");
  request_->finish_silently();
}

void ProduceOperation::add_leader_hints(const control::Image& image) {
  const bool by_id = request_->version() >= kProduceTopicIdsSince;
  for (auto& topic : response_.responses) {
    for (Produced& answer : topic.partition_responses) {
      if (!wants_hint(answer.error_code)) continue;
      add_leader_hint(response_, answer, image,
                      by_id ? image.find_topic(topic.topic_id) : image.find_topic(topic.name), answer.index,
                      request_->connection().listener().name);
    }
  }
}

// At the end of the turn, when all of this shard's is written. What waits may wait for long, and others need
// the memory: among them those it waits for.
void ProduceOperation::wait_for_commit() {
  if (pending_.is_done()) return;
  for (auto& topic : response_.responses) topic.name = request_->arena().keep(std::string(topic.name));
  request_->release_frame();
  // The client's timeout is for acks=all.
  const int32_t timeout_ms = acks_ == -1 ? std::max(timeout_ms_, 0) : kLongestWriteMs;
  timeout_ =
      request_->shard().timers().after(std::chrono::milliseconds(timeout_ms), [self = shared_from_this()] {
        for (uint32_t slot = 0; slot < self->answers_.size() && !self->pending_.is_done(); ++slot) {
          self->refuse(slot, {ErrorCode::kRequestTimedOut, {}, {}});
        }
      });
}

}  // namespace

void produce(RequestPtr request, const wire::ProduceRequest& message) {
  const Access access = request->access();
  if (!may_write_transactions(access, message))
    return request->refuse(ErrorCode::kTransactionalIdAuthorizationFailed);
  if (message.acks < -1 || message.acks > 1) return request->refuse(ErrorCode::kInvalidRequiredAcks);
  auto operation = std::make_shared<ProduceOperation>(std::move(request), message);
  operation->start(message, access);
}

}  // namespace tributary::broker
