// Copies the committed offsets of consumer groups and the start offsets of share groups over a link, for the
// partitions that this broker leads. It is an ordinary client of both clusters. In each round it asks one
// broker of the source after another for its groups, and for the offsets of a few groups at a time, so that
// no more than these are in memory. Control thread.
#pragma once
#include <memory>
#include <string>
#include <vector>
#include "tributary/net/timer.h"

#include "groups/admin_offset_committer.h"
#include "links/link_report.h"
#include "tributary/base/name_patterns.h"
#include "tributary/wire/messages/list_groups.h"

namespace tributary::broker {

class GroupOffsetReplicator {
 public:
  GroupOffsetReplicator(LinkService& service, const net::Peers& source,
                        std::shared_ptr<const link::LinkDefinition> link);
  ~GroupOffsetReplicator();

  // Sets what the link copies into partitions that are led here, and from where.
  void follow(link::CatalogPtr source, const link::Plan& plan);
  GroupSyncReport report() const;
  const link::GroupOffsets& offsets() const { return offsets_; }

 private:
  // Each source broker has a connection of its own, because a new one costs a TLS handshake and a login.
  struct Connection {
    std::shared_ptr<net::PeerChannel> channel;
    bool takes_many = false;  // the broker accepts several groups in one request
  };

  Connection& connection();  // to the broker that is being asked
  void close_unused();
  void rest();
  void begin();
  void next_broker();
  void take(const wire::ListGroupsResponse* answer);
  void next_groups();
  void take(const wire::OffsetFetchResponse* answer);
  void take(const wire::DescribeShareGroupOffsetsResponse* answer);
  void give_up_broker();
  void check_unlisted_groups();
  void note_denials(const link::Committed& committed);
  void translate(const link::Committed& committed);
  void commit(std::vector<link::GroupOffset> offsets);
  void end();
  void note(std::string fault);
  Offset limit_of(link::GroupOffset& offset);

  LinkService& service_;
  Node& node_ = service_.node;
  const std::shared_ptr<const link::LinkDefinition> link_;
  const NamePatterns patterns_;
  link::CatalogPtr source_;
  link::GroupOffsets offsets_;
  AdminOffsetCommitter commits_;
  uint64_t errors_ = 0;
  std::string fault_;               // the first one of the current round
  std::string fault_said_;          // of the previous round
  std::string waits_, waits_said_;  // the same for offsets that depend on another link
  // Source partitions that are being promoted, and whether their offsets were copied a last time.
  std::map<SourcePartition, bool> promoting_;
  std::set<std::string> known_;  // the selected groups that the source has listed, and that may still exist
  std::chrono::steady_clock::time_point refresh_due_ = {};
  const net::Peers peers_;
  std::map<std::pair<std::string, int32_t>, Connection> connections_;  // by host and port
  net::Timer timer_;

  // The current round.
  std::set<SourcePartition> last_for_;  // those of promoting_ for which it can be the last one
  bool refreshes_ = false;
  std::set<std::string> listed_;                    // becomes known_
  bool checks_unlisted_ = false;                    // the last step
  std::vector<Endpoint> brokers_;                   // the last one is being asked
  std::vector<std::string> groups_, share_groups_;  // of that broker, still to be asked for
  std::vector<std::string> asked_;                  // those being asked for
  wire::ListGroupsRequest list_request_;
  link::ByName<wire::OffsetFetchRequest> fetch_request_;
  link::StartsRequest starts_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
