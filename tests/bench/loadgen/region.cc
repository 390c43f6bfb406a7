#include "region.h"

#include <algorithm>
#include <thread>

#include "groups.h"
#include "sync.h"

namespace tributary::bench {

Region::Region(const Options& options) : options_(options), brokers_{options.broker} {
  for (const Address& other : options.others)
    brokers_.push_back({other.host, other.port, options.broker.security});
  if (options.replicas.size() != brokers_.size() || size_t(options.partitions) < brokers_.size())
    die("region needs an id in --replicas and a partition for each broker");
  create_topic();
  for (size_t i = 0; i < brokers_.size(); ++i) add_broker(i);
  for (int i = 0; i < options.groups; ++i) add_group(i);
  for (size_t i = 0; i < size_t(options.connections); ++i) add_writer(i);
  for (Consumer& consumer : consumers_) consumer.begin(now_ns());
  loop_.add(*this);
}

void Region::create_topic() {
  const Buffer request = create_topics_request(std::span(&options_.topic, 1), options_.partitions,
                                               options_.replicas, Leaders::kInTurns);
  if (const int16_t error = read_create_topics_error(call(brokers_.front(), request)))
    die("CreateTopics: error " + std::to_string(error));
}

void Region::add_broker(size_t index) {
  const Buffer batch = make_batch(options_.records, options_.batch_bytes);
  std::vector<TopicPartition> led;
  frames_.emplace_back();
  for (size_t p = index; p < size_t(options_.partitions); p += brokers_.size()) {
    led.push_back({options_.topic, int32_t(p)});
    frames_.back().push_back(produce_request({led.back()}, batch, options_.acks));
  }
  const ConsumeOptions consume{.targets = await_ends(brokers_[index], led),
                               .limits = options_.fetch,
                               .ends_at_end = [] { return false; }};
  for (int i = 0; i < options_.groups; ++i)
    consumers_.emplace_back(loop_, brokers_[index], consume, step_.fetched);
}

// Its coordinator is the broker that takes its commit.
void Region::add_group(int index) {
  const Buffer request = offset_commit_request({group_name(index), "", -1}, options_.topic, 0, 1, 0);
  const auto coordinates = [&](const Address& broker) {
    call(broker, find_coordinator_request(group_name(index)));  // the first one creates __consumer_offsets
    return read_commit_error(call(broker, request)) == 0;
  };
  auto found = brokers_.end();
  while ((found = std::ranges::find_if(brokers_, coordinates)) == brokers_.end())
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  coordinators_.emplace_back(loop_, *found).on_frame([this](int32_t, ByteView body) {
    if (const int16_t error = read_commit_error(body)) die("OffsetCommit: error " + std::to_string(error));
    --unanswered_;
  });
}

void Region::add_writer(size_t index) {
  Writer& writer = writers_.emplace_back(loop_, brokers_[index % brokers_.size()]);
  writer.turn = index / brokers_.size();
  writer.connection.on_frame([this, &writer](int32_t, ByteView body) {
    if (const int16_t error = read_produce_answer(body).error) die("Produce: error " + std::to_string(error));
    step_.sent.latency.add(now_ns() - writer.due.front());
    writer.due.pop_front();
    --unanswered_;
    ++step_.sent.requests;
    step_.sent.records += uint64_t(options_.records);
    step_.sent.bytes += frames_.front().front().batch_size;
  });
}

Region::Step Region::run(double rate, double seconds) {
  step_ = {};
  unsent_ = uint64_t(rate * seconds);
  interval_ = uint64_t(1e9 / rate);
  loop_.run();
  return step_;
}

void Region::begin(uint64_t now) { due_ = commit_due_ = now; }

uint64_t Region::next_tick() const { return unsent_ > 0 ? due_ : UINT64_MAX; }

// A bounded number at a time, so that answers get their turn when this program is behind.
void Region::tick(uint64_t now) {
  if (commit_due_ <= due_) commit();
  for (int i = 0; i < 16 && unsent_ > 0 && due_ <= now; ++i, --unsent_, due_ += interval_) {
    const size_t index = turn_++ % writers_.size();
    Writer& writer = writers_[index];
    const std::vector<ProduceFrame>& frames = frames_[index % brokers_.size()];
    writer.due.push_back(due_);
    writer.connection.send(frames[writer.turn++ % frames.size()].bytes);
    ++unanswered_;
  }
}

void Region::commit() {
  commit_due_ += 1'000'000'000;
  ++committed_;
  for (size_t i = 0; i < coordinators_.size(); ++i, ++unanswered_)
    coordinators_[i].send(offset_commit_request({group_name(int(i)), "", -1}, options_.topic, 0,
                                                options_.partitions, committed_));
}

bool Region::done() const {
  return unsent_ == 0 && unanswered_ == 0 &&
         step_.fetched.records >= step_.sent.records * uint64_t(options_.groups);
}

}  // namespace tributary::bench
