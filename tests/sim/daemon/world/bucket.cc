#include "world/bucket.h"

#include "tributary/base/assert.h"
#include "tributary/config/values.h"
#include "tributary/stores/archive_store.h"
#include "tributary/stores/hourly_store.h"
#include "tributary/stores/table_catalog.h"
#include "world/journal.h"

namespace tributary::sim::daemon {
namespace {

// The gate may be replaced while a request waits in it.
Status pass_gate(std::string_view method, const std::string& key) {
  const auto gate = bucket().gate;
  return gate(method, key);
}

void carry(size_t bytes) {
  for (size_t done = 0; done < bytes && bucket().line; done += os::Line::kPacketBytes)
    os::sleep(bucket().line->carry(std::min(bytes - done, os::Line::kPacketBytes)) - os::now());
}

class BucketClient final : public archive::ObjectStore {
 public:
  explicit BucketClient(const std::atomic<bool>& cancelled, std::string prefix = "")
      : cancelled_(cancelled), prefix_(std::move(prefix)) {}

  std::string name() const override {
    return ObjectStore::name() + (prefix_.empty() ? "" : " at " + prefix_);
  }
  Status put(const std::string& name, ByteView content) override {
    const std::string key = prefix_ + name;
    TRIBUTARY_TRY(pass_gate("PUT", key));
    carry(content.size());
    return change([key, bytes = std::vector(content.begin(), content.end())] {
      if (!bucket().objects.put(key, bytes)) found("overwritten", "the object {} gets other bytes", key);
      return Status();
    });
  }
  Status put_new(const std::string& name, ByteView content) override {
    const std::string key = prefix_ + name;
    TRIBUTARY_TRY(pass_gate("PUT", key));
    carry(content.size());
    return change([key, bytes = std::vector(content.begin(), content.end())] {
      return bucket().objects.put_new(key, bytes);
    });
  }
  Status replace(const std::string& name, ByteView content) override {
    const std::string key = prefix_ + name;
    TRIBUTARY_TRY(pass_gate("PUT", key));
    carry(content.size());
    return change([key, bytes = std::vector(content.begin(), content.end())] {
      return bucket().objects.replace(key, bytes);
    });
  }
  Status remove(const std::string& name) override {
    const std::string key = prefix_ + name;
    TRIBUTARY_TRY(pass_gate("DELETE", key));
    return change([key] { return bucket().objects.remove(key); });
  }
  Result<std::vector<uint8_t>> get(const std::string& name, uint64_t position, uint64_t size) override {
    const std::string key = prefix_ + name;
    TRIBUTARY_TRY(pass_gate("GET", key));
    auto content = ask([&] { return bucket().objects.get(key, position, size); });
    if (content) carry(content->size());
    return content;
  }
  Result<archive::Listing> list(const archive::ListRequest& request) override {
    const archive::ListRequest whole{prefix_ + request.prefix,
                                     request.after.empty() ? "" : prefix_ + request.after, request.delimiter};
    TRIBUTARY_TRY(pass_gate("LIST", whole.prefix));
    TRIBUTARY_ASSIGN(archive::Listing found, ask([&] { return bucket().objects.list(whole); }));
    for (archive::Listing::Object& object : found.objects) object.key.erase(0, prefix_.size());
    for (std::string& folder : found.prefixes) folder.erase(0, prefix_.size());
    found.next.erase(0, prefix_.size());
    return found;
  }

 private:
  Status travel() const {
    os::sleep(os::between(2 * kMillisecond, 30 * kMillisecond));
    const auto mood = bucket().mood;
    const bool is_lost =
        mood == Bucket::Mood::kDown || (mood == Bucket::Mood::kFlaky && os::chance().one_in(4));
    if (is_lost && !cancelled_) os::sleep(os::between(0, kSecond));
    if (cancelled_) return fail(Errc::kCancelled, "cancelled");
    return is_lost ? Status(fail(Errc::kIo, "the store does not answer")) : Status();
  }

  template <typename Request>
  auto ask(const Request& request) const -> decltype(request()) {
    TRIBUTARY_TRY(travel());
    auto answer = request();
    TRIBUTARY_TRY(travel());
    return answer;
  }

  Status change(const std::function<Status()>& request) const {
    if (bucket().mood != Bucket::Mood::kFlaky || !os::chance().one_in(8)) return ask(request);
    os::start_thread(os::thread_with_id(1).process, [request] {
      os::sleep(os::between(0, 20 * kSecond));
      static_cast<void>(request());
    });
    return fail(Errc::kIo, "the store answers too late");
  }

  const std::atomic<bool>& cancelled_;
  const std::string prefix_;
};

}  // namespace

Bucket& bucket() {
  static Bucket only;
  return only;
}

}  // namespace tributary::sim::daemon

namespace tributary::stores {

std::unique_ptr<archive::ObjectStore> open_archive(const config::Values& values, const cloud::Surroundings&,
                                                   const std::atomic<bool>& cancelled) {
  return std::make_unique<sim::daemon::BucketClient>(cancelled,
                                                     values.get_string("tributary.archive.s3.prefix"));
}

std::unique_ptr<archive::FileStore> open_hdfs(const config::Values&, NodeId,
                                              const std::atomic<bool>& cancelled) {
  return std::make_unique<sim::daemon::BucketClient>(cancelled);
}

// No machine of this world runs one.
std::unique_ptr<table::OutsideCatalog> open_table_catalog(const config::Values&, const std::atomic<bool>&) {
  struct Unreachable final : table::OutsideCatalog {
    static tl::unexpected<Error> silence() { return fail(Errc::kIo, "no response from the catalog"); }
    Result<std::string> load(const std::string&) override { return silence(); }
    Result<std::string> update(const std::string&, const std::string&) override { return silence(); }
    Status add(const std::string&, const std::string&) override { return silence(); }
    Status remove(const std::string&) override { return silence(); }
  };
  return std::make_unique<Unreachable>();
}

}  // namespace tributary::stores
