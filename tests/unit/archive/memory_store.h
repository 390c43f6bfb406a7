// An object store in memory, which tests can let fail.
#pragma once
#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>

#include "tributary/archive/object_store.h"

namespace tributary::archive::test {

class MemoryStore final : public ObjectStore {
 public:
  Status put(const std::string& key, ByteView content) override {
    const std::lock_guard lock(mutex_);
    ++puts_;
    if (fault_) return tl::unexpected<Error>(*fault_);
    const auto [at, is_new] = objects_.try_emplace(key, content.begin(), content.end());
    // Whoever stores the same again, as after a crash, changes nothing.
    if (is_new || std::ranges::equal(at->second, content)) return {};
    return fail(Errc::kInvalidArgument, "the name was used before: " + key);
  }
  Status put_new(const std::string& key, ByteView content) override {
    const std::lock_guard lock(mutex_);
    if (fault_) return tl::unexpected<Error>(*fault_);
    if (objects_.try_emplace(key, content.begin(), content.end()).second) return {};
    return fail(Errc::kExists, "there is such an object: " + key);
  }
  Status replace(const std::string& key, ByteView content) override {
    const std::lock_guard lock(mutex_);
    ++puts_;
    if (fault_) return tl::unexpected<Error>(*fault_);
    objects_[key].assign(content.begin(), content.end());
    return {};
  }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    const std::lock_guard lock(mutex_);
    if (fault_) return tl::unexpected<Error>(*fault_);
    const auto at = objects_.find(key);
    if (at == objects_.end()) return fail(Errc::kNotFound, "no such object: " + key);
    const ByteView all = at->second;
    const ByteView part = all.subspan(std::min<size_t>(position, all.size()));
    return std::vector<uint8_t>(part.begin(),
                                part.begin() + static_cast<ptrdiff_t>(std::min<size_t>(size, part.size())));
  }
  Result<Listing> list(const ListRequest& request) override {
    hangs_.wait(true);
    const std::lock_guard lock(mutex_);
    listed_.push_back(request.prefix);
    if (fault_) return tl::unexpected<Error>(*fault_);
    Listing listing;
    for (auto at = objects_.upper_bound(std::max(request.after, request.prefix));
         at != objects_.end() && at->first.starts_with(request.prefix); ++at) {
      const size_t end = request.delimiter.empty() ? std::string::npos
                                                   : at->first.find(request.delimiter, request.prefix.size());
      const std::string folder = end == std::string::npos ? "" : at->first.substr(0, end + 1);
      if (!folder.empty() &&
          (folder == request.after || (!listing.prefixes.empty() && listing.prefixes.back() == folder)))
        continue;
      if (listing.objects.size() + listing.prefixes.size() == page_) return listing;
      folder.empty() ? listing.objects.push_back({at->first, at->second.size()})
                     : listing.prefixes.push_back(folder);
      listing.next = folder.empty() ? at->first : folder;
    }
    listing.next.clear();
    return listing;
  }
  Status remove(const std::string& key) override {
    const std::lock_guard lock(mutex_);
    if (fault_) return tl::unexpected<Error>(*fault_);
    if (!locked_.empty() && key.find(locked_) != std::string::npos)
      return fail(Errc::kInvalidArgument, "the object is locked: " + key);
    objects_.erase(key);
    return {};
  }

  // All calls fail with this until it is taken back.
  void set_fault(std::optional<Error> fault) {
    const std::lock_guard lock(mutex_);
    fault_ = std::move(fault);
  }
  // Listings do not return until this is taken back.
  void set_hanging(bool hangs) {
    hangs_ = hangs;
    hangs_.notify_all();
  }
  void set_page(size_t keys) { page_ = keys; }
  // Objects with this in their keys cannot be removed.
  void set_locked(std::string part) { locked_ = std::move(part); }
  std::map<std::string, std::vector<uint8_t>> objects() const {
    const std::lock_guard lock(mutex_);
    return objects_;
  }
  int puts() const {
    const std::lock_guard lock(mutex_);
    return puts_;
  }
  // Counts the listings with this in their prefix.
  int lists(std::string_view part = "") const {
    const std::lock_guard lock(mutex_);
    return static_cast<int>(std::ranges::count_if(
        listed_, [&](const std::string& prefix) { return prefix.find(part) != std::string::npos; }));
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::vector<uint8_t>> objects_;
  std::optional<Error> fault_;
  std::atomic<bool> hangs_ = false;
  std::string locked_;
  size_t page_ = 3;
  int puts_ = 0;
  std::vector<std::string> listed_;
};

}  // namespace tributary::archive::test
