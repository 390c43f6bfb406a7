// Asks brokers about the archive.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/archive/progress.h"
#include "tributary/ops/session.h"
#include "tributary/reports/archive.h"

namespace tributary::ops {

using reports::ArchiveTopicLag;
using reports::ChosenTopic;
using reports::StoredTopic;

struct ArchiveFault {
  int32_t broker = -1;
  std::string kind;  // as in the metric tributary_archive_problems; empty if the broker does not tell
  std::string reason;
};
struct ArchiveStatus {
  std::string cluster_id;
  std::vector<ArchiveFault> faults;     // by broker
  int64_t last_uploads = 0;             // partitions of deleted topics whose archive is not finished
  std::vector<ArchiveTopicLag> topics;  // by name
};
Json to_json(const ArchiveFault& fault);
Json to_json(const ArchiveStatus& status);
// For `unreached`, see read_links().
Result<ArchiveStatus> read_archive_status(Session& session, std::optional<Error>* unreached = nullptr);
// The same, with a fault for each topic that has partitions which no broker archives.
Result<ArchiveStatus> read_whole_status(Session& session, std::optional<Error>* unreached = nullptr);

// Takes the name of each broker's store. Returns a message if they differ.
std::string compare_stores(const std::map<int32_t, std::string>& stores);

struct ArchiveAnswer {
  int32_t broker = -1;
  reports::Parts parts;
  std::string fault = {};
  bool may_pass = false;

  template <typename Answer>
  Result<Answer> as() const {
    return reports::read_parts<Answer>(parts).map_error(
        [this](const Error& error) { return malformed(error); });
  }
  Error malformed(const Error& cause) const;
};
// Brokers that do not know the key are left out.
Result<std::vector<ArchiveAnswer>> ask_every_archive(Session& session, const std::string& key);
// Asks the first broker that knows the key. A fault is an error.
Result<ArchiveAnswer> ask_first_archive(Session& session, const std::string& key);

template <typename Question>
Result<typename Question::Answer> ask_archive(Session& session, Question question,
                                              const typename Question::Arguments& arguments = {}) {
  return ask_first_archive(session, question.key(arguments))
      .and_then(&ArchiveAnswer::as<typename Question::Answer>);
}

Result<archive::Listing> list_archive(Session& session, const archive::ListRequest& request);
Result<archive::RecordedEnds> read_recorded_ends(Session& session, const std::string& cluster);
Result<std::vector<ChosenTopic>> read_chosen_topics(Session& session);

// Returns `named`, or the id of this cluster if that is empty.
Result<std::string> archiving_cluster(Session& session, const std::string& named);

// For `path`, see reports::kArchiveContents.
template <typename Item>
Result<std::vector<Item>> read_archive_contents(Session& session, const std::string& path) {
  TRIBUTARY_ASSIGN(const auto answer,
                   ask_first_archive(session, std::string(reports::kArchiveContents) + path));
  TRIBUTARY_ASSIGN(auto list, answer.as<reports::List<Item>>());
  return std::move(list.items);
}
// Returns the items that control/describe_settings.h describes.
Result<Json> read_archived_settings(Session& session, const std::string& cluster);
// Returns a view of a field of such an item; empty if it is no text.
std::string_view text_in(const Json& item, const char* field);

}  // namespace tributary::ops
