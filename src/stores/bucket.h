// The part of a bucket whose keys begin with the archive's prefix.
#pragma once
#include "tributary/archive/object_store.h"
#include "tributary/cloud/prefix.h"

namespace tributary::stores {

class Bucket final : public archive::ObjectStore {
 public:
  // The keys of hourly files begin with `hourly_prefix`, which people type as freely as `prefix`.
  Bucket(cloud::Client client, const std::string& prefix, const std::string& hourly_prefix);

  Status put(const std::string& key, ByteView content) override;
  Status put_new(const std::string& key, ByteView content) override;
  Status replace(const std::string& key, ByteView content) override;
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override;
  Result<archive::Listing> list(const archive::ListRequest& request) override;
  Status remove(const std::string& key) override;
  Result<std::vector<std::string>> list_old_versions(const std::string& prefix) override;
  Status remove_old_versions(const std::string& key) override;
  archive::Traffic traffic() const override;
  Result<std::string> url() override;
  std::string name() const override { return client_.name(archive_.prefix.known()); }
  std::string delay() const override { return client_.delay(); }

 private:
  // The keys that begin with `head`. In the bucket, `prefix` stands in its place.
  struct Folder {
    const std::string head;
    cloud::Prefix prefix;
  };

  Folder& folder_of(const std::string& key) {
    return hourly_ && key.starts_with(hourly_->head) ? *hourly_ : archive_;
  }
  Result<std::string> key_for_writing(const std::string& key);

  cloud::Client client_;
  Folder archive_;
  std::unique_ptr<Folder> hourly_;  // null if the hourly prefix is clean
};

}  // namespace tributary::stores
