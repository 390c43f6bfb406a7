// A member of the share group `workers`, which reads the topic `jobs` from the leader of its first partition.
#pragma once
#include "scenarios/site.h"
#include "world/share_client.h"

namespace tributary::sim::daemon {

class Worker {
 public:
  explicit Worker(const Site& site) : Worker(site.cluster.connect(40 * kSecond)) {}
  explicit Worker(client::Cluster client);  // waits for its assignment

  // Makes one fetch. Returns the name of an error, or ranges of offsets: "0-4 5#2 1:0-9" has the second
  // delivery of offset 5, and ten records of partition 1.
  std::string take(const ShareWish& wish = {});
  // In partition 0.
  ErrorCode acknowledge(AckType type, Offset first, Offset last);
  bool accept(Offset first, Offset last) {
    return acknowledge(AckType::kAccept, first, last) == ErrorCode::kNone;
  }
  bool release(Offset first, Offset last) {
    return acknowledge(AckType::kRelease, first, last) == ErrorCode::kNone;
  }
  bool reject(Offset first, Offset last) {
    return acknowledge(AckType::kReject, first, last) == ErrorCode::kNone;
  }
  Offset start() { return member.start_offsets()[{"jobs", 0}]; }

  ShareMember member;
  std::unique_ptr<ShareSession> session;  // without one, take() looks up the leader and connects
  Words values;                           // of the last take()
};

}  // namespace tributary::sim::daemon
