#include <fmt/format.h>

#include "platform/platform_sessions.h"
#include "platform/platform_verbs.h"
#include "tributary/audit/leftovers.h"
#include "tributary/base/text.h"
#include "tributary/ops/typed_span.h"
#include "tributary/platform/expected.h"

namespace tributary::cli {
namespace {

// Adds up the partitions and hours of each row. A sum with an unknown part is unknown.
Table sum_tallies(std::vector<std::string> heads, const Json& tallies, const std::vector<const char*>& names,
                  const std::vector<const char*>& numbers) {
  std::map<std::vector<std::string>, std::vector<std::optional<int64_t>>> sums;
  for (const Json& tally : tallies) {
    std::vector<std::string> key(names.size());
    std::ranges::transform(names, key.begin(), [&](const char* name) { return printable(tally[name]); });
    auto& row = sums.try_emplace(std::move(key), numbers.size(), std::optional<int64_t>(0)).first->second;
    for (size_t i = 0; i < numbers.size(); ++i) {
      const Json& number = tally[numbers[i]];
      row[i] = row[i] && number.is_number() ? std::optional(*row[i] + number.get<int64_t>()) : std::nullopt;
    }
  }
  Table table(std::move(heads));
  for (const auto& [key, row] : sums) {
    std::vector<std::string> cells = key;
    for (const auto& sum : row) cells.push_back(sum ? std::to_string(*sum) : "-");
    table.add(std::move(cells));
  }
  return table;
}

void show_audit(Output& out, const Json& audit, bool is_deep) {
  if (out.json()) return out.print_json(audit);
  const Table flows = sum_tallies(
      {"FROM", "TO", "FLOW", "TOPIC", "OFFSETS", "READ", "MISSED", "KEPT", "HELD", "FOUND"}, audit["flows"],
      {"link", "target", "flow", "topic"}, {"offsets", "read", "missed", "kept", "held", "found"});
  const Table files =
      sum_tallies({"CLUSTER", "TOPIC", "OFFSETS", "FILED", "FILES", "FOUND"}, audit["hourly_files"],
                  {"cluster", "topic"}, {"offsets", "filed", "files", "found"});
  for (const Table* table : {&flows, &files}) {
    if (!table->empty()) out.print(table->to_string() + "\n");
  }
  const auto number = [&](const char* name) { return audit[name].get<int64_t>(); };
  out.print(fmt::format("{} missing, {} duplicated, {} parts unchecked; {} offsets are not copied yet{}\n",
                        number("missing"), number("doubled"), number("unchecked"), number("lag"),
                        is_deep ? "" : "; --deep also compares the records"));
}

void report_finding(Report& report, const audit::Finding& finding) {
  const audit::Subject& subject = finding.subject;
  std::string what = subject.link.empty() ? "hourly files of " + subject.target
                                          : fmt::format("link {} -> {}", subject.link, subject.target);
  if (!subject.topic.empty()) what += ", " + subject.topic;
  if (subject.partition >= 0) what += fmt::format("-{}", subject.partition);
  std::string offsets;
  if (!finding.offsets.empty())
    offsets = fmt::format(" offsets {} to {}", finding.offsets.from, finding.offsets.until - 1);
  if (finding.records) offsets += fmt::format(" ({} records)", *finding.records);
  const bool is_renamed = !subject.into.empty() && subject.into != subject.topic;
  report.failure(what,
                 printable(fmt::format("{}{}: {}{}", audit::name_of(finding.kind), offsets, finding.reason,
                                       is_renamed ? " (target: " + subject.into + ")" : "")));
}

Result<std::vector<audit::Place>> read_places(Session& session, const PlatformOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  std::vector<audit::Place> places;
  for (const platform::Cluster& cluster : description.clusters) {
    Session own;
    aim_at(own, session.options, cluster, logins[places.size()]);
    TRIBUTARY_TRY(own.open());
    audit::Place& place =
        places.emplace_back(audit::Place{cluster.name, cluster.id, own.cluster().options(), {}});
    for (const std::string& source : cluster.copies_from) place.links[source];
    for (platform::ExpectedLink& link : platform::expected_of(description, cluster).links) {
      if (!link.has_variables) place.described.emplace(link.definition.name, link.definition);
    }
    for (const auto& [link, topics] : cluster.copied_topics) {
      for (const auto& [topic, takes_all] : topics) place.links[link].insert(topic);
    }
  }
  return places;
}

}  // namespace

Status platform_verify(Session& session, const PlatformVerifyOptions& options) {
  TRIBUTARY_ASSIGN(const TypedSpan span, parse_typed_span(options.from, options.to, session.now()));
  const audit::Scope scope{span.from, span.until, options.deep};
  TRIBUTARY_ASSIGN(const auto places, read_places(session, options));
  TRIBUTARY_ASSIGN(const audit::Audit found, audit::run_audit(places, scope));
  show_audit(session.out, audit::to_json(found), scope.is_deep);
  for (const std::string& note : found.notes) session.report.note(printable(note));
  for (const audit::Finding& finding : found.findings) report_finding(session.report, finding);
  return {};
}

Status platform_leftovers(Session& session, const PlatformLeftoversOptions& options) {
  TRIBUTARY_ASSIGN(const auto places, read_places(session, options));
  const auto lost = std::ranges::find(places, options.name, &audit::Place::name);
  if (lost == places.end())
    return fail(Errc::kInvalidArgument, fmt::format("{} has no cluster {}", options.file, options.name));
  const auto print = [&](const std::string& topic, const ops::Record& record) -> Status {
    session.out.print(to_json_line(topic, record));
    return session.out.writable() ? Status{} : fail(Errc::kCancelled, "cannot write the records");
  };
  TRIBUTARY_ASSIGN(const int64_t count, audit::read_leftovers(places, *lost, session.report, print));
  if (count > 0)
    session.report.warn(
        fmt::format("if {} was recovered before, the output also has the records of those earlier losses; "
                    "check the timestamps before you process any record again",
                    options.name));
  session.report.close_with(fmt::format("found {} records that {} has lost", count, options.name));
  return {};
}

}  // namespace tributary::cli
