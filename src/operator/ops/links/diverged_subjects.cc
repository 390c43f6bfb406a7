#include "links/diverged_subjects.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/registry_calls.h"
#include "tributary/http/uri.h"
#include "tributary/link/definition.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/schema/framing.h"
#include "tributary/schema/names.h"

namespace tributary::ops {
namespace {

// Returns the ids of the subject's live versions, the oldest first.
Result<std::vector<int32_t>> ask_ids(Session& session, const std::string& subject) {
  std::vector<int32_t> ids;
  for (size_t offset = 0;;) {
    const std::string target =
        fmt::format("/schemas?subjectPrefix={}&offset={}&limit=20", http::encode_component(subject), offset);
    TRIBUTARY_ASSIGN(const nlohmann::json page, ask_registry(session.registry(), {"GET", target}));
    if (!page.is_array()) return odd_answer();
    if (page.empty()) return ids;
    for (const nlohmann::json& version : page) {
      if (text_member(version, "subject") != subject) return ids;  // longer names come later
      ids.push_back(number_member(version, "id"));
    }
    offset += page.size();
  }
}

Status compare_subjects(Session& session, const std::string& own, const std::string& linked) {
  TRIBUTARY_ASSIGN(const auto ours, ask_ids(session, own));
  TRIBUTARY_ASSIGN(const auto theirs, ask_ids(session, linked));
  if (ours.empty() || theirs.empty() || std::ranges::count(theirs, ours.back()) > 0 ||
      std::ranges::count(ours, theirs.back()) > 0)
    return {};
  session.report.warn_last(fmt::format(
      "both clusters have new versions of {0}, which were not checked against each other: ID {1} here, and "
      "ID {2} in the other cluster, which becomes the latest. Consumers with one of them may misread the "
      "records of the other. Compare them with 'tributary schema get --id ID'",
      own, ours.back(), theirs.back()));
  return {};
}

}  // namespace

void note_diverged_subjects(Session& session, const LinkStatus& link,
                            const std::vector<LinkReturn>& returns) {
  if (std::ranges::count(link.partitions, link::kSchemasFlow, &LinkPartition::flow) == 0) return;
  for (const LinkReturn& offer : returns) {
    const std::string source =
        link::parse_mirror_topic(offer.record.text).value_or(link::MirrorTopic{}).topic;
    for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
      const Status compared =
          compare_subjects(session, schema::subject_of(offer.topic, part),
                           schema::linked_subject(link.name, schema::subject_of(source, part)));
      if (!compared)
        return session.report.warn_last(
            "cannot determine whether both clusters have registered new schemas: " +
            compared.error().message);
    }
  }
}

}  // namespace tributary::ops
