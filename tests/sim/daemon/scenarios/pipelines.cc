// Workloads of a data pipeline that the random features do not have: records that a filter cannot read, flows
// that begin inside a batch, and a consume-transform-produce job.
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::pipelines {
namespace {

void restart_some_broker(Site& site, const Platform& platform, const std::string& name) {
  const int node = Platform::nodes(name).at(os::chance().below(3));
  os::sleep(os::between(0, 20 * kMillisecond));
  site.kill({node});
  site.start({node});
  platform.at(name).wait_until_healthy();
}

// A dead letter may be written twice if its leader fails, but never not at all.
void unreadable_records_become_dead_letters(Site& site) {
  Platform platform(site);
  platform.link()["flows"][0].update(
      {{"filter", R"(json("/n") >= 0)"}, {"unparsable", "dead-letter"}, {"dead_letter", "letters"}});
  platform.begin();
  Words readable, unreadable;
  for (int round = 0; round < 6; ++round) {
    Words values;
    for (int number = 10 * round; number < 10 * round + 10; ++number) {
      const bool is_json = os::chance().below(3) > 0;
      values.push_back(is_json ? fmt::format(R"({{"n":{}}})", number) : fmt::format("<value-{}>", number));
      (is_json ? readable : unreadable).push_back(values.back());
    }
    platform.at("eu").produce("bids", values, round % 2);
    if (round % 2 == 1) restart_some_broker(site, platform, "central");
  }
  EVENTUALLY(platform.values("central", "bids") == sorted(readable));
  EXPECT(set_of(platform.values("central", "letters")) == set_of(unreadable));
}

// The batches are large and without a filter, so that the link may copy them unread.
void flow_resumes_inside_a_batch(Site& site) {
  Platform platform(site);
  platform.link()["flows"][0].erase("filter");
  platform.link()["flows"][0]["lost"] = "gap";
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  Words expected;
  for (int first = 0; first < 300; first += 100) {
    const int begin = first + 1 + static_cast<int>(os::chance().below(98));
    centre.tool("link pause eu");
    os::sleep(kSecond);
    eu.produce("bids", Range{first, first + 100, 200});
    eu.tool("topic trim-prefix bids -p 0 -o {} --no-confirm", begin);
    centre.tool("link resume eu");
    std::ranges::copy(Words(Range{begin, first + 100, 200}), std::back_inserter(expected));
    centre.expect_records("bids", expected);
  }
}

// Returns the offsets of the records that the member gets within that time.
Ids poll_numbers(const Handle& member, Nanos time) {
  Ids numbers;
  for (const Nanos end = os::after(time); os::now() < end;) {
    const Message message(rd_kafka_consumer_poll(member.get(), 100));
    if (message && message->err == RD_KAFKA_RESP_ERR_NO_ERROR)
      numbers.push_back(static_cast<int>(message->offset));
  }
  return numbers;
}

// A job has sent its output and its offsets, and has not ended the transaction, when its partition moves to
// another member. That one must wait, or it would transform the same input again.
void job_is_rebalanced_during_a_commit(Site& site) {
  site.form();
  site.tool("topic create input output -p 1");
  Ids expected;
  for (int round = 0, next = 0; round < 4; ++round) {
    site.produce("input", Range{10 * round, 10 * round + 10});
    Teller job(site, fmt::format("job-{}", round));
    const int until = 10 * round + 5;
    for (int number = next; number < until; ++number) job.send("output", number);
    job.send_offset("jobs", "input", until);

    const Handle member = open_client(RD_KAFKA_CONSUMER, site, 1,
                                      {{"group.id", "jobs"},
                                       {"isolation.level", "read_committed"},
                                       {"enable.auto.commit", "false"},
                                       {"auto.offset.reset", "earliest"}});
    const PartitionList topics(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(topics.get(), "input", RD_KAFKA_PARTITION_UA);
    EXPECT(rd_kafka_poll_set_consumer(member.get()) == 0 &&
           rd_kafka_subscribe(member.get(), topics.get()) == 0);
    Ids taken = poll_numbers(member, 8 * kSecond);
    os::chance().below(3) == 0 && round > 0 ? job.abort() : job.commit();
    std::ranges::copy(poll_numbers(member, 5 * kSecond), std::back_inserter(taken));
    EXPECT(rd_kafka_consumer_close(member.get()) == 0);

    next = 10 * round + 10;
    for (const int number : taken) job.send("output", number);
    job.send_offset("jobs", "input", next).commit();
    while (std::ssize(expected) < next) expected.push_back(static_cast<int>(expected.size()));
  }
  EVENTUALLY(numbers_in(site.tool("consume output -o :end --read-committed -f %v")) == expected);
}

const Subject kSubject("pipelines",
                       {SCENARIO(unreadable_records_become_dead_letters),
                        SCENARIO(flow_resumes_inside_a_batch), SCENARIO(job_is_rebalanced_during_a_commit)});

}  // namespace
}  // namespace tributary::sim::daemon::pipelines
