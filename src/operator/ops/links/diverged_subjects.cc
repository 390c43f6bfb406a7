#include "links/diverged_subjects.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/registry_calls.h"
#include "common/wording.h"
#include "tributary/http/uri.h"
#include "tributary/link/definition.h"
#include "tributary/schema/choice.h"
#include "tributary/schema/framing.h"
#include "tributary/schema/names.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::ops {
namespace {

using Versions = std::vector<SchemaVersion>;

// Returns the subject's versions, the oldest first.
Result<Versions> ask_versions(Session& session, const std::string& subject, bool with_deleted = false) {
  constexpr size_t kPage = 20;
  Versions versions;
  for (;;) {
    const std::string target =
        fmt::format("/schemas?subjectPrefix={}&deleted={}&offset={}&limit={}",
                    http::encode_component(subject), with_deleted, versions.size(), kPage);
    TRIBUTARY_ASSIGN(const nlohmann::json page, ask_registry(session.registry(), {"GET", target}));
    if (!page.is_array()) return odd_answer();
    for (const nlohmann::json& version : page) {
      if (text_member(version, "subject") != subject) return versions;  // longer names come later
      TRIBUTARY_ASSIGN(versions.emplace_back(), read_schema_version(version));
    }
    if (page.size() < kPage) return versions;
  }
}

// Two clusters give different ids to the same schema.
bool has_schema(const Versions& versions, const SchemaVersion& wanted) {
  return std::ranges::count(versions, wanted.text, &SchemaVersion::text) > 0;
}

// Returns our last version that they lack, unless it was registered after their latest one. If `ours` is the
// subject of a mirror, it includes their versions.
const SchemaVersion* find_unchecked(const Versions& ours, const Versions& theirs) {
  const auto is_theirs = [&](const SchemaVersion& one) { return has_schema(theirs, one); };
  const auto own = std::find_if_not(ours.rbegin(), ours.rend(), is_theirs);
  if (theirs.empty() || own == ours.rend()) return nullptr;
  return std::ranges::count(own, ours.rend(), theirs.back().text, &SchemaVersion::text) == 0 ? &*own
                                                                                             : nullptr;
}

// The list of schemas leaves out the subjects that the caller may not read.
Status check_readable(Session& session, const std::string& subject) {
  const auto latest = ask_registry(session.registry(), {"GET", version_path(subject, -1)});
  if (latest || latest.error().code == Errc::kNotFound) return {};
  return tl::unexpected(latest.error());
}

// The list of subjects leaves out those that the caller may not list.
Status check_listable(Session& session, const std::string& context) {
  const http::Parameters query = {{"subjectPrefix", context}, {"complete", "true"}};
  TRIBUTARY_TRY(ask_registry(session.registry(), {"GET", "/subjects?" + http::encode_query(query)}));
  return {};
}

// An adoption deletes a version of a topic's subject if it has the same number and ID as a deleted version of
// the source, and nothing refers to it (schema/adoption.h).
Result<bool> follows_deletion(Session& session, const SchemaVersion& own, const Versions& all_theirs) {
  const auto is_same = [&](const SchemaVersion& one) {
    return one.id == own.id && one.version == own.version;
  };
  if (std::ranges::none_of(all_theirs, is_same)) return false;
  const std::string target = version_path(own.subject, own.version) + "/referencedby?deleted=true";
  TRIBUTARY_ASSIGN(const auto referrers, ask_numbers(session.registry(), target));
  return referrers.empty();
}

// Other subjects than those of topics are shared with other clusters, so they may have more versions here.
Status note_kept_versions(Session& session, const Versions& ours, const Versions& theirs,
                          const std::string& linked) {
  Versions only_here;
  std::ranges::copy_if(ours, std::back_inserter(only_here),
                       [&](const SchemaVersion& one) { return !has_schema(theirs, one); });
  if (only_here.empty()) return {};
  TRIBUTARY_ASSIGN(const Versions all_theirs, ask_versions(session, linked, true));
  std::vector<std::string> kept;
  for (const SchemaVersion& own : only_here) {
    bool is_expected = !has_schema(all_theirs, own);
    if (!schema::topic_of(linked).empty()) {
      TRIBUTARY_ASSIGN(is_expected, follows_deletion(session, own, all_theirs));
    }
    if (!is_expected) kept.push_back(fmt::format("{} (ID {})", own.version, own.id));
  }
  if (kept.empty()) return {};
  session.report.warn_last(fmt::format(
      "{0} keeps version{1} {2} in this cluster, which the other cluster has deleted or never had. A kept "
      "version is the latest if the subject has no later one. To remove it, run 'tributary schema delete {0} "
      "VERSION' when the topic is no longer a mirror",
      ours.front().subject, kept.size() == 1 ? "" : "s", in_words(kept)));
  return {};
}

Status compare_subjects(Session& session, const std::string& own, const std::string& linked) {
  TRIBUTARY_ASSIGN(const Versions ours, ask_versions(session, own));
  TRIBUTARY_ASSIGN(const Versions theirs, ask_versions(session, linked));
  if (ours.empty()) TRIBUTARY_TRY(check_readable(session, own));
  if (theirs.empty()) TRIBUTARY_TRY(check_readable(session, linked));
  if (const SchemaVersion* unchecked = find_unchecked(ours, theirs))
    session.report.warn_last(fmt::format(
        "both clusters have new versions of {}, which were not checked against each other: ID {} here, and "
        "ID {} in the other cluster. Consumers with one of them may misread the records of the other. "
        "Compare them with 'tributary schema get --id ID'",
        own, unchecked->id, theirs.back().id));
  return note_kept_versions(session, ours, theirs, linked);
}

// Subjects that are not named after a topic have the same name in both clusters, and any topic may use them.
Status compare_all_subjects(Session& session, const std::string& link, const SourceTopics& topics) {
  for (const auto& [topic, source] : topics) {
    for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue})
      TRIBUTARY_TRY(compare_subjects(session, schema::subject_of(topic, part),
                                     schema::linked_subject(link, schema::subject_of(source, part))));
  }
  const std::string context = schema::linked_subject(link, "");
  TRIBUTARY_ASSIGN(const auto subjects, ask_subjects(session.registry(), context, true));
  for (const std::string& linked : subjects) {
    if (schema::topic_of(linked).empty())
      TRIBUTARY_TRY(compare_subjects(session, std::string(schema::split_subject(linked).name), linked));
  }
  return check_listable(session, context);
}

// A link that has not reached its source lists no partitions, but it may have copied schemas earlier.
bool may_have_copied_schemas(Session& session, const LinkStatus& link) {
  if (std::ranges::count(link.partitions, link::kSchemasFlow, &LinkPartition::flow) > 0) return true;
  const std::string name = std::string(wire::kLinkedSchemasPrefix) + link.name;
  const auto metadata = session.cluster().metadata(std::vector{name});
  const TopicInfo* topic = metadata ? metadata->find(name) : nullptr;
  if (topic != nullptr && topic->error == wire::ErrorCode::kNone) return true;
  if (topic != nullptr && topic->error == wire::ErrorCode::kUnknownTopicOrPartition) return false;
  return link.is_partial || !link.has_source;
}

}  // namespace

void note_diverged_subjects(Session& session, const LinkStatus& link, const SourceTopics& topics) {
  if (!may_have_copied_schemas(session, link)) return;
  if (const Status compared = compare_all_subjects(session, link.name, topics); !compared)
    session.report.warn_last("cannot determine whether both clusters have registered new schemas: " +
                             compared.error().message);
}

}  // namespace tributary::ops
