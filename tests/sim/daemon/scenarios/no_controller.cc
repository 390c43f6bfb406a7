// Without an active controller, new consumers read from the start, from a time and from the end, and new
// producers write.
#include "scenarios/clients.h"

namespace tributary::sim::daemon::no_controller {
namespace {

// A partition with 100 records, whose leader has lost the controller.
class Orphan {
 public:
  Orphan(Site& site, int leader)
      : index(site.create_led_by("orders", leader)), consumer{site, leader, {"orders", index}}, site_(site) {
    site.produce("orders", Range{0, 50}, index);
    middle_ = wall_ms() + 1;
    site.produce("orders", Range{50, 100}, index);
  }

  void expect_reads_from_start_and_time() const {
    EVENTUALLY(site_.metric(consumer.via, "tributary_controller_silence_seconds") > 4);
    EXPECT(consumer.read_from(RD_KAFKA_OFFSET_BEGINNING) == Words(Range{0, 100}));
    EXPECT(consumer.read_from(consumer.offset_at(middle_).value()) == Words(Range{50, 100}));
  }
  void expect_last_ten() const {
    EXPECT(consumer.read_from(RD_KAFKA_OFFSET_TAIL(10)) == Words(Range{90, 100}));
  }
  void expect_all_reads() const {
    expect_reads_from_start_and_time();
    expect_last_ten();
    EXPECT(consumer.read_from(RD_KAFKA_OFFSET_END).empty());
    EXPECT(site_.via(consumer.via).read("orders", index) == Words(Range{0, 100}));
  }

  const int index;
  const Consumer consumer;

 private:
  Site& site_;
  TimestampMs middle_ = 0;
};

void controllers_of_their_own_are_killed(Site& site) {
  site.separate({1, 2, 3}, {4, 5, 6});
  site.form({1, 2, 3, 4, 5, 6});
  const Orphan orphan(site, 4);
  site.kill({1, 2, 3});
  orphan.expect_all_reads();
  site.pause({5});  // alone, it could not have committed anything
  orphan.expect_last_ten();
  site.resume({5});
  site.produce("orders", {"100"}, orphan.index);
}

void first_idempotent_producer_comes_afterwards(Site& site) {
  site.separate({1, 2, 3}, {4, 5, 6});
  site.form({1, 2, 3, 4, 5, 6});
  site.tool("topic create orders -p 1");
  for (const int node : {4, 5, 6}) site.via(node).partitions("orders");
  site.kill({1, 2, 3});
  site.produce("orders", Range{0, 10});
  site.expect_records("orders", Range{0, 10});
}

void two_of_three_nodes_are_killed(Site& site) {
  site.form();
  const int survivor = site.controller() % 3 + 1;
  const Orphan orphan(site, survivor);
  site.kill({others(survivor).first, others(survivor).second});
  orphan.expect_all_reads();
}

// They may have taken over, so the end of the partition is not known.
void two_of_three_nodes_hang(Site& site) {
  site.form();
  const int survivor = site.controller() % 3 + 1;
  const Orphan orphan(site, survivor);
  site.pause({others(survivor).first, others(survivor).second});
  orphan.expect_reads_from_start_and_time();
  EXPECT(lines_of(site.via(survivor).tool(R"(consume orders -p {} -o start -n 100 -f %v\n)", orphan.index)) ==
         Words(Range{0, 100}));
}

void broker_stops_while_requests_wait(Site& site) {
  site.form();
  const int broker = others(site.controller()).first;
  site.pause({others(broker).first, others(broker).second});
  for (const char* line : {"topic create a", "topic create b", "group describe c"})
    site.via(broker).begin("{}", line);
  os::sleep(500 * kMillisecond);
  site.stop({broker});
}

const Subject kSubject("no-controller",
                       {SCENARIO(controllers_of_their_own_are_killed),
                        SCENARIO(first_idempotent_producer_comes_afterwards),
                        SCENARIO(two_of_three_nodes_are_killed), SCENARIO(two_of_three_nodes_hang),
                        SCENARIO(broker_stops_while_requests_wait)});

}  // namespace
}  // namespace tributary::sim::daemon::no_controller
