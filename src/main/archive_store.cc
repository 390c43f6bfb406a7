#include "archive_store.h"

#include <spdlog/spdlog.h>

#include "neighbours.h"
#include "tributary/s3/client.h"

namespace tributary {
namespace {

constexpr std::string_view kContainerService = "http://169.254.170.2";  // of ECS

// A bucket, or the part of it whose keys begin with a prefix.
class Bucket final : public archive::ObjectStore {
 public:
  Bucket(s3::ClientOptions options, std::string prefix)
      : client_(std::move(options)), prefix_(std::move(prefix)) {}

  Status put(const std::string& key, ByteView content) override {
    return client_.put(prefix_ + key, content);
  }
  Status put_new(const std::string& key, ByteView content) override {
    return client_.put_new(prefix_ + key, content);
  }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    return client_.get(prefix_ + key, position, size);
  }
  Result<archive::Listing> list(const archive::ListRequest& request) override {
    const std::string after = request.after.empty() ? "" : prefix_ + request.after;
    TRIBUTARY_ASSIGN(const s3::Listing found,
                     client_.list({prefix_ + request.prefix, after, request.delimiter}));
    archive::Listing listing;
    for (const s3::StoredObject& object : found.objects)
      listing.objects.push_back({own(object.key), object.size});
    for (const std::string& prefix : found.prefixes) listing.prefixes.push_back(own(prefix));
    if (found.is_complete) return listing;
    if (!listing.objects.empty()) listing.next = listing.objects.back().key;
    if (!listing.prefixes.empty()) listing.next = std::max(listing.next, listing.prefixes.back());
    return listing;
  }
  Status remove(const std::string& key) override { return client_.remove(prefix_ + key); }
  archive::Traffic traffic() const override {
    const s3::ClientProbe& probe = client_.probe();
    return {probe.requests.value(), probe.failures.value(), probe.sent_bytes.value(),
            probe.received_bytes.value()};
  }

 private:
  std::string own(const std::string& key) const { return key.substr(prefix_.size()); }

  s3::Client client_;
  const std::string prefix_;
};

}  // namespace

std::unique_ptr<archive::ObjectStore> open_archive(const config::Values& values,
                                                   const std::atomic<bool>& cancelled) {
  const auto setting = [&](const char* name) {
    return values.get_string(fmt::format("tributary.archive.s3.{}", name));
  };
  s3::ClientOptions options;
  options.bucket = setting("bucket");
  options.owner = setting("expected.owner");
  options.region = setting("region");
  options.endpoint = setting("endpoint");
  options.path_style = values.get_bool("tributary.archive.s3.path.style");
  options.signs_payload = values.get_bool("tributary.archive.s3.payload.signing.enabled");
  options.ca_file = setting("ca.file");
  options.encryption = setting("encryption");
  options.encryption_key = setting("kms.key");
  options.credentials =
      setting("credentials") == "role"
          ? s3::role_credentials({real_neighbours().metadata_service, std::string(kContainerService)})
          : s3::environment_credentials();
  options.cancelled = &cancelled;
  spdlog::info("archive: bucket {} at {}", options.bucket,
               options.endpoint.empty() ? fmt::format("AWS, region {}", options.region) : options.endpoint);
  return std::make_unique<Bucket>(std::move(options), setting("prefix"));
}

}  // namespace tributary
