// Prints the results of `tributary archive`, `restore` and `group restore` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/archive_verbs.h"

namespace tributary::cli {

void print_archive_status(Output& out, const ArchiveStatus& status, const ArchiveStatusOptions& options);
void print_store_checks(Output& out, const std::vector<StoreCheck>& checks,
                        const ArchiveCheckOptions& options);
void print_verified(Output& out, const VerifiedArchive& archive, const ArchiveVerifyOptions& options);
void print_archived_names(Output& out, const ArchivedNames& list, const ArchiveListOptions& options);
void print_archived_settings(Output& out, const ArchivedSettings& settings,
                             const ArchiveSettingsOptions& options);
void print_restored_topics(Output& out, const std::vector<RestoredTopic>& topics,
                           const RestoreOptions& options);
void print_restored_offsets(Output& out, const std::vector<RestoredOffset>& offsets,
                            const GroupRestoreOptions& options);

}  // namespace tributary::cli
