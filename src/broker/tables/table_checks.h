// Runs the verifications of tables that operators ask for, one at a time, on the archive's pool. Any thread.
#pragma once
#include "archive/archive_service.h"
#include "tributary/table/verification.h"

namespace tributary::broker {

class TableChecks {
 public:
  TableChecks(ArchiveService& service, size_t batch_limit)
      : service_(service), batch_limit_(batch_limit), job_(service.pool, [this] { run_next(); }) {}

  // Begins the verification with this token unless it is known. Returns null while it has not ended.
  std::optional<Result<table::Verification>> poll(const std::string& topic, int64_t token);

 private:
  struct Check {
    std::string topic;
    int64_t asked_ns = 0;
    std::optional<Result<table::Verification>> result = {};
  };

  void run_next();
  bool is_awaited(int64_t token);
  void forget_abandoned() REQUIRES(mutex_);

  ArchiveService& service_;
  const size_t batch_limit_;
  Mutex mutex_;
  std::map<int64_t, Check> checks_ GUARDED_BY(mutex_);
  JobPool::Job job_;
};

}  // namespace tributary::broker
