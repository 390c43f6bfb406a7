#include <fmt/format.h>
#include <re2/re2.h>

#include "folder_io.h"
#include "reader.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/hex.h"
#include "tributary/crypto/hash.h"
#include "tributary/platform/folders.h"
#include "tributary/transport/authority.h"
#include "tributary/transport/tls_checks.h"

namespace tributary::platform {
namespace {

namespace fs = std::filesystem;
using Action = FileChange::Action;

constexpr std::string_view kAuthorityFolder = ".authority";  // no secret's path begins with a dot
constexpr int kCertificateDays = 365;

// The file has the names for which the folder's authority last issued the cluster's certificate.
fs::path names_file(const fs::path& folder, const Cluster& cluster) {
  return folder / kAuthorityFolder / (cluster.name + ".names");
}
std::string names_text(const Cluster& cluster) { return fmt::format("{}\n", fmt::join(cluster.names, "\n")); }

bool trusts_own_authority(const fs::path& folder, const Cluster& cluster) {
  const std::string own = content_of(folder / kAuthorityFolder / "ca.crt").value_or("");
  const std::string trusted = content_of(folder / cluster.secret(kTruststoreVariable).path).value_or("");
  return !own.empty() && trusted.find(own) != std::string::npos;
}

class SecretMaker {
 public:
  SecretMaker(fs::path folder, bool renew, int64_t now_ms)
      : folder_(std::move(folder)), authority_(folder_ / kAuthorityFolder), renew_(renew), now_ms_(now_ms) {}

  // The two secrets of a link have one password. If one of them is lost, the other brings it back.
  Status make_password(const Secret& secret) {
    const std::string& twin = secret.copy_of.empty() ? secret.path : secret.copy_of;
    TRIBUTARY_ASSIGN(const std::string own, content_of(folder_ / secret.path));
    TRIBUTARY_ASSIGN(const std::string other, content_of(folder_ / twin));
    std::string password = own.empty() ? other : own;
    if (password.empty()) {
      password = to_hex(crypto::random_bytes(16));
    }
    TRIBUTARY_TRY(put(secret.path, password));
    return other.empty() ? put(twin, password) : Status();
  }

  // A trust store of another authority means that the operator supplies the certificates.
  Status make_stores(const Cluster& cluster, bool may_issue) {
    TRIBUTARY_ASSIGN(const std::string trusted,
                     content_of(folder_ / cluster.secret(kTruststoreVariable).path));
    TRIBUTARY_ASSIGN(const std::string key, content_of(folder_ / cluster.secret(kKeystoreVariable).path));
    TRIBUTARY_ASSIGN(const std::string names, content_of(names_file(folder_, cluster)));
    const bool is_own = trusted.empty() ? may_issue && (key.empty() || !names.empty())
                                        : trusts_own_authority(folder_, cluster);
    if (!renew_ && !key.empty() && !trusted.empty() && (!is_own || names == names_text(cluster))) return {};
    if (is_own) return issue(cluster, trusted.empty());
    return fail(
        Errc::kUnsupported,
        fmt::format("cluster {} needs a certificate, but the certificate authority of these secrets is not "
                    "in {}; restore that directory, or supply the key store and the trust store yourself",
                    cluster.name, authority_.string()));
  }

  const std::vector<FileChange>& changes() const { return changes_; }

 private:
  Status issue(const Cluster& cluster, bool needs_truststore) {
    transport::Holder holder{"cluster-" + cluster.name, cluster.names};
    holder.hosts.insert(holder.hosts.end(), {"localhost", "127.0.0.1"});
    TRIBUTARY_ASSIGN(const auto files,
                     transport::issue_certificates(authority_, {holder}, kCertificateDays, now_ms_));
    TRIBUTARY_ASSIGN(const std::string authority, content_of(files[0].path));
    TRIBUTARY_ASSIGN(const std::string key, content_of(files[1].path));
    if (needs_truststore) TRIBUTARY_TRY(put(cluster.secret(kTruststoreVariable).path, authority));
    TRIBUTARY_TRY(put(cluster.secret(kKeystoreVariable).path, key));
    return put_file(names_file(folder_, cluster), names_text(cluster), kPublicMode);
  }

