// Each reader of the archive tells of missing and damaged objects. Removed records are no gap.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::archive_gaps {
namespace {

constexpr const char* kGaps = "tributary_archive_gap_offsets_total";

void replays_and_consumers(Site& site) {
  use_bucket(site);
  site.start_alone();
  for (int lost = 0; const std::string& topic : Words{"first", "middle", "last"}) {
    create_tiered(site, topic, 3);
    const Objects objects = lose(objects_of_hour(topic, lost));
    const std::string gap = fmt::format("offsets {} to {}", 100 * lost, 100 * lost + 99);
    const Words rest = values_of_hours({lost == 0 ? 1 : 0, lost == 2 ? 1 : 2});
    const Outcome consumed = site.attempt(R"(consume {} -o :end -f %v\n)", topic);
    EXPECT(says(consumed, 1, {gap}) && lines_of(consumed.output) == rest);
    says(site.attempt("replay {0} --into {0}.all --wait", topic), 1, {gap, "100 offsets are neither"});
    EXPECT(site.read(topic + ".all") == rest);
    const TimestampMs middle = hour(lost) + 50;
    for (const std::string& span : {fmt::format("--from {}", middle), fmt::format("--to {}", middle),
                                    fmt::format("--from {} --to {}", middle - 40, middle)})
      says(site.attempt("replay {} --into unused --dry-run {}", topic, span), 1, {gap});
    EXPECT(has(site.log(1), fmt::format("{}-0: the archive does not have {}", topic, gap)));
    EXPECT(site.metric(1, kGaps) >= 100 * (lost + 1));
    if (lost++ == 0)
      says(site.attempt("replay first --into later --from {} --wait", hour(1.5)), 0,
           {"all records are copied"});
    put_back(objects);
    site.expect_records(topic, Range{0, 300});
  }
}

void backed_up(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 2");
  fill_hours(site, "orders", 4, 1);
  site.tool("topic trim-prefix orders -o end --no-confirm");
  EVENTUALLY(progress_has(",400,"));
  says(site.attempt("restore orders --into whole --wait --include-deleted"), 0, {"restored 400 records"});
  for (const int number : {0, 3}) lose(objects_of_hour("orders", number, 1));
  Words gaps = {"partition 1", "offsets 0 to 99", "offsets 300 to 399"};
  for (const char* line : {"replay orders --into again --from -2d --wait",
                           "restore orders --into rest --dry-run", "restore orders --into early"})
    says(site.attempt("{} --include-deleted", line), 1, gaps);
  gaps.emplace_back("restored 200 records; 200 offsets are missing");
  says(site.attempt("restore orders --into rest --wait --include-deleted"), 1, gaps);
  site.expect_records("rest", Range{100, 300}, 1);
  EXPECT(site.count_logs_with("offsets 300 to 399, so the restored topic rest") > 0);
  site.tool("restore orders --into part --include-deleted --from {} --to {} --wait", hour(1) + 1,
            hour(2) + 1);
}

void links(Site& site) {
  use_bucket(site);
  site.start_alone();
  create_tiered(site, "clicks", 4);
  for (const int number : {1, 3}) lose(objects_of_hour("clicks", number));
  site.start_alone(2);
  for (const std::string& mode : Words{"mirror", "gather"}) {
    for (const bool stops : {true, false}) {
      const std::string lost = stops ? "stop" : "gap", name = fmt::format("{}-{}", mode, lost);
      const Json flow = {{"topics", "clicks"}, {"mode", mode}, {"into", "{link}.{topic}"}, {"lost", lost}};
      ask_admin_port(site, 2, "PUT", "/v1/links/" + name,
                     {{"bootstrap", Words{site.address(1)}}, {"flows", Json::array({flow})}});
      const auto names_the_gap = [&](const Json& one) {
        return one.at("state") == Json(stops ? "failed" : mode + "ing") &&
               has(one.at("reason").dump(), stops ? "offsets 100 to 199" : "offsets 300 to 399");
      };
      EVENTUALLY(std::ranges::any_of(
          Json::parse(site.via(2).tool("link describe {} --output json", name)).at("partitions"),
          names_the_gap));
      site.via(2).expect_records(name + ".clicks", values_of_hours(stops ? Ids{0} : Ids{0, 2}));
    }
  }
  EXPECT(site.metric(2, "tributary_link_lost_offsets_total") == 400);
}

void cut_object(Site& site) {
  use_bucket(site);
  site.start_alone();
  create_tiered(site, "clicks", 4);
  const std::string key = objects_of_hour("clicks", 1).at(0), whole = object_at(key);
  put_back({{key, ""}});
  for (const char* line : {"consume clicks -o :end", "archive status", "replay clicks --into again --wait",
                           "restore clicks --into copy --dry-run", "restore clicks --into copy --wait"})
    says(site.attempt("{}", line), 1, {key});
  EXPECT(has(site.tool("link describe @archive"), key));
  put_back({{key, whole}});
  for (const char* topic : {"clicks", "again", "copy"}) site.expect_records(topic, Range{0, 400});
  status_says(site, 0);
}

void expiry(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.retention.ms"] = "5000";
  site.start_alone();
  site.tool("topic create orders -c retention.ms=-1");
  fill_hours(site, "orders", 2);
  site.produce("orders", Range{200, 300});
  wait_for_upload("orders", 300);
  deny("DELETE", "/orders/");
  site.tool("topic alter-config orders --set retention.ms=3600000");
  EVENTUALLY(has(site.attempt("archive status").errors, "cannot delete expired"));
  admit_all();
  EVENTUALLY(keys_with({"/absent-"}).size() == 1 &&
             keys_with({"/absent-", fmt::format("{:020}-{:020}", 0, 200)}).size() == 1);
  says(site.attempt("restore orders --into copy --wait"), 0, {"restored 100 records"});
  EXPECT(site.metric(1, kGaps) == 0);
}

const Subject kSubject("archive-gaps", {SCENARIO(replays_and_consumers), SCENARIO(backed_up), SCENARIO(links),
                                        SCENARIO(cut_object), SCENARIO(expiry)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_gaps
