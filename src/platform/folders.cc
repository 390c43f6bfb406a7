#include "tributary/platform/folders.h"

#include <fmt/format.h>
#include <openssl/rand.h>

#include <fstream>
#include <sstream>

#include "digest.h"
#include "tributary/base/hex.h"
#include "tributary/base/whole_file.h"
#include "tributary/transport/authority.h"

namespace tributary::platform {
namespace {

namespace fs = std::filesystem;
using Action = FileChange::Action;

constexpr std::string_view kChecksumsFile = "config/platform.sha256";
constexpr std::string_view kAuthorityFolder = ".authority";  // no secret's path begins with a dot
constexpr int kCertificateDays = 365;

// A missing file is empty.
Result<std::string> content_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file && errno == ENOENT) return std::string();
  std::ostringstream bytes;
  if (file && file.peek() != std::ifstream::traits_type::eof()) bytes << file.rdbuf();
  if (file.is_open() && !file.bad()) return std::move(bytes).str();
  return fail(Errc::kIo, fmt::format("cannot read {}: {}", path.string(), std::strerror(errno)));
}

Status put_file(const fs::path& path, std::string_view text, mode_t mode) {
  std::error_code reported_below;
  fs::create_directories(path.parent_path(), reported_below);
  return write_whole(path, text, mode);
}

std::string checksum_of(std::string_view text) { return to_hex(digest_of(text)); }

// The file has the format of sha256sum.
Result<std::map<std::string, std::string>> read_checksums(const fs::path& folder) {
  TRIBUTARY_ASSIGN(const std::string text, content_of(folder / kChecksumsFile));
  std::map<std::string, std::string> checksums;
  std::istringstream lines(text);
  for (std::string checksum, path; lines >> checksum >> path;) checksums[path] = checksum;
  return checksums;
}

Action action_for(const File& file, const std::string& found, const std::string& last_checksum, bool force) {
  if (found == file.text) return Action::kUnchanged;
  if (found.empty()) return Action::kCreated;
  if (force || checksum_of(found) == last_checksum) return Action::kUpdated;
  return checksum_of(file.text) == last_checksum ? Action::kEdited : Action::kConflict;
}

Result<std::string> random_password() {
  std::string bytes(16, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(bytes.size())) != 1)
    return fail(Errc::kIo, "the system has no random numbers");
  return to_hex(bytes);
}

class SecretMaker {
 public:
  SecretMaker(fs::path folder, bool renew, int64_t now_ms)
      : folder_(std::move(folder)), authority_(folder_ / kAuthorityFolder), renew_(renew), now_ms_(now_ms) {}

  Status make_passwords(const Cluster& cluster) {
    for (const Secret& secret : cluster.secrets) {
      if (secret.kind != Secret::Kind::kPassword) continue;
      TRIBUTARY_TRY(secret.is_foreign ? expect(secret) : make_password(secret));
    }
    return {};
  }

  // A trust store of another authority means that the operator supplies the certificates.
  Status make_stores(const Cluster& cluster) {
    const Secret &keystore = cluster.secret(kKeystoreVariable),
                 &truststore = cluster.secret(kTruststoreVariable);
    TRIBUTARY_ASSIGN(const std::string trusted, content_of(folder_ / truststore.path));
    TRIBUTARY_ASSIGN(const std::string key, content_of(folder_ / keystore.path));
    TRIBUTARY_ASSIGN(const std::string own, content_of(authority_ / "ca.crt"));
    const bool is_own =
        trusted.empty() ? key.empty() : !own.empty() && trusted.find(own) != std::string::npos;
    TRIBUTARY_ASSIGN(const std::string names, content_of(names_file(cluster)));
    if (is_own && (renew_ || key.empty() || names != names_text(cluster)))
      TRIBUTARY_TRY(issue(cluster, trusted.empty()));
    if (!is_own && renew_)
      return fail(Errc::kUnsupported,
                  fmt::format("the certificate of {} is not from the authority in {}; renew "
                              "it where it was issued",
                              cluster.name, authority_.string()));
    TRIBUTARY_TRY(expect(keystore));
    return expect(truststore);
  }

  std::vector<FileChange> changes() const {
    std::vector<FileChange> all;
    all.reserve(actions_.size());
    for (const auto& [path, action] : actions_) all.push_back({path, action});
    return all;
  }

 private:
  fs::path names_file(const Cluster& cluster) const { return authority_ / (cluster.name + ".names"); }
  static std::string names_text(const Cluster& cluster) {
    return fmt::format("{}\n", fmt::join(cluster.names, "\n"));
  }

