#include "owed_topics.h"
#include "stages.h"
#include "tributary/ops/archive_hold.h"

namespace tributary::audit {
namespace {

// A gathering writes its position within five seconds. A link that moves is not waited for as long.
constexpr std::chrono::seconds kStandstill{15}, kCatchingUp{2};

class LinkAudit {
 public:
  LinkAudit(const Place& source, const Place& target, const Scope& scope, Audit& audit,
            std::set<std::string>& into)
      : route_{Side(source), Side(target), scope, audit},
        subject_{target.name, source.name, "", source.name, source.id},
        into_(into) {}

  Status run();
  void leave_unchecked(Subject subject, std::string why) {
    route_.audit.findings.push_back({Kind::kUnchecked, Stage::kLink, std::move(subject), {}, std::move(why)});
  }
  const Subject& subject() const { return subject_; }

 private:
  Status read_link();
  std::vector<OwedTopic> choose_topics();
  bool came_from_target(const std::string& topic) const;
  std::string mirror_of(const OwedTopic& chosen) const;
  Subject subject_of(const OwedTopic& chosen) const;
  std::string why_it_waits(const OwedTopic& chosen) const;
  void add_copies(const OwedTopic& chosen, const Logs& logs);
  Status wait_for_copies();
  void find_hours_here();