  Status put(const std::string& path, const std::string& text) {
    TRIBUTARY_ASSIGN(const std::string found, content_of(folder_ / path));
    if (found == text) return {};
    changes_.push_back({path, found.empty() ? Action::kCreated : Action::kUpdated});
    return put_file(folder_ / path, text, kPrivateMode);
  }

  const fs::path folder_, authority_;
  const bool renew_;
  const int64_t now_ms_;
  std::vector<FileChange> changes_;
};

// Returns the name of a cluster that has secrets in the folder, but is not in the description.
std::string undescribed_cluster(const fs::path& folder, const Description& description) {
  const std::string& example = description.clusters.front().secret(password_variable("admin")).path;
  const RE2 form(replaced(description.secrets_folder, "{cluster}", "([a-z0-9-]+)") + "/" +
                 file_name(example));
  std::error_code error;
  for (fs::recursive_directory_iterator file(folder, fs::directory_options::skip_permission_denied, error),
       end;
       !error && file != end; file.increment(error)) {
    std::string name;
    if (RE2::FullMatch(file->path().lexically_relative(folder).string(), form, &name) &&
        std::ranges::count(description.clusters, name, &Cluster::name) == 0)
      return name;
  }
  return {};
}

// New passwords would lock the first restarted broker out of a running cluster.
Status check_not_moved(const fs::path& folder, const Description& description, const Cluster& cluster) {
  const auto has = [&](const fs::path& path) { return !content_of(path).value_or("unreadable").empty(); };
  if (has(folder / cluster.secret(password_variable("admin")).path) ||
      has(folder / cluster.secret(password_variable("node")).path))
    return {};
  const std::string own = replaced(description.secrets_folder, "{cluster}", cluster.name);
  if (has(names_file(folder, cluster)) && !has(folder / cluster.secret(kKeystoreVariable).path))
    return fail(Errc::kExists,
                fmt::format("cluster {} had secrets before, but they are not in {}; move them there, or "
                            "delete {} to get new ones",
                            cluster.title, (folder / own).string(), names_file(folder, cluster).string()));
  const std::string other = undescribed_cluster(folder, description);
  if (other.empty()) return {};
  return fail(
      Errc::kExists,
      fmt::format("cluster {0} has no secrets yet, and the secrets of {1} belong to no cluster. If you "
                  "renamed the cluster, add \"formerly: {1}\" to {0}. If you removed {1}, delete {2}",
                  cluster.title, other,
                  (folder / replaced(description.secrets_folder, "{cluster}", other)).string()));
}

// Empty if the secret is no copy, or if one of the two is missing.
std::string copy_fault(const fs::path& folder, const Secret& secret) {
  if (secret.copy_of.empty()) return {};
  const std::string copy = content_of(folder / secret.path).value_or(""),
                    original = content_of(folder / secret.copy_of).value_or("");
  if (copy.empty() || original.empty() || copy == original) return {};
  return fmt::format(
      "this secret must be the same as {}; delete the wrong one, and run 'tributary platform secrets'",
      secret.copy_of);
}

// Orchestrators pass a password on as it is, with a line end if it has one.
std::string secret_fault(const fs::path& folder, const Secret& secret) {
  static const RE2 password_form(R"([^\s"\\\x00\x{feff}]+)");
  const auto text = content_of(folder / secret.path);
  if (!text) return text.error().message;
  if (text->empty())
    return secret.is_foreign ? "the secret is missing; write it into this file" : "the secret is missing";
  if (secret.kind != Secret::Kind::kPassword || secret.is_foreign) return {};
  if (!RE2::FullMatch(*text, password_form))
    return "a password must be UTF-8 without spaces, newlines, \" or \\; write it with printf %s";
  return copy_fault(folder, secret);
}

// Says why the brokers of `client` would refuse those of `server`.
std::string certificate_fault(const fs::path& folder, const Cluster& server, const Cluster& client,
                              int64_t now_ms) {
  transport::ListenerToCheck listener{"CLIENTS", {}, "", transport::NodeUse::kServer};
  listener.settings.set("ssl.keystore.location", folder / server.secret(kKeystoreVariable).path);
  listener.settings.set("ssl.truststore.location", folder / client.secret(kTruststoreVariable).path);
  const transport::TlsFindings general = transport::check_listener(listener, now_ms);
  if (!general.errors.empty()) return general.errors.front();
  if (&server != &client) return {};
  const std::string issued_for = content_of(names_file(folder, server)).value_or("");
  if (!issued_for.empty() && issued_for != names_text(server) && trusts_own_authority(folder, server))
    return "this certificate was issued for other names; run 'tributary platform secrets'";
  for (const std::string& address : server.bootstrap) {
    listener.advertised_host = split_address(address).host;
    if (transport::check_listener(listener, now_ms).warnings != general.warnings)
      return fmt::format("the certificate is not valid for {}", listener.advertised_host);
  }
  return {};
}

}  // namespace

