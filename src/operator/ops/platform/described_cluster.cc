#include <fmt/format.h>

#include "common/wording.h"
#include "links/link_effects.h"
#include "links/link_store.h"
#include "platform/described_links.h"
#include "platform/described_schemas.h"
#include "topics/declared_facts.h"
#include "tributary/base/parse_number.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

using Weight = Deviation::Weight;

std::string title_of(const Deviation& deviation) {
  std::string title = deviation.type;
  if (!deviation.name.empty()) title += " " + deviation.name;
  return deviation.field.empty() ? title : fmt::format("{} ({})", title, deviation.field);
}

// A new topic would take the name, and so keep the restore of the old one out.
std::string remedy_of(Session& session, const declared::Difference& one) {
  if (!one.reason.empty()) return one.reason;
  if (one.step != declared::Step::kRecreate || one.subject != declared::Subject::kTopic)
    return std::string(kRunApply);
  Session side;
  side.open(session.cluster().until(std::chrono::steady_clock::now() + std::chrono::seconds(5)).options());
  const auto archived = archiving_cluster(side, "").and_then([&](const std::string& cluster) {
    return read_archive_contents<StoredTopic>(side, cluster + "/" + one.name);
  });
  if (!archived || archived->empty()) return std::string(kRunApply);
  return fmt::format("'tributary restore {}' restores its records from the archive; for an empty topic, {}",
                     one.name, kRunApply);
}

Status add_declarations(Session& session, const config::Declarations& declarations,
                        std::vector<Deviation>& found) {
  TRIBUTARY_ASSIGN(const declared::Facts facts, read_declared_facts(session, declarations));
  for (const declared::Difference& one : make_plan(declarations, facts).differences)
    found.push_back({Weight::kDiffers, std::string(one.type()), one.name, one.field, one.actual,
                     one.declared.empty() ? "defined" : one.declared, remedy_of(session, one)});
  return {};
}

// The brokers compare only a replication factor that is declared, and only that of the first partition.
Status add_missing_replicas(Session& session, const platform::Expected& expected,
                            std::vector<Deviation>& found) {
  const auto usual =
      parse_number<int32_t>(expected.settings.at("default.replication.factor").value.value_or(""));
  TRIBUTARY_ASSIGN(const Metadata metadata, session.cluster().whole_metadata());
  for (const auto& [name, declared] : expected.declarations.topics) {
    const TopicInfo* topic = metadata.find(name);
    if (topic == nullptr ||
        (declared.replicas && topic->replication_factor() != static_cast<size_t>(*declared.replicas)))
      continue;
    const int32_t wanted = declared.replicas.value_or(usual.value_or(1));
    int64_t fewest = wanted;
    for (const PartitionInfo& partition : topic->partitions)
      fewest = std::min(fewest, std::ssize(partition.replicas));
    if (fewest < wanted)
      found.push_back({Weight::kRemark, "topic", name, "replication.factor", std::to_string(fewest),
                       std::to_string(wanted),
                       fmt::format("use 'tributary topic reassign {} --replicas {}'", name, wanted)});
  }
  return {};
}

Status note_restorable_topics(Session& session, const config::Declarations& declarations, bool dry_run) {
  TRIBUTARY_ASSIGN(const declared::Facts facts, read_declared_facts(session, declarations));
  for (const declared::Difference& one : make_plan(declarations, facts).differences) {
    if (!one.reason.empty() || remedy_of(session, one) == kRunApply) continue;
    session.report.note(fmt::format(
        "the archive has records of the deleted topic {}. {}", one.name,
        dry_run ? fmt::format("Run 'tributary restore {}' before it is created again; afterward they can be "
                              "restored only with --into",
                              one.name)
                : "The new topic is empty; 'tributary restore' with --into restores them to another topic"));
  }
  return {};
}

void add_applied(const std::vector<Deviation>& deviations, std::string_view status,
                 std::vector<AppliedDifference>& applied, Report& report) {
  for (const Deviation& one : deviations) {
    if (one.weight == Weight::kRemark) continue;
    const std::string reason = status == "LEFT" ? one.remedy : "";
    applied.push_back(
        {one.type, one.name, one.field, one.actual, one.described, false, std::string(status), reason, ""});
    if (!reason.empty()) report.failure(title_of(one), reason);
  }
}

