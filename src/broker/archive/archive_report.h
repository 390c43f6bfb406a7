// Answers what the operator's tool asks about the archive. It asks for a broker's configuration, with one of
// these names.
#pragma once
#include <string>
#include <string_view>

#include "archive/report_parts.h"

namespace tributary::broker {

class ArchiveService;

// The state of the archive on this broker.
inline constexpr std::string_view kArchiveStatusKey = "tributary.archive.status";
// What the store has. A path follows: "" for clusters, CLUSTER/ for its topics, CLUSTER/TOPIC for one of
// them, CLUSTER/@settings for what archive/cluster_manifest.h describes.
inline constexpr std::string_view kArchiveContentsKey = "tributary.archive.contents/";
// A step of `tributary archive check` or `verify`. JSON follows (archive/archive_questions.h).
inline constexpr std::string_view kArchiveQuestionKey = "tributary.archive.ask/";

bool is_archive_key(std::string_view key);
// Returns true for a question that writes to the store.
bool is_change_of_archive(std::string_view key);
bool shows_users_and_rules(std::string_view key);
// Calls `done` once, on any thread.
void ask_archive(ArchiveService& service, std::string key, TakeReport done);

}  // namespace tributary::broker
