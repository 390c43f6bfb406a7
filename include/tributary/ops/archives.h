// Asks brokers about the archive.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct ArchiveTopicLag {
  std::string topic;
  int64_t partitions = 0;
  int64_t unknown = 0;  // partitions of which it is not known yet how far they are archived
  int64_t lag = 0;      // records
  int64_t lag_bytes = 0;
  double lag_seconds = 0;
  std::optional<TimestampMs> hourly_complete;  // hourly files have all earlier records; 0: not known
};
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
Json to_json(const ArchiveTopicLag& topic);
Json to_json(const ArchiveFault& fault);
Json to_json(const ArchiveStatus& status);
// For `unreached`, see read_links().
Result<ArchiveStatus> read_archive_status(Session& session, std::optional<Error>* unreached = nullptr);
// The same, with a fault for each topic that has partitions which no broker archives.
Result<ArchiveStatus> read_whole_status(Session& session, std::optional<Error>* unreached = nullptr);

// Takes the name of each broker's store. Returns a message if they differ.
std::string compare_stores(const std::map<int32_t, std::string>& stores);

// A broker's answer to one of the questions in src/broker/archive/archive_questions.h.
struct ArchiveAnswer {
  int32_t broker = -1;
  std::string fault;
  Json head = Json::object();
  Json rows = Json::array();
};
// Brokers that do not know the question are left out.
Result<std::vector<ArchiveAnswer>> ask_every_archive(Session& session, const Json& question);
// Asks the first broker that knows the question. A fault is an error.
Result<ArchiveAnswer> ask_archive(Session& session, const Json& question);

// A topic whose records must be archived.
struct ChosenTopic {
  std::string name, id;
  int32_t partitions = 0;
};
Result<std::vector<ChosenTopic>> read_chosen_topics(Session& session);

// Returns `named`, or the id of this cluster if that is empty.
Result<std::string> archiving_cluster(Session& session, const std::string& named);

// Returns what the archive has below `path`: "" for clusters, CLUSTER/ for its topics, CLUSTER/TOPIC for one
// of them.
Result<Json> read_archive_contents(Session& session, const std::string& path);
// Returns the items that control/describe_settings.h describes.
Result<Json> read_archived_settings(Session& session, const std::string& cluster);
// Returns a view of a field of such an item; empty if it is no text.
std::string_view text_in(const Json& item, const char* field);

}  // namespace tributary::ops
