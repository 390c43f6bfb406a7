// The seed generates a platform file. Then an operator changes flows, filters, retention, cleanup policies,
// ACLs and topics, also while clusters are down or cut off. The model in scenarios/promise.h judges the
// result.
#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/operated_platform.h"

namespace tributary::sim::daemon::promise {
namespace {

constexpr int kOperatorSteps = 14;

int draw(int bound) { return static_cast<int>(os::chance().below(static_cast<uint64_t>(bound))); }
std::string one_of(const Words& words) {
  return words.at(static_cast<size_t>(draw(static_cast<int>(words.size()))));
}

std::vector<Flow> draw_flows() {
  const Words kinds = {"", "win", "click"};
  std::vector<Flow> flows = {{"first", false, one_of({"0", "01", "02", "012"}), one_of(kinds)}};
  if (draw(3) == 0) flows.push_back({"second", false, one_of({"1", "01", "12"}), one_of(kinds)});
  if (draw(5) > 0) flows.push_back({"whole", true, one_of({"1", "01", "12", "012"})});
  return flows;
}

class DayTwo {
 public:
  explicit DayTwo(Site& site) : site_(site), platform_(site) {
    site.settings.insert({{"log.retention.check.interval.ms", "500"}, {"log.cleaner.backoff.ms", "1000"}});
    platform_.use_acls();
    const Json partitions = {{"partitions", kSourcePartitions}};
    const Json compacted = {{"cleanup.policy", "compact"},
                            {"segment.ms", 1000},
                            {"min.cleanable.dirty.ratio", 0.01},
                            {"delete.retention.ms", 1000}};
    for (const std::string& region : kRegions) {
      platform_.cluster(region)["topics"] = {
          {"t0", partitions}, {"t1", partitions}, {"users", {{"partitions", 1}, {"config", compacted}}}};
      platform_.cluster(region)["settings"]["log.retention.ms"] = "3d";
    }
    platform_.cluster(kCentral)["topics"] = {
        {kGathered, {{"partitions", 1 + draw(2)}}},
        {"users", {{"partitions", 1}, {"config", {{"cleanup.policy", "compact"}}}}}};
    platform_.link().update({{"groups", "billing"}, {"group_sync_ms", 1000}});
    const int retention = draw(3);
    if (retention == 1) platform_.cluster(kCentral)["settings"]["log.retention.ms"] = "30d";
    has_flow_retention_ = retention == 2;
    model_.mirrors_keep_more = retention > 0;
    model_.has_archive = draw(3) > 0;
    if (model_.has_archive) platform_.use_archive(kGathered);
    skips_gaps_ = draw(2) == 0;
    describe(draw_flows());
  }

  void play() {
    using Step = void (DayTwo::*)(const std::string&);
    constexpr Step kAll[] = {&DayTwo::change_flows,  &DayTwo::stop_centre,   &DayTwo::stop_region,
                             &DayTwo::cut,           &DayTwo::pause,         &DayTwo::heal,
                             &DayTwo::heal,          &DayTwo::trim,          &DayTwo::expire,
                             &DayTwo::replace_topic, &DayTwo::replace_topic, &DayTwo::hide,
                             &DayTwo::compact,       &DayTwo::keep_mirror,   &DayTwo::delete_mirror,
                             &DayTwo::move_group,    &DayTwo::waive};
    platform_.render();
    for (const char* name : {"eu", "us", kCentral}) site_.start(Platform::nodes(name));
    for (const std::string& region : kRegions) {
      for (const char* topic : {"t0", "t1"}) note_topic(region, topic);
    }
    EVENTUALLY(platform_.has_topic(kGathered) && platform_.has_topic("users"));
    at(kCentral).wait_until_healthy();
    for (hour_ = 0; hour_ < kOperatorSteps; ++hour_) {
      settle();
      for (const std::string& region : kRegions) write(region);
      (this->*kAll[draw(std::size(kAll))])(one_of(kRegions));
      if (model_.has_archive) platform_.judge_marked_hours();
    }
    heal("");
    for (Source& source : model_.sources) set_hidden(source, false);
    settle();
    os::sleep(7 * kSecond);  // for the positions of gatherings, and the offsets of the group
    platform_.judge_copies();
    repair();
    platform_.judge_delivery();
  }