  Route route_;
  const Subject subject_;
  std::set<std::string>& into_;
  link::LinkDefinition definition_;
  std::vector<std::unique_ptr<Copy>> copies_;
};

Status LinkAudit::read_link() {
  TRIBUTARY_TRY(route_.target.refresh());
  std::optional<Error> unreached;
  TRIBUTARY_ASSIGN(route_.status, ops::find_link(route_.target.session(), subject_.link, &unreached));
  route_.accounts = link::LinkAccounts::read(subject_.link, &route_.target.settings());
  return {};
}

std::vector<OwedTopic> LinkAudit::choose_topics() {
  std::vector<OwedTopic> chosen = find_owed_topics(route_, definition_, subject_);
  for (const OwedTopic& one : chosen) {
    std::string why = came_from_target(one.topic) ? why_it_waits(one) : "";
    if (!why.empty()) leave_unchecked(subject_of(one), std::move(why));
  }
  std::erase_if(chosen, [this](const OwedTopic& one) { return came_from_target(one.topic); });
  return chosen;
}

bool LinkAudit::came_from_target(const std::string& topic) const {
  const link::MirrorTopic* record = route_.source.mirror(topic);
  const std::string& target = route_.target.place().id;
  return record != nullptr && record->state != link::MirrorTopicState::kPromoted && !record->is_restoring() &&
         (record->cluster_id == target || std::ranges::count(record->origins, target) > 0);
}

// After a failback, the mirror has its old name, whatever the flow says.
std::string LinkAudit::mirror_of(const OwedTopic& chosen) const {
  const auto copies_it = [&](const link::MirrorTopic* record) {
    return record != nullptr && record->link == subject_.link && record->topic == chosen.topic;
  };
  if (copies_it(route_.target.mirror(chosen.into))) return chosen.into;
  for (const auto& [name, record] : route_.target.mirrors()) {
    if (copies_it(&record) && record.flow == chosen.flow->name) return name;
  }
  return chosen.into;
}

Subject LinkAudit::subject_of(const OwedTopic& chosen) const {
  const link::FlowDefinition& flow = *chosen.flow;
  const client::TopicInfo& topic = *route_.source.topic(chosen.topic);
  Subject subject = subject_;
  subject.flow = flow.name;
  subject.topic = topic.name;
  subject.topic_id = topic.id;
  subject.into = flow.mode == link::FlowMode::kMirror ? mirror_of(chosen) : chosen.into;
  return subject;
}

// No link copies a topic that came from its target. Returns why that keeps records from the target; empty if
// it is by design, as on the way back.
std::string LinkAudit::why_it_waits(const OwedTopic& chosen) const {
  const Place &source = route_.source.place(), &target = route_.target.place();
  if (chosen.flow->mode == link::FlowMode::kMirror) {
    const std::string into = mirror_of(chosen);
    const link::MirrorTopic* here = route_.target.mirror(into);
    if (here == nullptr || here->link != subject_.link || link::has_left_its_source(here->state) ||
        route_.target.topic(into) == nullptr)
      return {};
    return fmt::format(
        "{0} in {1} and {2} in {3} are mirrors of each other, so both are stalled. Make the one with more "
        "records writable: 'tributary link failover {3} --topic {0}' in {1}, or 'tributary link failover {1} "
        "--topic {2}' in {3}",
        into, target.name, chosen.topic, source.name);
  }
  const link::MirrorTopic& record = *route_.source.mirror(chosen.topic);
  const bool has_returned = std::ranges::any_of(record.ancestors, [&](const link::Ancestor& one) {
    return one.cluster_id != target.id && one.topic == chosen.topic;
  });
  const auto back = source.links.find(target.name);
  if (!has_returned || (back != source.links.end() && back->second.contains(record.topic))) return {};
  return fmt::format(
      "the topic is in a failback, so {} gets none of its new records. The flow continues after 'tributary "
      "link promote {} --topic {}' in {}",
      chosen.into, record.link, chosen.topic, source.name);
}

void LinkAudit::add_copies(const OwedTopic& chosen, const Logs& logs) {
  const link::FlowDefinition& flow = *chosen.flow;
  const bool is_mirror = flow.mode == link::FlowMode::kMirror;
  const client::TopicInfo& topic = *route_.source.topic(chosen.topic);
  Subject subject = subject_of(chosen);
  into_.insert(subject.into);
  if (topic.partitions.empty()) leave_unchecked(subject, "the source does not report the topic's partitions");
  for (const client::PartitionInfo& partition : topic.partitions) {
    if (!flow.partitions.empty() && std::ranges::count(flow.partitions, partition.index) == 0) continue;
    subject.partition = partition.index;
    const Result<Log>& log = logs.at({topic.name, partition.index});
    if (!log) leave_unchecked(subject, log.error().message);
    if (log)
      copies_.push_back((is_mirror ? make_mirror_copy : make_gathered_copy)(route_, flow, subject, *log));
  }
}

// The records of the mirrors are read on both sides of their offsets, so that their shifts fit these.
Status LinkAudit::wait_for_copies() {
  const auto begun = std::chrono::steady_clock::now();
  for (bool waits = true; waits;) {
    const auto mirrors = route_.target.mirrors();
    route_.here = route_.target.logs(into_);
    const client::Metadata before = route_.target.metadata();
    TRIBUTARY_TRY(read_link());
    const auto shape = [](const client::TopicInfo& topic) {
      return std::pair(topic.id, topic.partitions.size());
    };
    const bool is_steady =
        mirrors == route_.target.mirrors() &&
        std::ranges::equal(before.topics, route_.target.metadata().topics, {}, shape, shape);
    bool is_behind = !is_steady, stands_still = !is_steady;
    for (const auto& copy : copies_) {
      if (is_steady) copy->look();
      is_behind |= copy->is_waited_for();
      stands_still |= copy->is_waited_for() && !copy->has_moved();
    }
    waits = is_behind && client::Cluster::pause(begun + (stands_still ? kStandstill : kCatchingUp));
    if (!waits && !is_steady)
      return fail(Errc::kBusy, "the topics of the target keep changing; verify again");
  }
  return {};
}

// A request can have one time for each partition.
void LinkAudit::find_hours_here() {
  std::map<PartitionId, std::set<TimestampMs>> wanted;
  for (const auto& copy : copies_) copy->add_times(wanted);
  while (!wanted.empty()) {
    Side::Times times;
    for (auto& [id, all] : wanted) times[id] = all.extract(all.begin()).value();
    for (const auto& [id, found] : route_.target.look_up(times, ops::Isolation::kReadUncommitted)) {
      if (found && found->offset >= 0) route_.found_here[{id, times.at(id)}] = found->offset;
      if (!found || wanted.at(id).empty()) wanted.erase(id);
    }
  }
}

Status LinkAudit::run() {
  const auto of = [](const Side& side) {
    return [&side](const Error& error) {
      return Error{error.code, fmt::format("{}: {}", side.place().name, error.message)};
    };
  };
  TRIBUTARY_TRY(route_.source.refresh().map_error(of(route_.source)));
  TRIBUTARY_TRY(read_link().map_error(of(route_.target)));
  for (Side* side : {&route_.source, &route_.target}) {
    const std::string hold = ops::read_hold(side->session()).value_or("");
    if (!hold.empty()) return fail(Errc::kBusy, fmt::format("{}: {}", side->place().name, hold));
  }
  auto definition = link::parse_link(subject_.link, json_text(route_.status.definition));
  if (!definition)
    return fail(Errc::kBusy, fmt::format("the link is {}: {}", route_.status.state, route_.status.reason));
  definition_ = std::move(*definition);

  const std::vector<OwedTopic> chosen = choose_topics();
  std::set<std::string> topics;
  for (const OwedTopic& one : chosen) topics.insert(one.topic);
  Logs logs = route_.source.logs(topics);
  route_.source.cut_into_hours(logs, route_.scope, {});
  for (const OwedTopic& one : chosen) add_copies(one, logs);
  const std::vector<GoneTopic> gone = find_gone_topics(route_, definition_, subject_);
  for (const GoneTopic& one : gone) into_.insert(one.owed.into);
  TRIBUTARY_TRY(wait_for_copies().map_error(of(route_.target)));
  find_hours_here();
  for (const auto& copy : copies_) copy->check();
  for (const GoneTopic& one : gone) check_gone_topic(route_, one, subject_);
  for (const auto& [key, fault] : route_.accounts.unreadable)
    leave_unchecked(subject_, fmt::format("the setting {} cannot be read: {}", key, fault));
  return {};
}

}  // namespace

Audit audit_link(const Place& source, const Place& target, const Scope& scope, std::set<std::string>& into) {
  Audit audit;
  LinkAudit link(source, target, scope, audit, into);
  if (const Status done = link.run(); !done) link.leave_unchecked(link.subject(), done.error().message);
  return audit;
}

}  // namespace tributary::audit
