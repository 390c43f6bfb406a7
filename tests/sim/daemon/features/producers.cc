// The topics of a day, and librdkafka's producers: plain or idempotent, and transactional.
#include "features/features.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

using Fate = Transaction::Fate;

constexpr Nanos kRetention = 10 * kMinute;
constexpr int kCallMs = 20'000;

class Producer {
 public:
  Producer(Day& day, const std::string& transactional_id, bool is_idempotent)
      : day_(day), session_(day.ledger.new_session(is_idempotent)), id_(transactional_id) {
    Dice dice(os::chance().next());
    Settings settings = {{"enable.idempotence", is_idempotent ? "true" : "false"},
                         {"compression.type", dice.pick({"none", "none", "lz4", "zstd", "snappy", "gzip"})},
                         {"message.timeout.ms", id_.empty() ? "0" : "30000"}};
    if (!id_.empty()) settings["transactional.id"] = id_;
    handle_ = open_handle(RD_KAFKA_PRODUCER, day.region, settings, [this](rd_kafka_conf_t* conf) {
      rd_kafka_conf_set_opaque(conf, this);
      rd_kafka_conf_set_dr_msg_cb(conf, on_report);
    });
    if (!id_.empty()) os::start_thread(os::current_process(), [this] { end_if_offsets_hang(); });
  }

  void send_some(Transaction* transaction) {
    Dice dice(os::chance().next());
    for (uint64_t left = 1 + dice.below(8); left > 0; --left) {
      auto& topics = day_.ledger.topics();
      send(day_.ledger.new_record(topics[dice.below(topics.size())], session_, transaction));
    }
  }

  void pause() {
    const Nanos end = os::after(os::between(0, day_.pace));
    while (os::now() < end)
      rd_kafka_poll(handle_.get(), static_cast<int>((end - os::now()) / kMillisecond) + 1);
  }

  void check_fate() {
    std::array<char, 512> why{};
    if (!id_.empty() || rd_kafka_fatal_error(handle_.get(), why.data(), why.size()) == 0) return;
    // After a start a log knows only the last batch of each producer, as in Kafka, and refuses a repeat of an
    // earlier one.
    const bool has_started = std::ranges::any_of(
        day_.region.nodes, [this](const Node* node) { return node->started_at > flushed_at_; });
    if (!has_started || std::strstr(why.data(), "rewound sequence number") == nullptr)
      found("lost", "a producer gives up: {}", why.data());
    os::kill(os::current_process());
  }

  void flush() {
    const Nanos began = os::now();
    do {
      rd_kafka_flush(handle_.get(), kCallMs);
      check_fate();
    } while (rd_kafka_outq_len(handle_.get()) > 0);
    flushed_at_ = began;
  }

  bool init() {
    return call("init", [this] { return rd_kafka_init_transactions(handle_.get(), kCallMs); }) ==
           Answer::kDone;
  }

  // Each transaction also commits its own number as an offset. Returns false if the producer cannot go on.
  bool transact(std::vector<Transaction*>& history) {
    if (call("begin", [this] { return rd_kafka_begin_transaction(handle_.get()); }) != Answer::kDone)
      return false;
    Transaction& transaction = *history.emplace_back(&day_.ledger.new_transaction(id_));
    do {
      send_some(&transaction);
      pause();
    } while (os::chance().one_in(3));
    Answer answer = send_offset(std::ssize(history));
    if (answer == Answer::kDone && !os::chance().one_in(4)) {
      transaction.fate = Fate::kInDoubt;
      answer = call("commit", [this] { return rd_kafka_commit_transaction(handle_.get(), kCallMs); });
      if (answer == Answer::kDone) transaction.fate = Fate::kCommitted;
      if (answer != Answer::kMustAbort) return answer == Answer::kDone;
    }
    if (transaction.fate == Fate::kOpen) transaction.fate = Fate::kAborted;
    return answer != Answer::kFatal && call("abort", [this] {
                                         return rd_kafka_abort_transaction(handle_.get(), kCallMs);
                                       }) == Answer::kDone;
  }

 private:
  enum class Answer { kDone, kMustAbort, kFatal };

