#include "tributary/transport/authority.h"

#include <re2/re2.h>
#include <sys/stat.h>

#include "certificate.h"
#include "issuing.h"
#include "stores.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/hex.h"
#include "tributary/base/whole_file.h"

namespace tributary::transport {
namespace {

namespace fs = std::filesystem;
using Action = IssuedFile::Action;

constexpr TimestampMs kHourMs = 3'600'000, kDayMs = 24 * kHourMs;
constexpr int kAuthorityDays = 3650;

bool is_present(const fs::path& path) {
  struct stat status{};
  return ::lstat(path.c_str(), &status) == 0 || errno != ENOENT;
}

Status check_holders(const std::vector<Holder>& holders) {
  const RE2 name_form("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}"),
      host_form(R"((\*\.)?[\w-]{1,63}(\.[\w-]{1,63})*)");
  const auto refuse = [](std::string why) { return fail(Errc::kInvalidArgument, std::move(why)); };
  std::set<std::string_view> names;
  for (const auto& [name, hosts] : holders) {
    if (!RE2::FullMatch(name, name_form) || name == "ca")
      return refuse(
          fmt::format("{:?} cannot be a name; use up to 64 letters, digits and _.@-, and not \"ca\"", name));
    if (!names.insert(name).second) return refuse(fmt::format("the name {} is given twice", name));
    for (const std::string& host : hosts) {
      if (is_address(host) || RE2::FullMatch(host, host_form)) continue;
      return refuse(
          fmt::format("{:?} of {} is neither a host name nor an IP address; give no port", host, name));
    }
  }
  return {};
}

class Authority {
 public:
  Authority(const fs::path& directory, TimestampMs now)
      : directory_(directory),
        key_file_(directory / "ca.key"),
        certificate_file_(directory / "ca.crt"),
        now_(now) {}

  // The key is written first. If a run ends before the certificate, the next one adds it.
  Result<IssuedFile> open(int days) {
    const bool is_new = !is_present(certificate_file_);
    if (is_new && !is_present(key_file_)) TRIBUTARY_TRY(create_key());
    TRIBUTARY_ASSIGN(key_, read_key(key_file_));
    if (is_new) TRIBUTARY_TRY(create_certificate(days));
    TRIBUTARY_ASSIGN(certificate_, read_certificate(certificate_file_));
    if (X509_check_private_key(certificate_.get(), key_.get()) != 1 ||
        X509_check_ca(certificate_.get()) == 0) {
      return fail(Errc::kCorruption, fmt::format("{} is not the certificate of a CA with the key {}; restore "
                                                 "both from a backup, or use a new directory",
                                                 certificate_file_.string(), key_file_.string()));
    }
    if (const auto fault = time_fault(certificate_.get(), now_)) {
      return fail(Errc::kOutOfRange, fmt::format("{} {}; create a new CA in a new directory",
                                                 certificate_file_.string(), *fault));
    }
    return described(certificate_file_, is_new ? Action::kCreated : Action::kKept, certificate_.get());
  }

  // Only a certificate of this authority and of the same kind is replaced.
  // Running nodes load a renewed file at once, so it must not lose a host.
  Holder with_earlier_hosts(Holder holder) const {
    const Result<Certificate> old = read_certificate(file_of(holder));
    if (!old) return holder;
    std::vector<std::string> hosts = alternative_names(old->get());
    for (std::string& host : holder.hosts) {
      if (std::ranges::count(hosts, host) == 0) hosts.push_back(std::move(host));
    }
    holder.hosts = std::move(hosts);
    return holder;
  }

  Status check_replaceable(const Holder& holder) const {
    const fs::path path = file_of(holder);
    if (!is_present(path)) return {};
    const Result<Certificate> old = read_certificate(path);
    const auto refuse = [&](std::string_view what) {
      return fail(Errc::kExists,
                  fmt::format("{} {}; choose another name, or remove the file", path.string(), what));
    };
    if (!old || X509_verify(old->get(), key_.get()) != 1) return refuse("was not issued by this CA");
    if (alternative_names(old->get()).empty() == holder.hosts.empty()) return {};
    return refuse(holder.hosts.empty() ? "belongs to a node" : "belongs to a client");
  }

  Result<IssuedFile> issue(const Holder& holder, int days) const {
    const CertificateOrder order{.common_name = holder.name,
                                 .usage = holder.hosts.empty() ? "clientAuth" : "serverAuth,clientAuth",
                                 .hosts = holder.hosts,
                                 .from = now_ - kHourMs,  // other clocks may be behind
                                 .until = std::min(now_ + days * kDayMs, valid_until(certificate_.get()))};
    TRIBUTARY_ASSIGN(const Key key, generate_key());
    TRIBUTARY_ASSIGN(const Certificate made,
                     issue_certificate(order, key.get(), certificate_.get(), key_.get()));
    const fs::path path = file_of(holder);
    const Action action = is_present(path) ? Action::kRenewed : Action::kCreated;
    TRIBUTARY_TRY(write_whole(path, to_pem(key.get()) + to_pem(made.get()), kPrivateMode));
    return described(path, action, made.get());
  }

 private:
  fs::path file_of(const Holder& holder) const { return directory_ / (holder.name + ".pem"); }
  static IssuedFile described(const fs::path& path, Action action, const X509* certificate) {
    return {path, action, subject_of(certificate), valid_until(certificate)};
  }

  Status create_key() const {
    TRIBUTARY_ASSIGN(const Key key, generate_key());
    return write_whole(key_file_, to_pem(key.get()), kPrivateMode);
  }

  // The name follows from the key: authorities differ, and a lost ca.crt can be made again.
  Status create_certificate(int days) const {
    const std::string public_key = to_der(i2d_PUBKEY, key_.get());
    const CertificateOrder order{
        .common_name =
            "Tributary CA " + to_hex(std::string_view(public_key).substr(public_key.size() - 8, 4)),
        .is_authority = true,
        .usage = {},
        .hosts = {},
        .from = now_ - kHourMs,
        .until = now_ + std::max(days, kAuthorityDays) * kDayMs};
    TRIBUTARY_ASSIGN(const Certificate made, issue_certificate(order, key_.get(), nullptr, key_.get()));
    return write_whole(certificate_file_, to_pem(made.get()), kPublicMode);
  }

  const fs::path directory_;
  const fs::path key_file_;
  const fs::path certificate_file_;
  const TimestampMs now_;
  Key key_;
  Certificate certificate_;
};

}  // namespace

Result<std::vector<IssuedFile>> issue_certificates(const fs::path& directory,
                                                   const std::vector<Holder>& holders, int days,
                                                   TimestampMs now) {
  TRIBUTARY_TRY(check_holders(holders));
  TRIBUTARY_ASSIGN(const Descriptor lock, lock_directory(directory));
  Authority authority(directory, now);
  std::vector<IssuedFile> files;
  TRIBUTARY_ASSIGN(files.emplace_back(), authority.open(days));
  for (const Holder& holder : holders) TRIBUTARY_TRY(authority.check_replaceable(holder));
  for (const Holder& holder : holders) {
    TRIBUTARY_ASSIGN(files.emplace_back(), authority.issue(authority.with_earlier_hosts(holder), days));
  }
  return files;
}

}  // namespace tributary::transport
