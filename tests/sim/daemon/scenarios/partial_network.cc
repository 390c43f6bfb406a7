// Lines between some nodes are cut. Writes and reads go on, with default settings of brokers and clients.
#include "os/network.h"
#include "scenarios/clients.h"
#include "tributary/wire/messages/offset_fetch.h"

namespace tributary::sim::daemon::partial_network {
namespace {

// Sooner than replica.lag.time.max.ms and the clients' timeouts, which would end a wait too.
constexpr Nanos kSooner = 28 * kSecond;

// A producer of ten records a second, and a consumer of them, on a partition with this leader.
class Traffic {
 public:
  Traffic(Site& site, int leader)
      : index(site.create_led_by("orders", leader)),
        process_(os::start_process(os::current_process().machine, "traffic",
                                   [this, &site, leader] { return run(site, leader); })) {
    EVENTUALLY(has_passed(0));
    wait_for(0);
  }

  // Waits for the record that is sent after so many others.
  void wait_for(int more) const {
    const int number = sent_ + more;
    WITHIN(kSooner, has_passed(number));
  }
  // A cut may take a moment to stop writes.
  void outlast_cut_and_end() const {
    wait_for(30);
    os::kill(process_);
  }

  const int index;
  int acknowledged = 0;

 private:
  bool has_passed(int number) const { return acknowledged > number && read_ > number; }

  int run(const Site& site, int leader) {
    const Handle producer = open_client(RD_KAFKA_PRODUCER, site, leader, {}, [this](rd_kafka_conf_t* conf) {
      rd_kafka_conf_set_opaque(conf, &acknowledged);
      rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* count) {
        *static_cast<int*>(count) += message->err == 0 ? 1 : 0;
      });
    });
    const Handle consumer = open_client(RD_KAFKA_CONSUMER, site, leader);
    rd_kafka_topic_t* topic = rd_kafka_topic_new(consumer.get(), "orders", nullptr);
    rd_kafka_consume_start(topic, index, RD_KAFKA_OFFSET_BEGINNING);
    for (;; os::sleep(100 * kMillisecond)) {
      send_record(producer, {"orders", index}, {}, std::to_string(sent_++));
      rd_kafka_poll(producer.get(), 0);
      while (const Message message{rd_kafka_consume(topic, index, 0)}) read_ += message->err == 0 ? 1 : 0;
    }
  }

  int sent_ = 0, read_ = 0;
  os::Process& process_;
};

void heal(Site& site) {
  os::heal_network();
  site.wait_until_healthy();
}

void cut_from_controller(Site& site) {
  site.form();
  const int controller = site.controller(), leader = others(controller).first;
  Traffic traffic(site, leader);
  site.cut(controller, leader);
  traffic.outlast_cut_and_end();
  EXPECT(has(site.log(leader), "cannot reach the active controller"));
  // New clients that know only this broker find the others, also for a topic that it has never heard of.
  site.via(controller).tool("topic create later -r 2");
  site.via(leader).produce("later", Range{0, 10});
  EXPECT(lines_of(site.via(leader).tool(R"(consume later -g readers -o start -n 10 -f %v\n)")) ==
         Words(Range{0, 10}));
  heal(site);
}

void cut_from_all_nodes(Site& site) {
  site.form();
  const int controller = site.controller(), leader = others(controller).first,
            other = others(controller).second;
  Traffic traffic(site, leader);
  site.cut(controller, leader);
  site.cut(other, leader);
  traffic.outlast_cut_and_end();
  const auto end_via = [&](int node) {
    return Consumer{site, node, {"orders", traffic.index}}.offset_at(RD_KAFKA_OFFSET_END, 3 * kSecond);
  };
  EXPECT(end_via(other));
  const std::optional<Offset> named = end_via(leader);
  EXPECT(!named);  // the old leader would name an outdated end
}

void cut_from_one_follower(Site& site) {
  site.form();
  const int controller = site.controller(), leader = others(controller).first,
            follower = others(controller).second;
  Traffic traffic(site, leader);
  site.cut(follower, leader);
  traffic.outlast_cut_and_end();
  const Placement state = site.partition("orders", traffic.index);
  EXPECT(state.leader == leader && sorted(state.isr) == sorted(Ids{leader, controller}));
  EXPECT(has(site.log(leader), fmt::format("check the network between brokers {} and {}", leader, follower)));
  heal(site);
}

// The other direction: the follower's requests arrive, but the leader's responses do not.
void cut_towards_one_follower(Site& site) {
  site.form();
  const auto [leader, follower] = others(site.controller());
  Traffic traffic(site, leader);
  site.cut(leader, follower);
  traffic.outlast_cut_and_end();
  heal(site);
}

void cut_from_both_followers(Site& site) {
  site.separate({4}, {1, 2, 3});
  site.form({1, 2, 3, 4});
  Traffic traffic(site, 1);
  for (const int follower : {2, 3}) site.cut(1, follower);
  traffic.outlast_cut_and_end();
  EXPECT(sorted(site.partition("orders", traffic.index).isr) == Ids{2, 3});
  EXPECT(std::ranges::includes(set_of(site.read("orders", traffic.index)),
                               set_of(Range{0, traffic.acknowledged})));
  heal(site);
}

void follower_that_only_pauses_stays_in_sync(Site& site) {
  site.settings["broker.silence.timeout.ms"] = "60000";
  site.separate({4}, {1, 2, 3});
  site.form({1, 2, 3, 4});
  Traffic traffic(site, 1);
  site.pause({2});
  THROUGHOUT(10 * kSecond, !has(site.log(1), "shrinking"));
  site.resume({2});
  traffic.wait_for(0);
}

void former_coordinator_names_no_old_offset(Site& site) {
  site.settings["offsets.topic.num.partitions"] = "1";
  site.form();
  site.tool("topic create orders -p 1");
  site.produce("orders", Range{0, 10});
  site.tool("group seek readers -t orders --to-offset 1");
  site.place("__consumer_offsets", {1, 2, 3});
  client::Cluster former({client::parse_addresses(site.address(1)).value(), std::chrono::seconds(5)});
  const auto error_of_former = [&former] {
    wire::OffsetFetchRequest request;
    request.groups.emplace_back().group_id = "readers";
    return former.ask<wire::OffsetFetchResponse>(1, request).value()->groups.at(0).error_code;
  };
  EVENTUALLY(error_of_former() == ErrorCode::kNone);
  for (const int other : {2, 3}) site.cut(other, 1);
  EVENTUALLY(site.via(2).attempt("group seek readers -t orders --to-offset 2 --timeout 2s") &&
             site.via(2).partition("__consumer_offsets").leader != 1);
  EXPECT(error_of_former() != ErrorCode::kNone);
}

const Subject kSubject("partial-network",
                       {SCENARIO(cut_from_controller), SCENARIO(cut_from_all_nodes),
                        SCENARIO(cut_from_one_follower), SCENARIO(cut_towards_one_follower),
                        SCENARIO(cut_from_both_followers), SCENARIO(follower_that_only_pauses_stays_in_sync),
                        SCENARIO(former_coordinator_names_no_old_offset)});

}  // namespace
}  // namespace tributary::sim::daemon::partial_network