  static void on_report(rd_kafka_t*, const rd_kafka_message_t* message, void* self) {
    Record& record = *static_cast<Record*>(message->_private);
    if (message->err == 0 && message->offset >= 0)
      return static_cast<Producer*>(self)->day_.ledger.place(record, message->offset);
    say("{} is not acknowledged: {}", record, rd_kafka_err2name(message->err));
  }

  void send(Record& record) {
    const std::string id = std::to_string(record.id);
    std::array<rd_kafka_vu_t, 7> fields{};
    fields[0] = {RD_KAFKA_VTYPE_TOPIC, {.cstr = record.partition.first.c_str()}};
    fields[1] = {RD_KAFKA_VTYPE_PARTITION, {.i32 = record.partition.second}};
    fields[2] = {RD_KAFKA_VTYPE_KEY, {.mem = {record.key.data(), record.key.size()}}};
    fields[3] = {
        RD_KAFKA_VTYPE_VALUE,
        {.mem = {record.value ? record.value->data() : nullptr, record.value ? record.value->size() : 0}}};
    fields[4] = {RD_KAFKA_VTYPE_TIMESTAMP, {.i64 = record.timestamp}};
    // If it refuses the record, librdkafka 2.0 frees a single header twice.
    fields[5] = {RD_KAFKA_VTYPE_HEADERS, {.headers = rd_kafka_headers_new(1)}};
    rd_kafka_header_add(fields[5].u.headers, "id", -1, id.data(), std::ssize(id));
    fields[6] = {RD_KAFKA_VTYPE_OPAQUE, {.ptr = &record}};
    const KafkaError refused(rd_kafka_produceva(handle_.get(), fields.data(), fields.size()));
  }

  Answer send_offset(Offset offset) {
    const PartitionList offsets(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(offsets.get(), "probe", 0)->offset = offset;
    const std::unique_ptr<rd_kafka_consumer_group_metadata_t,
                          Destroy<rd_kafka_consumer_group_metadata_destroy>>
        group(rd_kafka_consumer_group_metadata_new(id_.c_str()));
    return call("send offsets", [&] {
      offsets_overdue_at_ = os::after(2 * kCallMs * kMillisecond);
      auto* error = rd_kafka_send_offsets_to_transaction(handle_.get(), offsets.get(), group.get(), kCallMs);
      offsets_overdue_at_ = os::kNever;
      return error;
    });
  }

  // After three answers that a group has no coordinator, librdkafka neither asks again nor keeps its timeout.
  // The manual says to restart such a producer.
  void end_if_offsets_hang() const {
    while (os::now() < offsets_overdue_at_) os::sleep(5 * kSecond);
    say("librdkafka hangs in send_offsets_to_transaction");
    os::kill(os::current_process());
  }

  Answer call(std::string_view what, const std::function<rd_kafka_error_t*()>& attempt) {
    for (;; os::sleep(kSecond)) {
      const KafkaError error(attempt());
      if (!error) return Answer::kDone;
      say("{}: {}", what, rd_kafka_error_string(error.get()));
      if (rd_kafka_error_txn_requires_abort(error.get()) != 0) return Answer::kMustAbort;
      if (rd_kafka_error_is_retriable(error.get()) == 0) return Answer::kFatal;
    }
  }

  Day& day_;
  const Session& session_;
  const std::string id_;
  Handle handle_;
  Nanos flushed_at_ = os::now(), offsets_overdue_at_ = os::kNever;
};

class Producers final : public Workload {
 public:
  explicit Producers(Day& day)
      : day_(day), histories_(day.has(Feature::kTransactions) ? 1 + day.dice.below(2) : 0) {
    add_topic({"orders", 3}, "");
    if (day.has(Feature::kCompaction))
      add_topic({"table", 2, true},
                "-c cleanup.policy=compact -c delete.retention.ms=30000 -c min.cleanable.dirty.ratio=0.01");
    if (day.has(Feature::kRetention))
      add_topic({"clicks", 2, false, kRetention},
                fmt::format("-c retention.ms={}", kRetention / kMillisecond));
    if (day.has(Feature::kTiering))
      add_topic({"history", 2}, "-c remote.storage.enable=true -c local.retention.bytes=1");
    threads_.push_back(&keep_client_running(day, "producer", is_running_, [this] { produce(); }));
    for (size_t i = 0; i < histories_.size(); ++i)
      threads_.push_back(&keep_client_running(day, id_of(i), is_running_, [this, i] { transact(i); }));
  }

