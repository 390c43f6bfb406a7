// Sends advertising bids to the regions at a fixed rate. It reads each of them back there, and the winning
// ones in the centre. It prints its counts as a line of JSON each second, until it is killed.
//
// Standard input has the plan: {"rate", "seconds", "warm_up", "age_ms", "partitions", "centre": CLIENT,
// "regions": [{"producer": CLIENT, "consumer": CLIENT, "batch", "schemas": [ID, ID]}]}. A CLIENT is an object
// with settings of librdkafka. The bids are Avro, and the ids are those of bid-1.avsc and bid-2.avsc in that
// region.
#include <fmt/format.h>
#include <librdkafka/rdkafkacpp.h>

#include <iostream>
#include <thread>

#include "tributary/base/assert.h"
#include "tributary/base/clock.h"
#include "tributary/base/json.h"
#include "tributary/base/random.h"
#include "tributary/formats/avro_encoding.h"

namespace {

using nlohmann::json;
using namespace tributary;

constexpr size_t kBidBytes = 380, kIdBytes = 5;
constexpr uint64_t kOneWinIn = 10;
constexpr int64_t kLongestDelayMs = 60'000;

// Knows which numbers it has seen.
struct Tally {
  std::vector<bool> seen;
  uint64_t distinct = 0, doubled = 0;

  void add(uint64_t number) {
    if (number >= seen.size()) seen.resize(2 * number + 1);
    ++(seen[number] ? doubled : distinct);
    seen[number] = true;
  }
};

struct Delays {
  std::vector<uint64_t> by_ms = std::vector<uint64_t>(kLongestDelayMs + 1);
  uint64_t count = 0;
  int64_t recent_most = 0;

  void add(int64_t ms, bool is_warm) {
    recent_most = std::max(recent_most, ms);
    if (!is_warm) return;
    ++by_ms[static_cast<size_t>(std::clamp<int64_t>(ms, 0, kLongestDelayMs))];
    ++count;
  }
  size_t percentile(uint64_t percent) const {
    size_t ms = 0;
    for (uint64_t below = by_ms[0]; below * 100 < count * percent;) below += by_ms[++ms];
    return ms;
  }
};

struct Region : RdKafka::DeliveryReportCb {
  std::unique_ptr<RdKafka::Producer> producer;
  std::unique_ptr<RdKafka::KafkaConsumer> consumer;
  std::array<int32_t, 2> schemas{};
  uint64_t batch = 1;  // each partition in turn gets so many bids
  uint64_t sent = 0, acknowledged = 0, failed = 0;
  Tally read, wins;
  Delays delays;

  void dr_cb(RdKafka::Message& message) override {
    ++(message.err() == RdKafka::ERR_NO_ERROR ? acknowledged : failed);
  }

