// An object store as a broker sees it that crashes in the middle of its requests. The last thing that it has
// sent is lost, or arrives without an answer, or arrives when others lead already.
#pragma once
#include <functional>

#include "tributary/base/random.h"
#include "unit/archive/memory_store.h"

namespace tributary::archive::test {

class CrashingStore final : public ObjectStore {
 public:
  // Says whether the second content may take the place of the first. Otherwise the store refuses it.
  using MayReplace = std::function<bool(ByteView, ByteView)>;

  CrashingStore(MemoryStore& store, Random& random, MayReplace may_replace = nullptr)
      : store_(store), random_(random), may_replace_(std::move(may_replace)) {}

  // So many requests are still answered. The others fail with kCancelled.
  void crash_after(uint64_t requests) { left_ = requests; }
  void deliver_late() {
    for (const Change& change : std::exchange(late_, {})) (void)change();
  }

  Status put(const std::string& key, ByteView content) override {
    return send([this, key, bytes = std::vector(content.begin(), content.end())] {
      return replaces(key, bytes) ? store_.replace(key, bytes) : store_.put(key, bytes);
    });
  }
  Status put_new(const std::string& key, ByteView content) override {
    return send([this, key, bytes = std::vector(content.begin(), content.end())] {
      return store_.put_new(key, bytes);
    });
  }
  Status remove(const std::string& key) override {
    TRIBUTARY_TRY(survive());
    return store_.remove(key);
  }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    TRIBUTARY_TRY(survive());
    return store_.get(key, position, size);
  }
  Result<Listing> list(const ListRequest& request) override {
    TRIBUTARY_TRY(survive());
    return store_.list(request);
  }

 private:
  using Change = std::function<Status()>;

  bool replaces(const std::string& key, ByteView content) {
    if (!may_replace_) return false;
    const auto before = store_.get(key, 0, UINT64_MAX);
    return before && !std::ranges::equal(*before, content) && may_replace_(*before, content);
  }
  Status survive() {
    if (left_ == 0) return fail(Errc::kCancelled, "the broker has crashed");
    --left_;
    return {};
  }
  Status send(const Change& change) {
    Status alive = survive();
    if (alive) return change();
    const uint64_t fate = random_.below(3);
    if (fate == 1) (void)change();
    if (fate == 2) late_.push_back(change);
    return alive;
  }

  MemoryStore& store_;
  Random& random_;
  const MayReplace may_replace_;
  uint64_t left_ = UINT64_MAX;
  std::vector<Change> late_;
};

}  // namespace tributary::archive::test