std::map<std::string, std::string> check_copied_secrets(const fs::path& folder,
                                                        const Description& description) {
  std::map<std::string, std::string> faults;
  for (const Cluster& cluster : description.clusters) {
    for (const Secret& secret : cluster.secrets) {
      if (std::string fault = copy_fault(folder, secret); !fault.empty())
        faults.emplace(secret.path, std::move(fault));
    }
  }
  return faults;
}

std::map<std::string, std::string> check_secrets(const fs::path& folder, const Description& description,
                                                 int64_t now_ms) {
  std::map<std::string, std::string> faults;
  const auto note = [&](const Secret& secret, std::string fault) {
    if (!fault.empty()) faults.emplace(secret.path, std::move(fault));
  };
  for (const Cluster& cluster : description.clusters) {
    for (const Secret& secret : cluster.secrets) note(secret, secret_fault(folder, secret));
  }
  if (!faults.empty()) return faults;
  for (const Cluster& cluster : description.clusters) {
    if (!cluster.is_closed()) continue;
    note(cluster.secret(kKeystoreVariable), certificate_fault(folder, cluster, cluster, now_ms));
    for (const Declaration& link : cluster.links) {
      const Cluster& source = *description.find(link.name);
      note(source.secret(kKeystoreVariable), certificate_fault(folder, source, cluster, now_ms));
    }
  }
  return faults;
}

Result<std::vector<FileChange>> create_secrets(const fs::path& folder, const Description& description,
                                               bool renew, int64_t now_ms) {
  TRIBUTARY_ASSIGN(const Descriptor lock, lock_directory(folder));
  for (const Cluster& cluster : description.clusters)
    TRIBUTARY_TRY(check_not_moved(folder, description, cluster));
  // A second authority would give certificates that the other clusters do not trust.
  const auto has = [&](const fs::path& path) {
    return !content_of(folder / path).value_or("unreadable").empty();
  };
  const bool may_issue = has(fs::path(kAuthorityFolder) / "ca.key") ||
                         std::ranges::none_of(description.clusters, [&](const Cluster& cluster) {
                           return has(cluster.secret(kTruststoreVariable).path);
                         });
  SecretMaker maker(folder, renew, now_ms);
  std::vector<Secret> passwords;
  for (const Cluster& cluster : description.clusters) {
    TRIBUTARY_TRY(maker.make_stores(cluster, may_issue));
    std::ranges::copy_if(cluster.secrets, std::back_inserter(passwords), [](const Secret& secret) {
      return secret.kind == Secret::Kind::kPassword && !secret.is_foreign;
    });
  }
  std::ranges::partition(passwords, [](const Secret& secret) { return !secret.copy_of.empty(); });
  for (const Secret& secret : passwords) TRIBUTARY_TRY(maker.make_password(secret));
  return maker.changes();
}

}  // namespace tributary::platform
