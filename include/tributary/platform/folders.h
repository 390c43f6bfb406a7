// The two folders that the operator keeps: rendered files, and secrets. An interrupted call can be repeated.
#pragma once
#include <filesystem>
#include <map>

#include "tributary/platform/render.h"

namespace tributary::platform {

struct FileChange {
  enum class Action {
    kUnchanged,
    kCreated,
    kUpdated,
    kEdited,        // by hand; the description has no news for it, so it stays
    kConflict,      // edited by hand, and the description has news for it
    kOtherCluster,  // it has another cluster.id
    kObsolete,      // an earlier description had it; it stays
    kLeftBehind,    // the same, but its cluster may only have been renamed
  };

  std::string path;
  Action action = Action::kUnchanged;
  // The settings that a YAML file loses and gets, each behind the keys that it stands under.
  std::vector<std::string> removed = {}, added = {};
  std::vector<std::string> deletions = {};  // a sentence for each of these changes that can delete records
};
std::string_view name_of(FileChange::Action action);

struct WriteOptions {
  bool dry_run = false;
  bool force = false;  // replaces files that were edited
};

// Writes nothing for kConflict, kOtherCluster or kLeftBehind. A list of checksums in the folder tells which
// files were edited.
Result<std::vector<FileChange>> write_files(const std::filesystem::path& folder,
                                            const std::vector<File>& files, const WriteOptions& options);

// Notes in the folder of the files which authorities the secrets trust. Fails with kExists if it had noted
// only others: then these secrets are not those of the running platform.
Status note_authorities(const std::filesystem::path& folder, const std::filesystem::path& secrets,
                        const Description& description, const WriteOptions& options);

// Returns the secrets that differ from the one that they must be a copy of. It skips missing files.
std::map<std::string, std::string> check_copied_secrets(const std::filesystem::path& folder,
                                                        const Description& description);
// Returns what is wrong with each secret that is missing or would not work, by its path.
std::map<std::string, std::string> check_secrets(const std::filesystem::path& folder,
                                                 const Description& description, int64_t now_ms);

// Creates the missing passwords and certificates. It renews a certificate of its own authority if `renew`
// is set, or if the cluster's names have changed. Fails with kExists if a cluster seems to have its secrets
// under another path.
Result<std::vector<FileChange>> create_secrets(const std::filesystem::path& folder,
                                               const Description& description, bool renew, int64_t now_ms);

}  // namespace tributary::platform
