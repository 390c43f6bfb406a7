// Passes hourly files on to HDFS. Two threads never write the same file at a time, because they would share
// its temporary name. Any thread.
#pragma once
#include <set>
#include <string>

#include "tributary/archive/object_store.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class HdfsFiles final : public archive::FileStore {
 public:
  explicit HdfsFiles(archive::FileStore& hdfs) : hdfs_(hdfs) {}

  Status put(const std::string& key, ByteView content) override {
    Lock lock(mutex_);
    written_.wait(lock, [&]() REQUIRES(mutex_) { return keys_.insert(key).second; });
    lock.unlock();
    Status stored = hdfs_.put(key, content);
    lock.lock();
    keys_.erase(key);
    written_.notify_all();
    return stored;
  }

 private:
  archive::FileStore& hdfs_;
  Mutex mutex_;
  ConditionVariable written_;
  std::set<std::string> keys_ GUARDED_BY(mutex_);  // of the files that are being written
};

}  // namespace tributary::broker
