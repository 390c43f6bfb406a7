// The requests of a share group's member (KIP-932). Debian's librdkafka has none of them.
#pragma once
#include "world/requests.h"

namespace tributary::sim::daemon {

enum class AckType : int8_t { kGap, kAccept, kRelease, kReject, kRenew };
using Acks = std::map<Partition, std::map<Offset, AckType>>;

struct Delivery {
  Partition partition;
  Offset offset = 0;
  int count = 0;
  std::optional<Seen> record = {};  // none: a gap
};

struct ShareWish {
  int32_t records = 500;
  bool is_exact = false;  // the acquire mode record_limit
  Nanos wait = 500 * kMillisecond;
  int32_t min_bytes = 1, max_bytes = 50 << 20;
};

struct ShareAnswer {
  ErrorCode error = ErrorCode::kNetworkException;                     // also if there was no answer
  std::map<Partition, ErrorCode> fetch_errors = {}, ack_errors = {};  // without kNone
  std::vector<Delivery> deliveries = {};

  ErrorCode ack_error(const Partition& partition) const {
    return ack_errors.contains(partition) ? ack_errors.at(partition) : error;
  }
};

class ShareMember {
 public:
  ShareMember(client::Cluster client, std::string own_group, Words topics)
      : group(std::move(own_group)), client_(std::move(client)), topics_(std::move(topics)) {}

  ErrorCode heartbeat();  // it joins if necessary
  ErrorCode leave();
  void look_up_leaders();
  // Where the group's unfinished records begin. It lacks the partitions for which there was no answer.
  Ends start_offsets();
  client::Cluster connect() const { return client_.until(client::Deadline::max()); }
  Partition partition_with(const Uuid& topic, int32_t index) const;

  const std::string group;
  const std::string id = Uuid::generate(os::chance()).to_string();
  std::map<std::string, client::TopicInfo> known;  // deleted topics stay
  std::set<Partition> assigned;

 private:
  template <typename Response, typename Request>
  Result<client::Answer<Response>> ask_coordinator(const Request& request);

  client::Cluster client_;
  const Words topics_;
  int32_t epoch_ = 0;
};

// With one broker, on a connection of its own. It is of no use after an error of a whole request.
class ShareSession {
 public:
  ShareSession(const ShareMember& member, int32_t broker)
      : member_(member), broker_(broker), client_(member.connect()) {}

  // The first one opens the session.
  ShareAnswer fetch(const std::set<Partition>& partitions, const ShareWish& wish, const Acks& acks = {});
  ShareAnswer acknowledge(const Acks& acks);
  ShareAnswer close(const Acks& acks = {});

 private:
  template <typename Request>
  Request begin_request(const Acks& acks);

  const ShareMember& member_;
  const int32_t broker_;
  client::Cluster client_;
  int32_t epoch_ = 0;
  std::set<Partition> partitions_;
};

}  // namespace tributary::sim::daemon
