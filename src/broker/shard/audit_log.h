// Says who was denied what, and who changed what. Its lines begin with "audit:", and go where the node's log
// goes, whatever the log level is. Any thread.
#pragma once
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <set>
#include <string>
#include <vector>

#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"
#include "tributary/security/authorizer.h"
#include "tributary/wire/api_key.h"

namespace tributary::broker {

// Decides which events get a line: a repeated one now and then, and only a few a second of each caller and of
// all together. Its memory is fixed.
class LineLimit {
 public:
  explicit LineLimit(int64_t repeat_after_s) : repeat_after_s_(repeat_after_s) {}
  // Takes no lock for an event that has had its line.
  bool admits(uint64_t caller, uint64_t event, int64_t now_ms);

 private:
  static constexpr size_t kEvents = 8192, kCallers = 256;

  const int64_t repeat_after_s_;
  std::array<std::atomic<uint64_t>, kEvents> events_{};  // half of the hash, and the second of its next line
  Mutex mutex_;
  // Each line costs time. These say until when that has been spent.
  std::array<int64_t, kCallers> spent_by_caller_ms_ GUARDED_BY(mutex_){};
  int64_t spent_ms_ GUARDED_BY(mutex_) = 0;
};

class AuditLog {
 public:
  AuditLog(boost::asio::io_context& control, const Clock& clock) : control_(control), clock_(clock) {}

  struct Attempt {
    const security::Caller& caller;
    wire::ApiKey api;
    security::AclOperation operation;
    security::AclResource resource;
  };
  // For a denial, or for what only allow.everyone.if.no.acl.found allows. Each is counted; not all are
  // logged.
  void note_decision(const Attempt& attempt, const security::Decision& decision);
  // Logs all of them, such as "deleted topic orders". Without a caller, this node has made them.
  static void note_changes(const security::Caller* caller, std::string_view client_id,
                           const std::vector<std::string>& changes);
  // What only allow.everyone.if.no.acl.found has allowed since the start, as far as it was logged: the rules
  // that would allow it. It keeps the first kMostOpenUses.
  static constexpr size_t kMostOpenUses = 10'000;
  std::vector<security::Rule> open_uses() const;
  void report(MetricSink& sink) const;

 private:
  void leave_out();
  void keep_open_use(const Attempt& attempt);

  boost::asio::io_context& control_;
  const Clock& clock_;
  LineLimit denial_lines_{10}, default_lines_{600};
  Counter denials_, allowed_by_default_;
  std::atomic<uint64_t> left_out_{0};  // denials since the last line that has counted them
  mutable Mutex mutex_;
  std::set<security::Rule> open_uses_ GUARDED_BY(mutex_);
};

uint64_t hash_of(const security::Caller& caller);
// Both sides say this when a node is denied CLUSTER_ACTION.
std::string locked_out_text(std::string_view principal);

}  // namespace tributary::broker