  json counts() {
    return {{"sent", sent},
            {"acknowledged", acknowledged},
            {"failed", failed},
            {"read", read.distinct},
            {"won", (sent + kOneWinIn - 1) / kOneWinIn},
            {"in_centre", wins.distinct},
            {"doubled", read.doubled + wins.doubled},
            {"p50_ms", delays.percentile(50)},
            {"p99_ms", delays.percentile(99)},
            {"recent_most_ms", std::exchange(delays.recent_most, 0)}};
  }
};

template <typename Client>
std::unique_ptr<Client> make_client(const json& settings, RdKafka::DeliveryReportCb* reports = nullptr) {
  const std::unique_ptr<RdKafka::Conf> conf(RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string error;
  for (const auto& [name, value] : settings.items()) conf->set(name, value.get<std::string>(), error);
  if (reports != nullptr) conf->set("dr_cb", reports, error);
  std::unique_ptr<Client> client(Client::create(conf.get(), error));
  TRIBUTARY_ASSERT(client && error.empty(), "{}", error);
  return client;
}

std::unique_ptr<RdKafka::KafkaConsumer> make_consumer(const json& settings) {
  auto consumer = make_client<RdKafka::KafkaConsumer>(settings);
  consumer->subscribe({"bids"});
  return consumer;
}

// So many that a codec seldom finds the same ones twice.
std::string random_digits() {
  Random random(1);
  std::string digits;
  while (digits.size() < (16 << 20)) fmt::format_to(std::back_inserter(digits), "{:016x}", random.next());
  return digits;
}

// The same arguments give the same bytes, so a reader can compare them all. The versions of the schema take
// turns, as in an upgrade of the bidders.
std::string bid_bytes(size_t region, uint64_t number, const std::array<int32_t, 2>& schemas) {
  uint64_t mix = (number + 1) * 0x9e3779b97f4a7c15ULL + region;
  const auto next = [&] { return (mix = mix * 6364136223846793005ULL + 1442695040888963407ULL) >> 16; };
  const size_t version = number / kOneWinIn % 2;
  std::vector<uint8_t> bid(kIdBytes);
  bid.reserve(kBidBytes);
  store_be(&bid[1], schemas[version]);
  const auto put_number = [&](uint64_t value) { formats::put_long(bid, static_cast<int64_t>(value)); };
  const auto put_text = [&](std::string_view text) { formats::put_bytes(bid, as_bytes(text)); };
  put_number(region);
  put_number(number);
  put_number(number % kOneWinIn == 0 ? 0 : 1);
  put_text(fmt::format("{:012x}", next()));
  put_number(next() % 5000);
  std::array<uint8_t, 2> price{};
  store_be(price.data(), static_cast<uint16_t>(number % 9000));
  formats::put_bytes(bid, price);
  if (version == 1) put_text("EUR");
  put_text(fmt::format("news-{}.example", next() % 20000));
  put_number(300);
  put_number(250);
  static const std::string kTokens = random_digits();
  const size_t length = kBidBytes - bid.size() - 2;  // the length itself takes two bytes
  put_text(std::string_view(kTokens).substr(next() % (kTokens.size() - length), length));
  return std::string(as_text(bid));
}

class Auction {
 public:
  explicit Auction(const json& plan)
      : rate_(plan.at("rate")),
        total_(rate_ * plan.at("seconds").get<uint64_t>()),
        warm_up_(rate_ * plan.at("warm_up").get<uint64_t>()),
        partitions_(plan.at("partitions")),
        age_ms_(plan.at("age_ms")),
        regions_(plan.at("regions").size()),
        centre_(make_consumer(plan.at("centre"))) {
    for (size_t i = 0; i < regions_.size(); ++i) {
      regions_[i].producer = make_client<RdKafka::Producer>(plan["regions"][i].at("producer"), &regions_[i]);
      regions_[i].consumer = make_consumer(plan["regions"][i].at("consumer"));
      plan["regions"][i].at("schemas").get_to(regions_[i].schemas);
      plan["regions"][i].at("batch").get_to(regions_[i].batch);
    }
  }

  [[noreturn]] void run() {
    for (int64_t printed_ms = 0;; std::this_thread::sleep_for(std::chrono::milliseconds(2))) {
      const int64_t now = clock_.wall_ms();
      if (began_ms_ == 0 && is_centre_assigned()) began_ms_ = now;
      while (began_ms_ != 0 && sent_ < total_ && due_ms(sent_) <= now && send_next()) ++sent_;
      for (Region& region : regions_) {
        region.producer->poll(0);
        read(*region.consumer);
      }
      read(*centre_);
      if (now - printed_ms < 1000) continue;
      printed_ms = now;
      print();
    }
  }

 private:
  bool is_centre_assigned() {
    std::vector<RdKafka::TopicPartition*> partitions;
    centre_->assignment(partitions);
    const bool is_assigned = !partitions.empty();
    RdKafka::TopicPartition::destroy(partitions);
    return is_assigned;
  }

  // Delays count from this time, so they include the time by which this program is late.
  int64_t due_ms(uint64_t bid) const { return began_ms_ + static_cast<int64_t>(bid * 1000 / rate_); }

  bool send_next() {
    const size_t index = sent_ % regions_.size();
    Region& region = regions_[index];
    std::string bid = bid_bytes(index, region.sent, region.schemas);
    const auto partition = static_cast<int32_t>(region.sent / region.batch % partitions_);
    const auto code = region.producer->produce("bids", partition, RdKafka::Producer::RK_MSG_COPY, bid.data(),
                                               bid.size(), nullptr, 0, due_ms(sent_) - age_ms_, nullptr);
    if (code == RdKafka::ERR__QUEUE_FULL) return false;
    if (code != RdKafka::ERR_NO_ERROR) ++region.failed;
    ++region.sent;
    return true;
  }

  void read(RdKafka::KafkaConsumer& consumer) {
    for (;;) {
      const std::unique_ptr<RdKafka::Message> message(consumer.consume(0));
      if (message->err() == RdKafka::ERR__TIMED_OUT) return;
      if (message->err() != RdKafka::ERR_NO_ERROR) {
        fmt::print(stderr, "{}\n", message->errstr());
      } else if (!count({static_cast<const char*>(message->payload()), message->len()}, consumer)) {
        ++wrong_;
      }
    }
  }

  // Returns false if nobody has sent this record, or if it should not have come to this consumer.
  bool count(std::string_view bid, const RdKafka::KafkaConsumer& consumer) {
    if (bid.size() != kBidBytes) return false;
    formats::AvroInput fields(as_bytes(bid).subspan(kIdBytes));
    const auto index = static_cast<uint64_t>(fields.take_long()),
               number = static_cast<uint64_t>(fields.take_long());
    if (index >= regions_.size() || number >= regions_[index].sent ||
        bid != bid_bytes(index, number, regions_[index].schemas))
      return false;
    Region& region = regions_[index];
    if (&consumer == region.consumer.get()) {
      region.read.add(number);
      return true;
    }
    region.wins.add(number);
    const uint64_t among_all = number * regions_.size() + index;
    region.delays.add(clock_.wall_ms() - due_ms(among_all), among_all >= warm_up_);
    return &consumer == centre_.get() && number % kOneWinIn == 0;
  }

  void print() {
    json line = {{"unsent", total_ - sent_}, {"wrong", wrong_}};
    for (Region& region : regions_) line["regions"].push_back(region.counts());
    fmt::print("{}\n", json_text(line));
    std::fflush(stdout);
  }

  SystemClock clock_;
  const uint64_t rate_, total_, warm_up_;
  const uint64_t partitions_;
  const int64_t age_ms_;  // of the records' timestamps
  std::vector<Region> regions_;
  std::unique_ptr<RdKafka::KafkaConsumer> centre_;
  int64_t began_ms_ = 0;
  uint64_t sent_ = 0, wrong_ = 0;
};

}  // namespace

int main() {
  std::string plan;
  std::getline(std::cin, plan);
  Auction(read_json(plan)).run();
}