 private:
  Operator at(const std::string& name) const { return platform_.at(name); }
  bool is_up(const std::string& name) const { return !stopped_.contains(name); }
  bool works(const std::string& region) const {
    return is_up(kCentral) && is_up(region) && !cut_.contains(region) && !paused_.contains(region);
  }
  // Returns a topic that the operator can change now.
  std::optional<size_t> draw_source(const std::string& region) const {
    return is_up(region) ? model_.find(region, one_of({"t0", "t1", "t2"})) : std::nullopt;
  }

  void describe(std::vector<Flow> flows) {
    Json& all = platform_.link()["flows"] = Json::array();
    for (const Flow& flow : flows) {
      Json& one = all.emplace_back(Json{{"name", flow.name},
                                        {"topics", "t[" + flow.digits + "]"},
                                        {"mode", flow.mirrors ? "mirror" : "gather"},
                                        {"into", flow.mirrors ? "{link}.{topic}" : kGathered},
                                        {"lost", skips_gaps_ ? "gap" : "stop"}});
      if (!flow.kind.empty()) one["filter"] = fmt::format(R"(value =~ "{}")", flow.kind);
      if (flow.mirrors && has_flow_retention_) one["retention_ms"] = -1;
    }
    all.push_back({{"name", "users"},
                   {"topics", "users"},
                   {"mode", "gather"},
                   {"filter", R"(value =~ "yes")"},
                   {"lost", skips_gaps_ ? "gap" : "stop"}});
    model_.define(std::move(flows));
    for (const Source& source : model_.sources) {
      if (!model_.is_selected(source.name, true))
        platform_.disturbed.insert(OperatedPlatform::mirror_of(source));
    }
  }

  void note_topic(const std::string& region, const std::string& name) {
    const auto is_led = [](const Placement& one) { return one.end >= 0; };
    EVENTUALLY(at(region).partitions(name).size() == kSourcePartitions &&
               std::ranges::all_of(at(region).partitions(name), is_led));
    os::sleep(500 * kMillisecond);  // for the other brokers
    model_.create(region, name, at(region).json("topic describe {}", name).at(0).at("topic_id"));
  }

  // A link that has just failed to reach its source, or to change the cluster, rests for up to five seconds.
  void settle() {
    os::sleep(std::exchange(is_shaken_, false) ? 12 * kSecond : 3 * kSecond);
    for (const std::string& region : kRegions) {
      if (works(region)) model_.settle(region);
    }
  }

  void write(const std::string& region) {
    if (!is_up(region)) return;
    for (const char* name : {"t0", "t1", "t2"}) {
      const auto source = model_.find(region, name);
      if (!source) continue;
      const int partition = draw(kSourcePartitions);
      const size_t first = model_.records.size();
      std::string lines;
      for (int count = 1 + draw(3); count > 0; --count) {
        const std::string kind = one_of({"win", "click"});
        const int number = model_.acknowledge(*source, partition, ends_[{*source, partition}]++, kind, hour_);
        lines +=
            fmt::format("{0} {1} <value-{1}>{2}\n", OperatedPlatform::time_of(hour_) + number, number, kind);
      }
      at(region).feed(lines).tool(R"(produce {} -p {} -f '%d %k %v\n')", name, partition);
      const bool is_first = model_.has_archive && keys_with({OperatedPlatform::folder_of(hour_)}).empty();
      for (Record& record : std::span(model_.records).subspan(first))
        record.precedes_files = is_first && !model_.waived.contains(region);
    }
    const std::string key = fmt::format("{}-{}", region, draw(3));
    const std::string value = draw(3) == 0 ? "" : one_of({"yes", "yes", "no"}) + std::to_string(hour_);
    at(region).feed(key + " " + value + "\n").tool(R"(produce users -Z -f '%k %v\n')");
    platform_.users[key] = value;
    platform_.may_miss_tombstones |= value.empty() && (!works(region) || is_shaken_);
  }