  Status issue(const Cluster& cluster, bool needs_truststore) {
    transport::Holder holder{"cluster-" + cluster.name, cluster.names};
    holder.hosts.insert(holder.hosts.end(), {"localhost", "127.0.0.1"});
    TRIBUTARY_ASSIGN(const auto files,
                     transport::issue_certificates(authority_, {holder}, kCertificateDays, now_ms_));
    TRIBUTARY_ASSIGN(const std::string authority, content_of(files[0].path));
    TRIBUTARY_ASSIGN(const std::string key, content_of(files[1].path));
    if (needs_truststore) TRIBUTARY_TRY(put(cluster.secret(kTruststoreVariable).path, authority));
    TRIBUTARY_TRY(put(cluster.secret(kKeystoreVariable).path, key));
    return put_file(names_file(cluster), names_text(cluster), kPublicMode);
  }

  Status make_password(const Secret& secret) {
    const std::string& original = secret.copy_of.empty() ? secret.path : secret.copy_of;
    TRIBUTARY_ASSIGN(std::string password, content_of(folder_ / original));
    if (password.empty()) {
      TRIBUTARY_ASSIGN(password, random_password());
    }
    TRIBUTARY_TRY(put(original, password));
    return put(secret.path, password);
  }

  Status expect(const Secret& secret) {
    TRIBUTARY_ASSIGN(const std::string found, content_of(folder_ / secret.path));
    actions_.emplace(secret.path, found.empty() ? Action::kMissing : Action::kUnchanged);
    return {};
  }

  Status put(const std::string& path, const std::string& text) {
    TRIBUTARY_ASSIGN(const std::string found, content_of(folder_ / path));
    actions_.emplace(path, action_for({path, text}, found, "", true));
    return found == text ? Status() : put_file(folder_ / path, text, kPrivateMode);
  }

  const fs::path folder_, authority_;
  const bool renew_;
  const int64_t now_ms_;
  std::map<std::string, Action> actions_;  // the first one for each path
};

}  // namespace

std::string_view name_of(FileChange::Action action) {
  constexpr std::array kNames = {"unchanged", "created",  "updated", "edited",
                                 "conflict",  "obsolete", "missing"};
  return kNames.at(static_cast<size_t>(action));
}

Result<std::vector<FileChange>> write_files(const fs::path& folder, const std::vector<File>& files,
                                            const WriteOptions& options) {
  TRIBUTARY_ASSIGN(const Descriptor lock, options.dry_run ? Descriptor() : lock_directory(folder));
  TRIBUTARY_ASSIGN(auto earlier, read_checksums(folder));
  std::vector<FileChange> changes;
  std::string checksums;
  for (const File& file : files) {
    TRIBUTARY_ASSIGN(const std::string found, content_of(folder / file.path));
    changes.push_back({file.path, action_for(file, found, earlier[file.path], options.force)});
    checksums += fmt::format("{}  {}\n", checksum_of(file.text), file.path);
    earlier.erase(file.path);
  }
  for (const auto& [path, checksum] : earlier) {
    if (std::error_code unknown; !fs::exists(folder / path, unknown)) continue;
    changes.push_back({path, Action::kObsolete});
    checksums += fmt::format("{}  {}\n", checksum, path);
  }
  if (options.dry_run || std::ranges::count(changes, Action::kConflict, &FileChange::action) != 0)
    return changes;
  for (size_t i = 0; i < files.size(); ++i) {
    if (changes[i].action == Action::kCreated || changes[i].action == Action::kUpdated)
      TRIBUTARY_TRY(put_file(folder / files[i].path, files[i].text, kPublicMode));
  }
  TRIBUTARY_TRY(put_file(folder / kChecksumsFile, checksums, kPublicMode));
  return changes;
}

std::vector<std::string> missing_secrets(const fs::path& folder, const Description& description) {
  std::vector<std::string> missing;
  for (const Cluster& cluster : description.clusters) {
    for (const Secret& secret : cluster.secrets) {
      if (std::error_code error; fs::file_size(folder / secret.path, error) == 0 || error)
        missing.push_back(secret.path);
    }
  }
  return missing;
}

Result<std::vector<FileChange>> create_secrets(const fs::path& folder, const Description& description,
                                               bool renew, int64_t now_ms) {
  TRIBUTARY_ASSIGN(const Descriptor lock, lock_directory(folder));
  SecretMaker maker(folder, renew, now_ms);
  for (const Cluster& cluster : description.clusters) {
    TRIBUTARY_TRY(maker.make_stores(cluster));
    TRIBUTARY_TRY(maker.make_passwords(cluster));
  }
  return maker.changes();
}

}  // namespace tributary::platform
