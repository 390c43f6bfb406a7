// `archive status` and `verify` fail whenever something is wrong, and brokers upload again what the archive
// has lost.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::archive_verify {
namespace {

void backlog_of_small_segments(Site& site) {
  use_bucket(site);
  site.settings.erase("tributary.archive.interval.ms");  // five minutes
  site.start_alone();
  site.tool("topic create orders -p 1 -c segment.ms=1 -c retention.ms=-1");
  for (const std::string& value : Words(Range{0, 80})) site.produce("orders", {value});
  EXPECT(site.files(1).segments("orders-0").size() > 70);
  site.tool("config set --broker-defaults tributary.archive.topics=orders");
  wait_for_upload("orders", 80);
  EXPECT(stored_segments("orders").size() < 20);
  site.tool("archive verify --deep");
  site.tool("restore orders --into copy --wait");
  EXPECT(site.read("copy") == Words(Range{0, 80}));
}

void one_topic_is_refused(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  deny("", "/secret/");
  for (const char* topic : {"secret", "open"}) {
    site.tool("topic create {} -p 1", topic);
    site.produce(topic, Range{0, 10});
  }
  status_says(site, 1, {"secret-0", "AccessDenied"});
  for (const int end : {20, 30, 40}) {
    site.produce("open", Range{0, 10});
    wait_for_upload("open", end);
    says(site.attempt("archive status"), 1, {"secret-0"});
  }
  site.tool("topic delete secret");
  admit_all();
  status_says(site, 0);
}

void repairs(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.interval.ms"] = "1000";
  site.form();
  create_filled(site, "orders", 3, "-p 3");
  EVENTUALLY(site.attempt("archive verify --deep"));
  for (const int lost : {0, 1, 2}) {
    lose(objects_of_hour("orders", lost));
    const Outcome done = site.attempt("archive verify");  // the leader's own comparison may have come first
    EXPECT(done || has(done.errors, fmt::format("offsets {} to {}", 100 * lost, 100 * lost + 99)));
    EVENTUALLY(site.attempt("archive verify"));
    int end = 0;
    for (const std::string& key : stored_segments("orders"))
      EXPECT(offsets_of(key).first == std::exchange(end, offsets_of(key).end));
    EXPECT(end == 300);
  }
  const std::string damaged = stored_segments("orders").at(1);
  std::string content = object_at(damaged);
  content.back() = '?';
  put_back({{damaged, content}});
  site.tool("archive verify");
  says(site.attempt("archive verify --deep"), 1, {damaged});
  THROUGHOUT(2 * kSecond, says(site.attempt("archive status"), 1, {damaged}));  // and all uploads end
  lose(keys_with({}));
  WITHIN(90 * kSecond, !keys_with({"/topic-"}).empty() && !keys_with({"/settings-"}).empty());
  wait_for_upload("orders", 300);
  EVENTUALLY(site.attempt("archive verify --deep"));
  status_says(site, 0);
  site.tool("restore orders --into copy --wait");
  EXPECT(site.read("copy") == Words(Range{0, 300}));
}

void without_leader(Site& site) {
  use_bucket(site, "orders");
  site.form();
  create_filled(site, "orders", 1, "-p 3 -r 1 -c min.insync.replicas=1");
  status_says(site, 0);
  site.stop({site.partition("orders").leader});
  status_says(site, 1, {"1 of the 3 partitions of orders"});
  says(site.attempt("archive verify"), 1, {"orders-0"});
}

const Subject kSubject("archive-verify", {SCENARIO(backlog_of_small_segments), SCENARIO(one_topic_is_refused),
                                          SCENARIO(repairs), SCENARIO(without_leader)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_verify
