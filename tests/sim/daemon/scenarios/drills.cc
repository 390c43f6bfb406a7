// A region fails over and back under load. Producers write to both clusters all the time, as if nobody had
// told them. Brokers crash, the clusters lose contact, and the operator kills, repeats and misdirects
// commands. In the end, every acknowledged record is in the topic or in a side topic, exactly once, and the
// region's consumers have skipped no record of the topic.
#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/epoch_reader.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::drills {
namespace {

constexpr int kSteps = 6, kSharedKeys = 4;
const Words kTopics = {"orders", "budgets"};  // the second one is compacted

int below(int bound) { return static_cast<int>(os::chance().below(static_cast<uint64_t>(bound))); }
std::string name_in(const std::string& cluster, const std::string& topic) {
  return cluster == "eu" ? topic : "eu." + topic;
}

struct Sent {
  enum class Fate { kUnknown, kOwed, kForbidden };
  std::string topic;
  bool has_own_key = true;  // otherwise a later record may replace it
  Fate fate = Fate::kUnknown;
};

class Drill {
 public:
  explicit Drill(Site& site) : site_(site), platform_(site) {
    site.settings["log.cleaner.backoff.ms"] = "1000";
    Json& topics = platform_.cluster("eu")["topics"];
    topics["orders"] = {{"partitions", 2}};
    topics["budgets"] = {
        {"partitions", 1},
        {"config",
         {{"cleanup.policy", "compact"}, {"segment.ms", 2000}, {"min.cleanable.dirty.ratio", 0.01}}}};
    platform_.link()["flows"][1]["topics"] = kTopics;
    platform_.link()["group_sync_ms"] = 1000;
  }

  void play() {
    platform_.begin();
    platform_.at("eu").produce_with_keys("budgets", Words(kSharedKeys, "first"));
    for (const char* group : {"members", "assigned"})
      platform_.at("eu").tool("group seek {} --to-offset 0 -t orders", group);
    for (const std::string cluster : {"eu", "central"}) {
      keep_running(is_loaded_, [this, cluster] { produce(cluster); });
      keep_running(is_loaded_, [this, cluster] { transact(cluster); });
    }
    keep_running(is_reading_, [this] { consume_as_member(); });
    for (const int32_t partition : {0, 1})
      keep_running(is_reading_, [this, partition] { consume_assigned(partition); });
    os::Thread& faults = os::start_thread(os::current_process(), [this] { make_faults(); });
    for (int step = 0; step < kSteps; ++step) {
      os::sleep(below(2000) * kMillisecond);
      act();
    }
    has_faults_ = false;
    os::join(faults);
    return_to_the_region();
    is_loaded_ = false;
    EVENTUALLY(running_ == 3);
    judge();
    is_reading_ = false;
    EVENTUALLY(running_ == 0);
  }

 private:
  Operator at(const std::string& name) const { return platform_.at(name); }

  // ---- applications

  void keep_running(const bool& is_wanted, std::function<void()> work) {
    ++running_;
    os::start_thread(os::current_process(), [this, &is_wanted, work = std::move(work)] {
      while (is_wanted) {
        os::wait_for_end(os::start_process(os::current_process().machine, "application", [&work] {
          work();
          return 0;
        }));
        os::sleep(below(500) * kMillisecond);
      }
      --running_;
    });
  }

  std::string bootstrap_of(const std::string& cluster) const {
    Words addresses;
    for (const int node : Platform::nodes(cluster)) addresses.push_back(site_.address(node));
    return fmt::to_string(fmt::join(addresses, ","));
  }

  Handle open(rd_kafka_type_t type, const std::string& cluster, Settings settings,
              const std::function<void(rd_kafka_conf_t*)>& configure = nullptr) const {
    settings.insert({{"bootstrap.servers", bootstrap_of(cluster)}, {"reconnect.backoff.max.ms", "1000"}});
    return open_client(type, site_, 1, std::move(settings), configure);
  }

