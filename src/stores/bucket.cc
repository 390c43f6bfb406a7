#include "bucket.h"

#include <algorithm>

namespace tributary::stores {

Bucket::Bucket(cloud::Client client, const std::string& prefix, const std::string& hourly_prefix)
    : client_(std::move(client)), archive_{"", {client_, prefix}} {
  if (cloud::cleaned_prefix(hourly_prefix) != hourly_prefix)
    hourly_.reset(new Folder{hourly_prefix, {client_, prefix + hourly_prefix}});
}

Result<std::string> Bucket::key_for_writing(const std::string& key) {
  Folder& folder = folder_of(key);
  TRIBUTARY_ASSIGN(const std::string prefix, folder.prefix.for_writing());
  return prefix + key.substr(folder.head.size());
}

// A write-once bucket refuses even the same bytes again: a mark that an earlier leader has stored, or an
// object whose first attempt has arrived without an answer.
Status Bucket::put(const std::string& key, ByteView content) {
  TRIBUTARY_ASSIGN(const std::string stored, key_for_writing(key));
  Status written = client_.put(stored, content);
  if (written || written.error().code != Errc::kInvalidArgument) return written;
  const auto there = client_.get(stored, 0, content.size() + 1);
  return there && std::ranges::equal(*there, content) ? Status{} : written;
}

// Such a bucket may also refuse the write before it looks at the condition.
Status Bucket::put_new(const std::string& key, ByteView content) {
  TRIBUTARY_ASSIGN(const std::string stored, key_for_writing(key));
  Status written = client_.put_new(stored, content);
  if (written || written.error().code != Errc::kInvalidArgument) return written;
  // A store without conditional writes refuses them too, but it takes the same bytes in a plain write.
  const auto there = client_.get(stored);
  if (!there || client_.put(stored, *there)) return written;
  return fail(Errc::kExists, written.error().message);
}

Status Bucket::replace(const std::string& key, ByteView content) {
  TRIBUTARY_ASSIGN(const std::string stored, key_for_writing(key));
  return client_.replace(stored, content);
}

Status Bucket::remove(const std::string& key) {
  TRIBUTARY_ASSIGN(const std::string stored, key_for_writing(key));
  return client_.remove(stored);
}

Result<std::vector<uint8_t>> Bucket::get(const std::string& key, uint64_t position, uint64_t size) {
  Folder& folder = folder_of(key);
  TRIBUTARY_ASSIGN(const std::string prefix, folder.prefix.for_reading());
  return client_.get(prefix + key.substr(folder.head.size()), position, size);
}

Result<archive::Listing> Bucket::list(const archive::ListRequest& request) {
  Folder& folder = folder_of(request.prefix);
  TRIBUTARY_ASSIGN(const std::string prefix, folder.prefix.for_reading());
  const auto stored = [&](const std::string& key) { return prefix + key.substr(folder.head.size()); };
  const auto own = [&](const std::string& key) { return folder.head + key.substr(prefix.size()); };
  const std::string after = request.after.size() <= folder.head.size() ? "" : stored(request.after);
  TRIBUTARY_ASSIGN(const cloud::Listing found,
                   client_.list({stored(request.prefix), after, request.delimiter}));
  archive::Listing listing;
  for (const cloud::StoredObject& object : found.objects)
    listing.objects.push_back({own(object.key), object.size});
  for (const std::string& name : found.prefixes) listing.prefixes.push_back(own(name));
  if (found.is_complete) return listing;
  if (!listing.objects.empty()) listing.next = listing.objects.back().key;
  if (!listing.prefixes.empty()) listing.next = std::max(listing.next, listing.prefixes.back());
  return listing;
}

Result<std::vector<std::string>> Bucket::list_old_versions(const std::string& prefix) {
  Folder& folder = folder_of(prefix);
  TRIBUTARY_ASSIGN(const std::string stored, folder.prefix.for_reading());
  TRIBUTARY_ASSIGN(auto keys, client_.list_old_versions(stored + prefix.substr(folder.head.size())));
  for (std::string& key : keys) key.replace(0, stored.size(), folder.head);
  return keys;
}

Status Bucket::remove_old_versions(const std::string& key) {
  TRIBUTARY_ASSIGN(const std::string stored, key_for_writing(key));
  return client_.remove_old_versions(stored);
}

Result<std::string> Bucket::url() {
  TRIBUTARY_ASSIGN(const std::string prefix, archive_.prefix.for_reading());
  return client_.url(prefix);
}

archive::Traffic Bucket::traffic() const {
  const cloud::ClientProbe& probe = client_.probe();
  return {probe.requests.value(), probe.failures.value(), probe.sent_bytes.value(),
          probe.received_bytes.value()};
}

}  // namespace tributary::stores