  void await(const Ends&) override {
    const uint64_t first = day_.ledger.count();
    day_.eventually("stalled", [&] {
      for (size_t i = 0; i < histories_.size(); ++i) {
        if (last_commits_[i] < first) return id_of(i) + " commits no transaction";
      }
      return Complaint(last_flush_ < first ? "the producer's records are not acknowledged" : "");
    });
  }

  // A last producer of each transactional id ends what a killed one has left open.
  void stop() override {
    is_running_ = false;
    day_.eventually("stalled", [&] {
      return std::ranges::all_of(threads_, &os::Thread::has_ended) ? ""
                                                                   : "a producer does not come to an end";
    });
    for (size_t i = 0; i < histories_.size(); ++i) {
      day_.eventually("stalled", [&] {
        os::Process& last = os::start_process(day_.applications, id_of(i), [&] {
          return (new Producer(day_, id_of(i), true))->init() ? 0 : 1;
        });
        if (!os::wait_for_end(last, os::after(kMinute))) os::kill(last);
        return last.exit_code == 0 ? "" : id_of(i) + " cannot begin";
      });
    }
  }

  void audit() override {
    day_.eventually("lost", [&] { return check_topics(day_, day_.region); }, kStall);
    for (size_t i = 0; i < histories_.size(); ++i)
      day_.eventually("torn", [&] { return check_offset(i); }, kStall);
  }

 private:
  static std::string id_of(size_t number) { return fmt::format("txn{}", number); }

  void add_topic(const Topic& topic, const std::string& options) {
    day_.insist(day_.region, "topic create {} -p {} -c segment.ms=15000 {} --if-not-exists", topic.name,
                topic.partitions, options);
    day_.ledger.add_topic(topic);
  }

  void produce() {
    Producer& producer =
        *new Producer(day_, "", day_.has(Feature::kIdempotence));  // the end of the process closes it
    while (is_running_) {
      producer.send_some(nullptr);
      producer.pause();
      if (!os::chance().one_in(4)) continue;
      const uint64_t sent = day_.ledger.count();
      producer.flush();
      last_flush_ = sent;
    }
    producer.flush();
  }

  void transact(size_t number) {
    Producer& producer = *new Producer(day_, id_of(number), true);
    std::vector<Transaction*>& history = histories_[number];
    if (!producer.init()) return;
    for (uint64_t first = day_.ledger.count(); is_running_ && producer.transact(history);
         first = day_.ledger.count()) {
      if (history.back()->fate == Fate::kCommitted) last_commits_[number] = first;
    }
  }

  // The group has the offset of the last transaction that was committed.
  Complaint check_offset(size_t number) {
    const std::vector<Transaction*>& history = histories_[number];
    const Outcome described = day_.region.tool("group describe {} --output json", id_of(number));
    if (!described) return described.complaint();
    const Json offsets = described.json().at(0).at("offsets");
    const size_t offset = offsets.empty() ? 0 : offsets[0]["committed_offset"].get<size_t>();
    for (size_t i = std::max<size_t>(offset, 1); i <= history.size(); ++i) {
      const Fate fate = history[i - 1]->fate;
      if (i == offset ? fate == Fate::kOpen || fate == Fate::kAborted : fate == Fate::kCommitted)
        return fmt::format("the group {} has the offset {}, which does not fit transaction {}", id_of(number),
                           offset, i);
    }
    return {};
  }

  Day& day_;
  bool is_running_ = true;
  std::vector<os::Thread*> threads_;
  std::vector<std::vector<Transaction*>> histories_;
  // How many records there were when the last flush or transaction began that has succeeded.
  uint64_t last_flush_ = 0;
  std::array<uint64_t, 2> last_commits_{};
};

}  // namespace

Work run_producers(Day& day) { return std::make_unique<Producers>(day); }

}  // namespace tributary::sim::daemon