  // Returns the number of the record.
  int send(const Handle& producer, const std::string& cluster, const std::string& topic) {
    const auto number = static_cast<int>(sent_.size());
    sent_.push_back({topic, topic == "orders" || below(2) == 0});
    const std::string name = name_in(cluster, topic), value = fmt::format("<value-{}>", number);
    const std::string key = sent_.back().has_own_key ? value : std::to_string(below(kSharedKeys));
    const std::array<rd_kafka_vu_t, 4> fields = {
        {{RD_KAFKA_VTYPE_TOPIC, {.cstr = name.c_str()}},
         {RD_KAFKA_VTYPE_PARTITION, {.i32 = topic == "orders" ? below(2) : 0}},
         {RD_KAFKA_VTYPE_KEY, {.mem = {const_cast<char*>(key.data()), key.size()}}},
         {RD_KAFKA_VTYPE_VALUE, {.mem = {kept_.emplace_back(value).data(), value.size()}}}}};
    const KafkaError refused(rd_kafka_produceva(producer.get(), fields.data(), fields.size()));
    return number;
  }

  // Without retries, no record is written twice.
  void produce(const std::string& cluster) {
    const Handle producer = open(
        RD_KAFKA_PRODUCER, cluster, {{"retries", "0"}, {"message.timeout.ms", "3000"}},
        [this](rd_kafka_conf_t* conf) {
          rd_kafka_conf_set_opaque(conf, this);
          rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* drill) {
            if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return;
            static_cast<Drill*>(drill)->fate_of(number_in(*message)) = Sent::Fate::kOwed;
          });
        });
    for (; is_loaded_; os::sleep(below(200) * kMillisecond)) {
      send(producer, cluster, kTopics.at(below(3) == 0 ? 1 : 0));
      rd_kafka_poll(producer.get(), 0);
    }
    rd_kafka_flush(producer.get(), 5'000);
  }

