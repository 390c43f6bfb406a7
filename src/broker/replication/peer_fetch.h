// Fetches from one other node: a leader of this cluster, or a broker of another one. It has one connection,
// and sends one request at a time for all partitions that come from there, plus requests for the start and
// end offsets of logs. Runs on its shard.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tributary/net/peer_socket.h"
#include "tributary/net/while_alive.h"
#include "tributary/replica/fetch_size.h"
#include "tributary/replica/fetch_watch.h"
#include "tributary/replica/fetcher.h"
#include "tributary/replica/partition.h"
#include "tributary/wire/messages/list_offsets.h"

namespace tributary::broker {

class Shard;

struct FetchProbe {
  Counter requests;
  Counter failures;
  Counter bytes;
  Counter truncations;
  Counter started_anew;  // replicas whose log ended before the leader's began
};

struct PeerFetchOptions {
  std::string role;  // appears in each log line about a fault
  std::string client_id;
  int64_t timeout_ms = 30'000;  // without any progress
  replica::FetcherOptions fetcher;
  int32_t first_max_bytes = INT32_MAX;  // until the speed of the line is known
  // Brokers of one cluster do not ask each other for their API versions, because metadata.version determines
  // them.
  bool asks_versions = false;
  std::optional<client::Security> security = {};  // null: the peer is a broker of this cluster
  bool gives_up = false;  // ends a waiting fetch to include a partition that was added since
  int16_t newest_fetch = wire::FetchRequest::kMaxVersion;
  int16_t newest_list_offsets = wire::ListOffsetsRequest::kMaxVersion;
  // Dropped records need not be sent. A peer that supports this leaves them out; others send everything.
  std::string filter = {};
  replica::ArchiveReach reach = replica::ArchiveReach::kRetained;
};

class PeerFetch {
 public:
  using Key = replica::Fetcher::Key;

  virtual ~PeerFetch();
  PeerFetch(const PeerFetch&) = delete;
  PeerFetch& operator=(const PeerFetch&) = delete;
  bool empty() const { return members_.empty(); }
  int32_t session_id() const { return fetcher_.session_id(); }
  int handle() const { return socket_->handle(); }  // of the connection; -1: there is none
  // Returns since when all requests to the peer have failed, or null if the last one succeeded.
  std::optional<int64_t> failing_since_ms() const { return failing_since_ms_; }

 protected:
  struct Offsets {
    Offset start = -1;
    Offset end = -1;
    Offset at_time = -1;  // if that was asked for; -1: no record is that new
  };

  PeerFetch(Shard& shard, PeerFetchOptions options, FetchProbe& probe);

  // Fetches for the partition until it is removed. All arguments must live until then. `topic` is its name at
  // the peer.
  void add(const Key& key, std::string topic, replica::Partition& partition, replica::FetchTarget& target,
           int64_t copy = 0);
  void remove(const Key& key);

  // Returns the peer's address, or why it cannot be contacted now.
  virtual Result<Endpoint> where() const = 0;
  // Returns work that must run on another thread before the response is processed, or null.
  virtual std::function<void()> preparation_for(const wire::FetchResponse&) { return nullptr; }
  // Called after the data for a partition has been processed. `part` is valid during the call.
  virtual void fetched(const Key& key, replica::Partition& partition,
                       const wire::FetchResponse::PartitionData& part) = 0;
  // Returns for how long the partition must not be fetched, although its back-off is over.
  virtual int64_t held_back_ms(const Key&, const replica::Partition&) { return 0; }
  // Handles actions other than fetching and backing off. If there is something to do, finish() must follow.
  virtual void act(const Key& key, replica::Partition& partition, const replica::FetchAction& action) = 0;
  // Called with the result of ask_offsets(); finish() must follow here too.
  virtual void take_offsets(const Key& key, replica::Partition& partition, const Offsets& offsets) = 0;
  // Requests begin to fail.
  virtual void on_lost_peer() {}
  // Logs a fault of the peer or of one partition, but not too often.
  virtual void say(const std::string& what);
  virtual void say(const Key& key, const std::string& what);

