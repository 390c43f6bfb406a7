// The membership of one client in a share group (KIP-932). Calls block. One thread.
#pragma once
#include <map>
#include <set>

#include "common/session.h"

namespace tributary::cli {

class ShareMember {
 public:
  struct Partition {
    Uuid topic;
    int32_t index = 0;
    auto operator<=>(const Partition&) const = default;
  };

  ShareMember(Cluster& cluster, std::string group, std::vector<std::string> topics);

  // Sends a heartbeat if one is due. The first one joins the group.
  Status keep_alive();
  void leave(Cluster& through);
  bool has_joined() const { return has_joined_; }

  const std::string& group() const { return group_; }
  const std::string& id() const { return id_; }
  // Returns the assigned partitions by their leaders, without those that have none.
  Result<std::map<int32_t, std::set<Partition>>> partitions_by_leader();
  std::string_view name_of(const Uuid& topic) const;
  void forget_leaders() { metadata_.reset(); }

 private:
  Status send_heartbeat(Cluster& through);

  Cluster& cluster_;
  const std::string group_, id_;
  const std::vector<std::string> topics_;
  int32_t epoch_ = 0;
  bool has_joined_ = false;
  Deadline next_heartbeat_{};
  std::set<Partition> assigned_;
  std::optional<Metadata> metadata_;
  std::map<Uuid, std::string> names_;  // of the topics
};

}  // namespace tributary::cli