  void transact(const std::string& cluster) {
    const Handle producer = open(RD_KAFKA_PRODUCER, cluster,
                                 {{"transactional.id", "teller"}, {"transaction.timeout.ms", "5000"}});
    if (KafkaError(rd_kafka_init_transactions(producer.get(), 5'000))) return;
    while (is_loaded_ && !KafkaError(rd_kafka_begin_transaction(producer.get()))) {
      Ids numbers;
      for (int count = 1 + below(3); count > 0; --count, os::sleep(below(600) * kMillisecond))
        numbers.push_back(send(producer, cluster, "orders"));
      const bool commits = below(4) > 0;
      for (const int number : numbers)
        fate_of(number) = commits ? Sent::Fate::kUnknown : Sent::Fate::kForbidden;
      if (KafkaError(
              (commits ? rd_kafka_commit_transaction : rd_kafka_abort_transaction)(producer.get(), 5'000)))
        return;
      for (const int number : commits ? numbers : Ids()) fate_of(number) = Sent::Fate::kOwed;
    }
  }

  // Both end now and then, so that their groups' offsets count. If these are out of range, they skip to the
  // end.
  void consume_as_member() {
    const Handle consumer = open(RD_KAFKA_CONSUMER, "eu",
                                 {{"group.id", "members"},
                                  {"auto.offset.reset", "latest"},
                                  {"enable.auto.offset.store", "false"},
                                  {"auto.commit.interval.ms", "700"},
                                  {"session.timeout.ms", "6000"},
                                  {"heartbeat.interval.ms", "1000"}});
    const PartitionList list(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(list.get(), "orders", RD_KAFKA_PARTITION_UA);
    EXPECT(rd_kafka_subscribe(consumer.get(), list.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
    for (const Nanos end = os::after((5 + below(20)) * kSecond); is_reading_ && os::now() < end;) {
      const Message message(rd_kafka_consumer_poll(consumer.get(), 200));
      if (!message || message->err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
      read_["members"].insert(number_in(*message));
      rd_kafka_offset_store(message->rkt, message->partition, message->offset);
    }
    rd_kafka_consumer_close(consumer.get());
  }

  void consume_assigned(int32_t partition) {
    EpochReader reader(bootstrap_of("eu"), "assigned", {"orders", partition});
    for (const Nanos end = os::after((1 + below(20)) * kSecond); is_reading_ && os::now() < end;
         os::sleep(below(600) * kMillisecond)) {
      for (const int number : numbers_in(reader.poll())) read_["assigned"].insert(number);
      os::sleep(below(10) == 0 ? below(3000) * kMillisecond : 0);
      if (below(3) == 0) reader.commit();
    }
  }

  static int number_in(const rd_kafka_message_t& message) {
    return numbers_in({static_cast<const char*>(message.payload), message.len}).at(0);
  }
  Sent::Fate& fate_of(int number) { return sent_.at(static_cast<size_t>(number)).fate; }

  // ---- faults and the operator

  void make_faults() {
    for (os::sleep(below(3000) * kMillisecond); has_faults_; os::sleep(below(5000) * kMillisecond)) {
      const int kind = below(5);
      const Ids victims = kind == 0 ? Platform::nodes("eu") : kind == 1 ? Ids() : Ids{1 + below(6)};
      site_.kill(victims);
      for (const int from : kind == 1 ? Platform::nodes("eu") : Ids())
        for (const int to : Platform::nodes("central")) site_.cut(from, to);
      os::sleep(below(5000) * kMillisecond);
      os::heal_network();
      site_.start(victims);
    }
  }

  // Any command may fail, or be killed.
  void act() {
    const Nanos lifetime = below(3) == 0 ? below(2500) * kMillisecond : 15 * kSecond;
    const auto in = [&](const char* cluster, const std::string& line) {
      run_tool(
          words_of(fmt::format("tributary {} -X {}", line,
                               site_.address(Platform::nodes(cluster).at(static_cast<size_t>(below(3)))))),
          {}, lifetime);
    };
    const std::string topic = kTopics.at(static_cast<size_t>(below(2)));
    const std::function<void()> commands[] = {
        [&] { platform_.run("failover", "eu", lifetime); },
        [&] { platform_.run("failover", "eu", lifetime); },
        [&] { platform_.run("failover", "eu --handover", lifetime); },
        [&] { platform_.run("failback", "eu", lifetime); },
        [&] { platform_.run("failback", "eu", lifetime); },
        [&] { platform_.run("failback", "eu --force", lifetime); },
        [&] { in("central", "link failover eu"); },
        [&] { in("eu", "link failback central"); },
        [&] { in("central", "link failback eu --topic eu." + topic); },
        [&] { in("eu", "link failover central --topic " + topic); },
        [&] { in("eu", "link failover central --replace"); },
        [&] { in("eu", "link promote central"); },
        [&] { in("central", "link resume eu --topic eu." + topic); },
        [&] { in("eu", "config unset --broker-defaults tributary.failback." + topic); }};
    commands[below(std::size(commands))]();
  }

  bool is_mirror(const std::string& cluster, const std::string& topic) const {
    return has(at(cluster)
                   .attempt("config get --broker-defaults tributary.mirror.{}", name_in(cluster, topic))
                   .output,
               R"("state":"mirror")");
  }

  // Where the operator's mistakes have made the direction unclear, the messages say what to do.
  void return_to_the_region() const {
    for (const char* name : {"eu", "central"}) at(name).wait_for_brokers(3);
    wait_until("the region has its topics again", 4 * kPatience, [&] {
      const Outcome back = platform_.run("failback", "eu", 30 * kSecond);
      for (const std::string& topic : back ? Words() : kTopics) {
        if (has(back.errors, topic + " is a mirror in both"))
          at("eu").attempt("link failover central --topic {}", topic);
        if (has(back.errors, topic + " cannot become a mirror again: it was promoted"))
          at("eu").attempt("link failback central --topic {}", topic);
        if (has(back.errors, "hand-over of " + topic + " has not finished"))
          platform_.run("failover", "eu --handover", 30 * kSecond);
        if (has(back.errors, "failover of " + topic + " has not finished"))
          platform_.run("failover", "eu", 30 * kSecond);
      }
      if (!back) unmet(back.complaint());
      os::sleep(3 * kSecond);  // an order may still be on its way
      return std::ranges::all_of(kTopics,
                                 [this](const std::string& topic) {
                                   return !is_mirror("eu", topic) && is_mirror("central", topic);
                                 }) &&
             platform_.run("status");
    });
  }

  // ---- the end

  Ids numbers_at(const std::string& cluster, const std::string& topic) const {
    return sorted(numbers_in(at(cluster).tool(R"(consume {} -o :end --read-committed -f %v\n)", topic)));
  }

  // Returns the records of all side topics of this kind.
  Ids side_records(const std::string& kind) const {
    Ids all;
    for (const char* cluster : {"eu", "central"}) {
      for (const Json& topic : at(cluster).json("topic list")) {
        if (!has(topic.at("name").get<std::string>(), kind)) continue;
        std::ranges::copy(numbers_at(cluster, topic.at("name")), std::back_inserter(all));
      }
    }
    return all;
  }

  std::map<std::string, std::string> last_budgets(const std::string& cluster) const {
    std::map<std::string, std::string> values;
    for (const std::string& line :
         lines_of(at(cluster).tool(R"(consume {} -o :end -f '%k %v\n')", name_in(cluster, "budgets"))))
      values[line.substr(0, line.find(' '))] = line.substr(line.find(' '));
    return values;
  }

  void judge() {
    os::sleep(7 * kSecond);  // until the last transaction has timed out
    EVENTUALLY(numbers_at("eu", "orders") == numbers_at("central", "eu.orders"));
    EVENTUALLY(last_budgets("eu") == last_budgets("central"));
    const Ids orders = numbers_at("eu", "orders"), kept = sorted(side_records(".kept-"));
    Ids all = side_records(".saved-");
    say("{} records were sent, {} are orders, and {} were saved", sent_.size(), orders.size(), all.size());
    for (const Ids& some : {orders, numbers_at("eu", "budgets")})
      all.insert(all.end(), some.begin(), some.end());
    std::ranges::sort(all);
    for (int number = 0; number < std::ssize(sent_); ++number) {
      const Sent& one = sent_[static_cast<size_t>(number)];
      const auto count = std::ranges::equal_range(all, number).size();
      if (count == 0 && one.fate == Sent::Fate::kOwed && one.has_own_key &&
          !std::ranges::binary_search(kept, number))
        found("lost", "the record {} of {}", number, one.topic);
      if (count > 0 && one.fate == Sent::Fate::kForbidden)
        found("changed", "the record {} was aborted", number);
      if (count > 1) found("doubled", "the record {} of {}", number, one.topic);
    }
    for (const std::string group : {"members", "assigned"}) {
      wait_until("the consumers have read all orders", kPatience, [&] {
        Ids skipped;
        std::ranges::set_difference(orders, read_[group], std::back_inserter(skipped));
        if (!skipped.empty()) unmet(fmt::format("the group {} lacks {}", group, skipped));
        return true;
      });
    }
  }

  Site& site_;
  Platform platform_;
  bool is_loaded_ = true, is_reading_ = true, has_faults_ = true;
  int running_ = 0;                            // applications
  std::vector<Sent> sent_;                     // by number
  std::deque<std::string> kept_;               // the values, which librdkafka does not copy
  std::map<std::string, std::set<int>> read_;  // by group
};

void under_load(Site& site) { Drill(site).play(); }

const Subject kSubject("drills", {SCENARIO(under_load)});

}  // namespace
}  // namespace tributary::sim::daemon::drills
