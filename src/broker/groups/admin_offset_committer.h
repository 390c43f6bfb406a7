// Commits consumer group offsets in this cluster as an administrator, not as a member of the group, or sets
// the start offsets of share groups. Coordinators refuse this for groups with members, which keep their
// offsets. Control thread.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "groups/group_service.h"
#include "tributary/link/group_offsets.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/alter_share_group_offsets.h"
#include "tributary/wire/messages/find_coordinator.h"
#include "tributary/wire/messages/offset_commit.h"

namespace tributary::broker {

class AdminOffsetCommitter {
 public:
  // All arguments must outlive this object. `fault` is called for each offset that could not be committed.
  AdminOffsetCommitter(GroupService& service, const std::string& link, link::GroupOffsets& known,
                       std::function<void(std::string)> fault);
  ~AdminOffsetCommitter();

  // Only one call at a time. `done` is called when each offset has been committed, did not have to be, or
  // could not be. Either all are of share groups, or none.
  void commit(std::vector<link::GroupOffset> offsets, std::function<void()> done);
  uint64_t committed() const { return committed_; }  // offsets

 private:
  using Place = std::pair<std::string, int32_t>;  // topic and partition here
  using Groups = std::map<std::string, std::map<Place, link::GroupOffset>>;
  using Address = std::pair<std::string, int32_t>;

  void take(const wire::FindCoordinatorResponse* answer);
  void next_coordinator();
  void take(const wire::OffsetFetchResponse* answer);
  void take(const wire::DescribeShareGroupOffsetsResponse* answer);
  void keep_due(const link::Committed& here);
  void next_group();
  void commit_group();
  void alter_share_group();
  void take(const wire::OffsetCommitResponse* answer);
  void take(const wire::AlterShareGroupOffsetsResponse* answer);
  void take_outcome(const Place& place, wire::ErrorCode error);
  void end_group();
  void give_up_coordinator();
  void refused(std::string_view group, wire::ErrorCode error);
  template <typename Response, typename Request>
  void ask(const Request& request, int16_t min_version = Request::kMinVersion);

  GroupService& service_;
  Node& node_ = service_.node;
  link::GroupOffsets& known_;
  const std::function<void(std::string)> fault_;
  uint64_t committed_ = 0;
  std::shared_ptr<net::PeerChannel> channel_;
  std::function<void()> done_;
  Groups groups_;  // waiting for their coordinator's address, then those of the current coordinator
  std::map<Address, Groups> by_address_;  // of the coordinators that come later
  bool is_share_ = false;
  int pauses_ = 0;  // for the current group
  net::Timer pause_{node_.control};
  Endpoint asked_;
  std::vector<std::string> names_;  // the requests point into them
  wire::FindCoordinatorRequest find_request_;
  link::ByName<wire::OffsetFetchRequest> fetch_request_;
  link::ByName<wire::OffsetCommitRequest> commit_request_;
  link::StartsRequest starts_request_;
  wire::AlterShareGroupOffsetsRequest alter_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