  Result<Endpoint> address_of_broker(NodeId id) const;  // of this cluster
  void ask_offsets(const Key& key, std::optional<TimestampMs> time = std::nullopt);
  void finish(const Key& key, const Status& done);  // backs off after an error
  void back_off(const Key& key) { fetcher_.back_off(key, now_ms()); }
  void hold_back(const Key& key, int64_t ms) { fetcher_.hold_back(key, now_ms() + ms); }
  // Wraps `work` so that it can run later on this shard. It does nothing if the partition has been removed by
  // then, even if it has been added again.
  template <typename Work>
  auto if_still_here(const Key& key, Work work) {
    return while_alive_(
        [this, key, number = members_.at(key).number, work = std::move(work)](auto&&... news) {
          if (is_here(key, number)) work(std::forward<decltype(news)>(news)...);
        });
  }
  // Fetches nothing during this time.
  void hold(std::chrono::nanoseconds time) {
    held_until_ms_ = std::max(held_until_ms_, now_ms() + time.count() / 1'000'000);
  }
  int64_t now_ms() const;
  // When the last response arrived, or when this was created.
  int64_t answered_ms() const { return answered_ms_; }
  // When the last response that was taken began to arrive. On a slow line, the peer may have more by its end.
  int64_t told_ms() const { return told_ms_; }

  Shard& shard_;

 private:
  struct Member {
    replica::Partition* partition;
    replica::FetchTarget* target;
    uint64_t number;  // new each time it is added
  };
  // The offsets of a partition are requested one after another, because a request can have each partition
  // only once.
  struct OffsetLookup {
    uint64_t number;
    std::vector<int64_t> timestamps;  // still to be requested, the last one first
    std::vector<Offset> answers;
  };
  using OffsetLookups = std::map<Key, OffsetLookup>;
  struct Versions {
    int16_t fetch = -1;
    int16_t list_offsets = -1;
    bool filters = false;
  };

  void log_fault(const std::string& what);
  void pump();
  void pump_later();
  bool give_up();  // true if it did
  void ask();
  template <typename Response, typename Message>
  void exchange(const Message& message, int16_t version, void (PeerFetch::*take)(Response&));
  void failed(const std::string& why);
  void ask_versions();
  void take_versions(const client::Greeting& greeting);
  void ask_fetch();
  void take_fetch(wire::FetchResponse& answer);
  void prepare(wire::FetchResponse answer, std::function<void()> work, std::shared_ptr<const void> bytes);
  void take_partitions(const wire::FetchResponse& answer);
  void name_topics(wire::FetchRequest& request);
  void forget_names();
  void carry_out(const Key& key, const replica::FetchAction& action);
  void look_up_offsets();
  void take_list_offsets(wire::ListOffsetsResponse& answer);
  void take_offset(const Key& key, OffsetLookup question,
                   const wire::ListOffsetsResponse::ListOffsetsPartitionResponse& part);
  bool is_here(const Key& key, uint64_t number) const;

  const PeerFetchOptions options_;
  FetchProbe& probe_;
  replica::Fetcher fetcher_;
  replica::FetchSize size_{options_.first_max_bytes, options_.fetcher.max_bytes};
  std::optional<wire::FetchResponse> in_preparation_;
  std::shared_ptr<net::PeerSocket> socket_;
  Endpoint peer_;
  std::optional<Versions> versions_;  // null: must be requested first
  std::map<Key, Member> members_;
  // The peer's topics, both by id and by name: those of the members, and those that it still has to be told
  // to forget.
  std::map<Uuid, std::string> names_;
  std::map<std::string, Uuid, std::less<>> topics_;
  std::vector<Uuid> left_;
  uint64_t last_number_ = 0;
  OffsetLookups lookups_;
  OffsetLookups asked_;  // in progress
  bool pump_scheduled_ = false;
  int64_t answered_ms_, told_ms_ = answered_ms_;
  std::optional<int64_t> failing_since_ms_;
  int64_t held_until_ms_ = 0;
  int32_t correlation_ = 0;
  net::TimerQueue::Handle wake_;
  int64_t said_ms_ = INT64_MIN / 2;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