  // ---- clusters and links

  // The command also resumes paused links. It ends with 1 if a region is down.
  void apply(std::vector<Flow> flows) {
    describe(std::move(flows));
    platform_.render();
    platform_.run("apply", "--timeout 5s");
    paused_.clear();
    is_shaken_ = true;
  }
  void change_flows(const std::string&) {
    if (is_up(kCentral)) apply(draw_flows());
  }

  void stop(const std::string& name) {
    if (!stopped_.insert(name).second) return;
    os::sleep(kSecond);  // for the uploads
    site_.kill(Platform::nodes(name));
  }
  void stop_centre(const std::string&) { stop(kCentral); }
  void stop_region(const std::string& region) { stop(region); }

  void cut(const std::string& region) {
    cut_.insert(region);
    for (const int from : Platform::nodes(region))
      for (const int to : Platform::nodes(kCentral)) site_.cut(from, to);
  }

  void pause(const std::string& region) {
    if (is_up(kCentral) && paused_.insert(region).second) at(kCentral).tool("link pause {}", region);
  }

  void heal(const std::string&) {
    os::heal_network();
    if (!std::exchange(cut_, {}).empty()) os::sleep(30 * kSecond);  // requests into the cut time out
    for (const std::string& name : std::exchange(stopped_, {})) platform_.start(name);
    for (const std::string& region : std::exchange(paused_, {})) at(kCentral).tool("link resume {}", region);
    is_shaken_ = true;
  }

  void waive(const std::string& region) {
    if (!is_up(kCentral)) return;
    at(kCentral).attempt("link waive {}", region);
    model_.waive(region);
  }

  // ---- topics of the regions

  void trim(const std::string& region) {
    const auto source = draw_source(region);
    if (!source) return;
    const int partition = draw(kSourcePartitions);
    const Offset until = draw(static_cast<int>(ends_[{*source, partition}]) + 1);
    const std::string name = model_.sources[*source].name;
    if (until <= at(region).partition(name, partition).start) return;
    at(region).tool("topic trim-prefix {} -p {} -o {} --no-confirm", name, partition, until);
    model_.trim(*source, partition, until);
    if (draw(3) == 0) stop(region);
  }

  // As for a full disk. The link looks at the source's settings twice a minute.
  void expire(const std::string& region) {
    const auto source = draw_source(region);
    if (!source) return;
    const std::string name = model_.sources[*source].name,
                      limit = one_of({"retention.ms", "retention.bytes"});
    at(region).tool("topic alter-config {} --set {}=0 --set segment.ms=1000", name, limit);
    const auto is_empty = [](const Placement& one) { return one.start == one.end && one.end >= 0; };
    EVENTUALLY(std::ranges::all_of(at(region).partitions(name), is_empty));
    model_.expire(*source);
    if (works(region) && draw(2) == 0) os::sleep(33 * kSecond);
    at(region).tool("topic alter-config {} --delete {} --delete segment.ms", name, limit);
    if (works(region) && !model_.mirrors_keep_more) os::sleep(33 * kSecond);
  }

  // The declared topics are created again at once.
  void replace_topic(const std::string& region) {
    if (!is_up(region)) return;
    const std::string name = one_of({"t0", "t1", "t2", "t2"});
    const auto source = model_.find(region, name);
    if (source) {
      set_hidden(model_.sources[*source], false);
      os::sleep(kSecond);  // for the upload of the topic's settings
      at(region).tool("topic delete {}", name);
      model_.delete_source(*source);
      os::sleep(kSecond);
    }
    if (source && name == "t2") return;
    at(region).tool("topic create {} -p {}", name, kSourcePartitions);
    note_topic(region, name);
  }

