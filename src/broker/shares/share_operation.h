// One request of a share session: applies its acknowledgements, acquires records, and waits for both. It
// lives on the connection's shard. In a round it goes from one partition's shard to the next, so that all
// partitions share its limits.
#pragma once
#include "shard/request.h"
#include "shares/share_partition.h"
#include "tributary/share/sessions.h"

namespace tributary::broker {

class ShareOperation final : public SharePartition::Waiter,
                             public std::enable_shared_from_this<ShareOperation> {
 public:
  struct Item {
    share::PartitionId id;
    bool is_named = false;  // by the request, so the response has it
    bool fetches = false;
    bool is_forgotten = false;
    std::vector<share::Ack> acks = {};
    // The results.
    share::Refusal ack_refusal = {};
    SharePartition::Taken taken = {};
    bool is_drained = false;  // it was asked for records, and had none
  };
  struct Limits {
    share::Wish wish = {};
    size_t least_bytes = 0, most_bytes = 0;
    std::chrono::milliseconds wait{};
  };
  using Respond = void (*)(Request& request, const share::Session& session, std::span<const Item> items);

  // If the session has ended, its records in the items' partitions are released after the acknowledgements.
  ShareOperation(RequestPtr request, std::shared_ptr<const share::Session> session, std::vector<Item> items,
                 const Limits& limits, Respond respond);
  // Visits the items from the session's turn on, and then those before it.
  void start();

 private:
  // These run on the partition's shard.
  static void go_round(std::shared_ptr<ShareOperation> self, Shard& here);
  void visit(Shard& here, size_t index);
  void acknowledge(Shard& here, size_t index);
  void fetch(Shard& here, size_t index);
  void wake(std::shared_ptr<Waiter> self, Shard& here, size_t index, wire::ErrorCode error) override;

  void stop_waiting(bool is_gone);
  void advance();
  void begin_round();
  bool has_enough() const;
  void pass_turn() const;

  Shard& home_;
  RequestPtr request_;  // null when it is answered
  const std::shared_ptr<const share::Session> session_;
  const Respond respond_;
  const size_t first_;       // of the items
  std::vector<size_t> due_;  // items for the next round
  std::vector<std::pair<size_t, wire::ErrorCode>> failed_;
  size_t unstored_ = 0;  // items whose acknowledgements are under way
  bool is_in_round_ = false, is_over_ = false, is_gone_ = false;
  net::TimerQueue::Handle timer_;

  // During a round these belong to the shard where it is, except for Item::ack_refusal.
  std::vector<Item> items_;
  std::vector<size_t> round_;  // the next item is the last
  Limits left_;
  size_t bytes_ = 0, bytes_there_ = 0;
  bool has_error_ = false;
};

}  // namespace tributary::broker
