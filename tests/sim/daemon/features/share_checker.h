// The promises of a share group. Its members tell it what they get, and what they acknowledge.
#pragma once
#include "world/day.h"
#include "world/share_client.h"

namespace tributary::sim::daemon {

class ShareChecker {
 public:
  static constexpr Nanos kLock = 15 * kSecond;

  ShareChecker(Ledger& ledger, int own_delivery_limit)
      : delivery_limit(own_delivery_limit), ledger_(ledger) {}

  // One request of a session.
  struct Call {
    uint64_t session = 0;
    int32_t broker = -1;
    std::map<Partition, int32_t> leader_epochs;  // as far as the member knows
    Acks acks;
    std::set<Partition> fetched;
    Nanos sent_at = os::now();
  };
  uint64_t new_session() { return ++sessions_; }
  void sending(const Call& call);
  void answered(const Call& call, const ShareAnswer& answer);
  void add_dead_letter(const Seen& letter);

  // Each committed record must be accepted, or be a dead letter.
  Complaint check_finished(const Ends& ends) const;

  const int delivery_limit;

 private:
  struct Event {
    uint64_t session = 0;
    int32_t broker = -1, leader_epoch = -1;
    Nanos time = 0;
  };
  struct Course {
    std::optional<Event> held, accepted;
    int count = 0;
    int accepts = 0;  // that may have taken effect
    Nanos delivered_at = 0;
    uint64_t delivered_to = 0;  // the session
    bool is_rejected = false;
    bool has_failed = false;  // its last attempt was not accepted in time
  };
  // A partition with a record that a member has released, so that it can be delivered at once.
  struct Backlog {
    int32_t broker = -1;
    Nanos since = 0;
    std::map<uint64_t, size_t> passed_over =
        {};  // by session: fetches that have brought only other partitions
  };
  void acknowledged(const Call& call, const Partition& partition, ErrorCode error);
  void delivered(const Call& call, const Delivery& delivery);
  void check_fairness(const Call& call, const ShareAnswer& answer);
  bool may_have_missed_deliveries(Nanos since) const;

  Ledger& ledger_;
  uint64_t sessions_ = 0;
  std::map<std::pair<Partition, Offset>, Course> courses_;
  std::map<Partition, Backlog> backlogs_;
  std::multiset<Nanos> unanswered_;  // when fetches were sent that may have acquired records unseen
  std::set<uint64_t> dead_letters_;  // ids of records
  // By session. Another one has got its record, which is right only if it had ended.
  std::map<uint64_t, std::pair<Nanos, std::string>> overtaken_;
};

}  // namespace tributary::sim::daemon
