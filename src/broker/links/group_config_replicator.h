// Copies the configs of the groups that a link selects, such as share.isolation.level, so that they apply
// after a failover. Only on the broker that coordinates the link. Control thread.
#pragma once
#include <memory>
#include <string>
#include <vector>
#include "tributary/net/timer.h"

#include "links/link_service.h"
#include "tributary/base/name_patterns.h"
#include "tributary/link/catalog.h"
#include "tributary/link/group_configs.h"
#include "tributary/net/peer_channel.h"
#include "tributary/net/while_alive.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/list_config_resources.h"

namespace tributary::broker {

class GroupConfigReplicator {
 public:
  GroupConfigReplicator(LinkService& service, const net::Peers& source,
                        std::shared_ptr<const link::LinkDefinition> link);
  ~GroupConfigReplicator();

  // Without a source it copies nothing.
  void follow(link::CatalogPtr source, control::ImagePtr image);
  // By group, why its configs differ from those at the source.
  const std::map<std::string, std::string>& notes() const { return notes_said_; }

 private:
  void rest();
  void begin();
  void take(const wire::ListConfigResourcesResponse* answer);
  void next_groups();
  void take(const wire::DescribeConfigsResponse* answer);
  void alter(std::vector<link::GroupConfigs::Change> changes);

  LinkService& service_;
  const std::shared_ptr<const link::LinkDefinition> link_;
  const NamePatterns patterns_;
  link::CatalogPtr source_;
  control::ImagePtr image_;
  link::GroupConfigs configs_;
  std::map<std::string, std::string> notes_, notes_said_;  // of the current round, and of the last whole one
  std::shared_ptr<net::PeerChannel> channel_;
  net::Timer timer_;

  // The current round.
  size_t failures_ = 0;  // after each, another broker is asked
  Endpoint broker_;
  std::vector<std::string> groups_, asked_;
  wire::ListConfigResourcesRequest list_request_;
  wire::DescribeConfigsRequest describe_request_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
