// What operators do by mistake loses no archived record in silence: deletions, and commands that are given
// twice.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::archive_mistakes {
namespace {

void uploads_come_before_deletions(Site& site) {
  use_bucket(site, ".*");
  site.settings["tributary.archive.interval.ms"] = "4000";
  site.start_alone();
  create_filled(site, "expired", 1, "-c retention.ms=1000");
  leave_disks(site, "expired", 100);
  site.tool("topic create trimmed -p 1");
  site.produce("trimmed", Range{0, 100});
  site.tool("topic trim-prefix trimmed -o 50 --no-confirm");
  says(site.attempt("restore trimmed --into copy --wait --include-deleted"), 0, {"restored 100 records"});
}

void followers_keep_what_waits(Site& site) {
  use_bucket(site, "expired");
  site.settings.erase("tributary.archive.interval.ms");
  site.form();
  site.tool("topic create expired -p 1 -c retention.ms=1000");
  write_hour(site, "expired", 0);
  const auto keeps = [&](int node) { return site.files(node).exists("expired-0/00000000000000000000.log"); };
  THROUGHOUT(3 * kSecond, keeps(1) && keeps(2) && keeps(3));
  const int leader = site.partition("expired").leader;
  site.kill({leader});
  wait_for_upload("expired", 100);
  site.start({leader});
  leave_disks(site, "expired", 100);
}

void first_records_are_lost(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  create_tiered(site, "clicks", 2);
  create_filled(site, "orders", 1);  // so that the progress is recorded again, with the empty log
  EVENTUALLY(progress_has(",200,") && progress_has(",100,"));
  site.stop({1});
  lose(objects_of_hour("clicks", 0));  // as a lifecycle rule does it
  for (const char* mark : {"/absent-", "/tiering-"}) lose(keys_with({"/clicks/", mark}));
  site.form({1});
  says(site.attempt("archive verify clicks"), 1, {"offsets 0 to 99"});
  says(site.attempt("restore clicks --into copy --wait"), 1, {"offsets 0 to 99"});
}

void restore_that_was_given_up(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  create_filled(site, "orders", 2);
  const Words old = stored_segments("orders");
  EXPECT(old.size() == 2);
  site.tool("topic delete orders");
  deny("", old[1]);
  for (const char* name : {"orders", "other"}) {
    site.tool("restore orders --into {}", name);
    EVENTUALLY(!std::ranges::includes(old, stored_segments(name)));
    site.tool("topic delete {}", name);
  }
  admit_all();
  says(site.attempt("restore orders --wait"), 0, {"an unfinished restore", "restored 200 records"});
  says(site.attempt("restore other --dry-run"), 1, {"only an unfinished restore"});
}

void deleted_topics(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  for (const char* topic : {"whole", "cut"}) create_filled(site, topic, 1);
  site.stop({1});
  site.settings.erase("tributary.archive.interval.ms");
  site.form({1});
  EVENTUALLY(site.attempt("archive verify"));
  for (const char* topic : {"whole", "cut"}) site.produce(topic, Range{100, 200});
  says(site.attempt("restore whole --into early --dry-run"), 0, {"100 later offsets are not in the archive"});
  bucket().gate = [](std::string_view method, const std::string& key) {
    if (method == "PUT" && has(key, "/whole/")) os::sleep(1500 * kMillisecond);
    return Status();
  };
  site.tool("topic delete whole");
  says(site.attempt("restore whole --into copy --wait"), 0, {"restored 200 records"});
  deny();
  site.tool("topic delete cut");
  status_says(site, 1, {"deleted topic cut"});
  admit_all();
  status_says(site, 0);
  says(site.attempt("restore cut --wait"), 0, {"restored 200 records"});
  lose(objects_of_hour("whole", 1));
  says(site.attempt("archive verify whole"), 1, {"offsets 100 to 199"});
}

void topic_that_is_left_out(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 1);
  site.tool("config set --broker-defaults tributary.archive.topics=clicks");
  EVENTUALLY(has(site.tool("archive verify"), "NOT-ARCHIVED"));
  says(site.attempt("archive verify orders"), 1, {"no longer archived"});
}

void same_restore_twice(Site& site) {
  const auto restore = [](const char* source, const char* copy) {
    return fmt::format("restore {} --into {} --wait", source, copy);
  };
  use_bucket(site, "orders,other");
  site.form();
  create_filled(site, "orders", 2, "-p 3");
  for (const char* copy : {"a", "b", "c", "d", "e"}) {
    for (const Outcome& twin : site.together({restore("orders", copy), restore("orders", copy)}))
      says(twin, 0, {" 200 records"});
    EXPECT(site.read(copy) == Words(Range{0, 200}));
  }
  create_filled(site, "other", 1, "-p 3");
  for (const char* copy : {"f", "g", "h", "i", "j"}) {
    const std::vector<Outcome> rivals = site.together({restore("orders", copy), restore("other", copy)});
    EXPECT(sorted(Ids{rivals[0].code, rivals[1].code}) == Ids{0, 1});
    EXPECT(site.read(copy) == Words(Range{0, rivals[0] ? 200 : 100}));
  }
}

void groups_before_records(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 2);
  site.tool("group seek billing --topics orders --to end");
  EVENTUALLY(!keys_with({"/__consumer_offsets/", ".log"}).empty());
  const std::string restore =
      "restore --cluster=" + site.json("archive status").at("cluster_id").get<std::string>();
  site.stop({1});
  site.files(1).wipe();
  site.form({1});
  says(site.attempt("group {}", restore), 1, {"lacks these topics", "orders"});
  deny("", stored_segments("orders").at(1));
  site.tool("{} orders", restore);
  says(site.attempt("group {}", restore), 1, {"its restore has not finished"});
  admit_all();
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  const Json offsets = site.json("group {}", restore);
  EXPECT(offsets.size() == 1 && offsets[0].at("offset") == 200);
  says(site.attempt("group {}", restore), 0, {"1 offsets are unchanged"});
}

const Subject kSubject("archive-mistakes",
                       {SCENARIO(uploads_come_before_deletions), SCENARIO(followers_keep_what_waits),
                        SCENARIO(first_records_are_lost), SCENARIO(restore_that_was_given_up),
                        SCENARIO(deleted_topics), SCENARIO(topic_that_is_left_out),
                        SCENARIO(same_restore_twice), SCENARIO(groups_before_records)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_mistakes