// Returns the status of the link's differences.
Result<std::string_view> apply_link(Session& session, LinkComparison& link, bool dry_run) {
  if (!link.to_store) return "LEFT";
  TRIBUTARY_ASSIGN(const ShortenedMirrors shortened, find_shortened_mirrors(session, link.wanted));
  const auto changes_retention = [](const Deviation& one) {
    return one.field.ends_with("retention_ms") || one.actual.empty();
  };
  if (!shortened.empty() && std::ranges::any_of(link.deviations, changes_retention)) {
    const auto& [retention_ms, topics] = *shortened.begin();
    for (Deviation& one : link.deviations)
      one.remedy = fmt::format(
          "this would delete records of {}. If you want that, run 'tributary topic alter-config {} --set "
          "retention.ms={}' first",
          in_words(topics), fmt::join(topics, " "), retention_ms);
    note_shortened_mirrors(session, link.wanted);
    return "LEFT";
  }
  TRIBUTARY_ASSIGN(const auto leaving, find_mirrors_leaving_archive(session, link.wanted));
  if (!leaving.empty()) {
    for (Deviation& one : link.deviations)
      one.remedy = fmt::format(
          "this would delete records of {} that the source has only in its archive. If you want that, remove "
          "'archive' with 'tributary link alter {} --file FILE' first",
          in_words(leaving), link.wanted.name);
    return "LEFT";
  }
  TRIBUTARY_ASSIGN(const LinkChanges changes, store_link(session, link.wanted.name, *link.to_store, dry_run));
  if (changes.links.empty() || changes.links.front().error != wire::ErrorCode::kNone) return "FAILED";
  return dry_run ? "WOULD-CHANGE" : "CHANGED";
}

}  // namespace

std::string Deviation::text() const {
  if (actual.empty()) return fmt::format("{} is missing; {}", title_of(*this), remedy);
  if (described.empty())
    return fmt::format("{} is {}, but not in the platform file; {}", title_of(*this), actual, remedy);
  if (described == "defined") return fmt::format("{} is {}; {}", title_of(*this), actual, remedy);
  return fmt::format("{} is {}, not {}; {}", title_of(*this), actual, described, remedy);
}

Json to_json(const Deviation& deviation) {
  const auto field = [](const std::string& text) { return text.empty() ? Json() : Json(text); };
  return {{"type", deviation.type},
          {"name", field(deviation.name)},
          {"field", field(deviation.field)},
          {"actual", field(deviation.actual)},
          {"described", field(deviation.described)},
          {"fault", deviation.weight == Weight::kFault},
          {"remedy", deviation.remedy}};
}

Status check_cluster_id(const Metadata& metadata, const platform::Cluster& described) {
  if (metadata.cluster_id == described.id) return {};
  return fail(Errc::kExists,
              fmt::format("the cluster at its address has ID {}, but the platform file specifies {}",
                          metadata.cluster_id, described.id));
}

Result<Comparison> compare_cluster(Session& session, const platform::Expected& expected) {
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_facts(session, expected));
  TRIBUTARY_ASSIGN(const auto defaults, read_broker_defaults(session));
  Comparison comparison{compare_brokers(brokers, expected), {}, link::MirrorTopics::read(&defaults, {})};
  for (const platform::ExpectedLink& described : expected.links) {
    LinkComparison link = compare_link(brokers, described, expected.is_closed);
    std::ranges::move(link.deviations, std::back_inserter(comparison.deviations));
    comparison.links.push_back(std::move(link.wanted));
  }
  TRIBUTARY_TRY(add_declarations(session, expected.declarations, comparison.deviations));
  TRIBUTARY_TRY(add_missing_replicas(session, expected, comparison.deviations));
  std::ranges::move(compare_schemas(session, expected.schemas), std::back_inserter(comparison.deviations));
  return comparison;
}

// The topics come first, so that no link creates them with other partitions.
Result<std::vector<AppliedDifference>> apply_description(Session& session, const platform::Expected& expected,
                                                         bool dry_run) {
  TRIBUTARY_ASSIGN(const auto brokers, read_broker_facts(session, expected));
  TRIBUTARY_TRY(note_restorable_topics(session, expected.declarations, dry_run));
  TRIBUTARY_ASSIGN(auto applied,
                   apply_declarations(session, expected.declarations, {.dry_run = dry_run, .hints = false}));
  std::ranges::move(apply_schemas(session, expected.schemas, dry_run), std::back_inserter(applied));
  for (const platform::ExpectedLink& described : expected.links) {
    LinkComparison link = compare_link(brokers, described, expected.is_closed);
    const auto is_remark = [](const Deviation& one) { return one.weight == Weight::kRemark; };
    if (std::ranges::all_of(link.deviations, is_remark)) continue;
    const auto status = session.report.early_end() ? "UNKNOWN" : apply_link(session, link, dry_run);
    if (!status) session.report.end_early(status.error());
    add_applied(link.deviations, status.value_or("UNKNOWN"), applied, session.report);
  }
  add_applied(compare_brokers(brokers, expected), "LEFT", applied, session.report);
  return applied;
}

}  // namespace tributary::ops