  void set_hidden(Source& source, bool is_hidden) {
    if (std::exchange(source.is_hidden, is_hidden) == is_hidden) return;
    const Operator region = at(source.region);
    if (!is_hidden) return void(region.tool("acl remove '*' --topic {} --force", source.name));
    region.tool("acl add '*' -o all --topic {}", source.name);
    for (const int node : Platform::nodes(kCentral)) {
      const uint32_t address = site_[node].machine.address;
      region.tool("acl add '*' --deny -o all --topic {} --force --host {}.{}.{}.{}", source.name,
                  address >> 24, address >> 16 & 255, address >> 8 & 255, address & 255);
    }
  }
  void hide(const std::string& region) {
    if (const auto source = draw_source(region))
      set_hidden(model_.sources[*source], !model_.sources[*source].is_hidden);
  }

  // All keys differ, so compaction deletes nothing.
  void compact(const std::string& region) {
    const auto source = draw_source(region);
    if (!source) return;
    model_.sources[*source].is_compacted = true;
    at(region).tool("topic alter-config {} --set cleanup.policy=compact,delete",
                    model_.sources[*source].name);
  }

  // The group has passed all records of earlier topics with this name.
  void move_group(const std::string& region) {
    const auto source = draw_source(region);
    if (!source) return;
    const Source& read = model_.sources[*source];
    const int partition = draw(kSourcePartitions);
    at(region).tool("group seek billing --to end -t {}:{}", read.name, partition);
    for (Record& record : model_.records) {
      const Source& other = model_.sources[record.source];
      record.is_read |= other.region == region && other.name == read.name &&
                        (!other.exists || record.partition == partition);
    }
  }

  // ---- mirrors

  void keep_mirror(const std::string& region) {
    const std::string mirror = region + "." + one_of({"t0", "t1"});
    if (!is_up(kCentral) || !platform_.has_topic(mirror)) return;
    at(kCentral).tool("topic alter-config {} --set retention.ms=700d", mirror);
    platform_.kept_for_audit.insert(mirror);
  }

  void remove_mirror(const std::string& mirror) {
    at(kCentral).tool("topic delete {}", mirror);
    model_.delete_mirror(mirror.substr(0, 2), mirror.substr(3));
    platform_.kept_for_audit.erase(mirror);
    platform_.disturbed.insert(mirror);
  }
  void delete_mirror(const std::string& region) {
    const std::string mirror = region + "." + one_of({"t0", "t1"});
    if (is_up(kCentral) && platform_.has_topic(mirror)) remove_mirror(mirror);
  }

  // Does what the links' messages ask for, and gives up what is lost.
  void repair() {
    skips_gaps_ = true;
    std::vector<Flow> flows = model_.flows;
    std::erase_if(flows, [](const Flow& flow) { return flow.name == "second"; });
    if (flows.back().mirrors) flows.back().digits = "012";
    apply(std::move(flows));
    for (int round = 0; round < 2; ++round) {
      os::sleep(3 * kSecond);
      for (const std::string& region : kRegions) {
        for (const Json link = at(kCentral).json("link describe {}", region);
             const Json& one : link.at("refused_topics")) {
          const std::string mirror = one.at("topic");
          if (platform_.has_topic(mirror))
            remove_mirror(mirror);
          else
            at(kCentral).tool("config unset --broker-defaults tributary.mirror.{}", mirror);
        }
      }
    }
    os::sleep(3 * kSecond);
    for (const Source& source : model_.sources) {
      const std::string mirror = OperatedPlatform::mirror_of(source);
      if (source.exists && source.is_compacted && platform_.has_topic(mirror))
        at(kCentral).tool("topic alter-config {} --set cleanup.policy=compact,delete", mirror);
    }
    for (const std::string& region : kRegions) waive(region);
  }

  Site& site_;
  OperatedPlatform platform_;
  Model& model_ = platform_.model;
  bool has_flow_retention_ = false, skips_gaps_ = false;
  bool is_shaken_ = true;  // links have just been started or changed
  int hour_ = 0;
  std::set<std::string> stopped_, cut_, paused_;
  std::map<std::pair<size_t, int>, Offset> ends_;  // by source and partition
};

void change_anything(Site& site) { DayTwo(site).play(); }

const Subject kSubject("operators", {SCENARIO(change_anything)});

}  // namespace
}  // namespace tributary::sim::daemon::promise
