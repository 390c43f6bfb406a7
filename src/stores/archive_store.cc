#include "tributary/stores/archive_store.h"

#include <spdlog/spdlog.h>

#include "bucket.h"
#include "tributary/azure/client.h"
#include "tributary/config/archive_store.h"
#include "tributary/config/fault_domain.h"
#include "tributary/gcs/client.h"
#include "tributary/gcs/credentials.h"
#include "tributary/s3/client.h"

namespace tributary::stores {
namespace {

constexpr const char* kContainerService = "http://169.254.170.2";  // of ECS
// An update of Azure's service for identities takes up to 70 s, and the last attempt must begin after that.
// Pauses take up to 20 s, and a failure is remembered for 5 s.
constexpr std::chrono::seconds kAzureIdentityTimeout{100};

// Makes the client for the settings tributary.archive.KIND.*.
class Opener {
 public:
  Opener(const config::Values& values, const cloud::Surroundings& surroundings,
         const std::atomic<bool>& cancelled)
      : values_(values),
        kind_(config::archive_store_kind(values)),
        surroundings_(surroundings),
        cancelled_(cancelled) {}

  cloud::Client client() const {
    return kind_ == "s3" ? open_s3() : kind_ == "azure" ? open_azure() : open_gcs();
  }
  std::string prefix() const;

 private:
  std::string name_of(std::string_view end) const {
    return fmt::format("tributary.archive.{}.{}", kind_, end);
  }
  std::string setting(std::string_view end) const { return values_.get_string(name_of(end)); }
  template <typename Options>
  Options common_options() const {
    Options options;
    options.endpoint = setting("endpoint");
    options.ca_file = setting("ca.file");
    options.cancelled = &cancelled_;
    return options;
  }
  cloud::Client open_s3() const;
  cloud::Client open_azure() const;
  cloud::Client open_gcs() const;

  const config::Values& values_;
  const std::string_view kind_;
  const cloud::Surroundings& surroundings_;
  const std::atomic<bool>& cancelled_;
  const std::string metadata_service_ = config::Neighbours().metadata_service;
};

s3::Checksum checksum_named(std::string_view name) {
  if (name == "crc32c") return s3::Checksum::kCrc32c;
  if (name == "md5") return s3::Checksum::kMd5;
  return name == "none" ? s3::Checksum::kNone : s3::Checksum::kAuto;
}

cloud::Client Opener::open_s3() const {
  auto options = common_options<s3::ClientOptions>();
  options.bucket = setting("bucket");
  options.owner = setting("expected.owner");
  options.region = setting("region");
  options.region_is_guess = !values_.is_set(name_of("region"));
  if (std::string region = s3::environment_region(surroundings_); options.region_is_guess && !region.empty())
    options.region = std::move(region);
  options.path_style = values_.get_bool(name_of("path.style"));
  options.signs_payload = values_.get_bool(name_of("payload.signing.enabled"));
  options.checksum = checksum_named(setting("checksum"));
  options.encryption = setting("encryption");
  options.encryption_key = setting("kms.key");
  const cloud::Surroundings surroundings =
      options.region_is_guess ? surroundings_ : s3::with_default_region(surroundings_, options.region);
  options.credentials = setting("credentials") == "role"
                            ? s3::role_credentials({metadata_service_, kContainerService}, surroundings)
                            : s3::environment_credentials(surroundings);
  return s3::Client(options);
}

cloud::Client Opener::open_azure() const {
  auto options = common_options<azure::ClientOptions>();
  options.container = setting("container");
  options.account = setting("account");
  if (options.account.empty()) options.account = surroundings_.variable("AZURE_STORAGE_ACCOUNT");
  const bool has_identity = setting("credentials") == "identity";
  options.credentials = has_identity ? azure::identity_credentials(metadata_service_, surroundings_)
                                     : azure::secret_credentials(setting("credentials.file"), surroundings_);
  if (has_identity) options.call_timeout = kAzureIdentityTimeout;
  return azure::Client(options);
}

cloud::Client Opener::open_gcs() const {
  const std::string credentials = setting("credentials"), file = setting("credentials.file");
  if (credentials == "hmac") {
    auto options = common_options<s3::ClientOptions>();
    options.bucket = setting("bucket");
    options.region = "auto";
    options.is_google = options.path_style = true;
    options.encryption_key = setting("kms.key");
    options.credentials = gcs::hmac_credentials(file, surroundings_);
    return s3::Client(options);
  }
  auto options = common_options<gcs::ClientOptions>();
  options.bucket = setting("bucket");
  options.encryption_key = setting("kms.key");
  options.tokens = credentials == "identity" ? gcs::metadata_tokens(metadata_service_, surroundings_)
                                             : gcs::service_account_tokens(file, surroundings_);
  return gcs::Client(options);
}

// The prefix of S3 is the beginning of all names, and existing archives depend on that. The prefixes of the
// other stores name a folder.
std::string Opener::prefix() const {
  std::string typed = setting("prefix");
  if (kind_ != "s3") return cloud::cleaned_prefix(typed + "/");
  if (!typed.empty() && !typed.ends_with('/'))
    spdlog::warn(
        "{} does not end with a slash, so object names begin with {}CLUSTER-ID/; do not change it if the "
        "archive already has objects",
        name_of("prefix"), typed);
  return typed;
}

void warn_of_url(const config::Values& values, const char* name) {
  if (values.get_string(name).find("://") != std::string::npos)
    spdlog::warn("{} looks like a URL, but it is only a prefix of object names within the archive's bucket",
                 name);
}

}  // namespace

std::unique_ptr<archive::ObjectStore> open_archive(const config::Values& values,
                                                   const cloud::Surroundings& surroundings,
                                                   const std::atomic<bool>& cancelled) {
  constexpr const char* kHourlyPrefix = "tributary.archive.hourly.prefix";
  const Opener opener(values, surroundings, cancelled);
  auto store = std::make_unique<Bucket>(opener.client(), opener.prefix(), values.get_string(kHourlyPrefix));
  spdlog::info("archive: {}", store->name());
  warn_of_url(values, "tributary.archive.s3.prefix");
  warn_of_url(values, kHourlyPrefix);
  return store;
}

}  // namespace tributary::stores
