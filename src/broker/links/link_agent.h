// This broker's part in one link, apart from copying. Watches the source, makes plans, and gives each shard
// its work. If this broker coordinates the link, it also requests the missing topics and settings from the
// controller. Control thread.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>
#include "tributary/net/timer.h"

#include "links/gap_recorder.h"
#include "links/group_config_replicator.h"
#include "links/group_offset_replicator.h"
#include "links/link_coordinator.h"
#include "links/link_report.h"
#include "links/link_service.h"
#include "links/shard_links.h"
#include "links/source_watch.h"

namespace tributary::broker {

class LinkAgent {
 public:
  LinkAgent(LinkService& service, link::LinkDefinition definition, client::Security security);
  ~LinkAgent();  // the shards stop copying for this link
  LinkAgent(const LinkAgent&) = delete;
  LinkAgent& operator=(const LinkAgent&) = delete;

  // This cluster's metadata has a new revision.
  void follow(control::ImagePtr image, std::shared_ptr<const link::MirrorTopics> mirrors,
              link::FailbacksPtr failbacks);
  void plan_soon();
  void watch_schema_access();
  const link::GroupOffsets& group_offsets() const { return groups_.offsets(); }
  const link::LinkDefinition& definition() const { return *link_; }
  const client::Security& security() const { return *security_; }
  GapRecorder& gaps() { return gaps_; }
  void request_metadata_refresh() { source_.request_metadata_refresh(); }
  LinkReport report() const;  // without name and definition
  // Whoever asks for a report may be about to fail back, and then waits for newer trims.
  void refresh_trims() {
    if (!trims_.empty()) source_.look_soon();
  }
  // The topics here whose place the source has taken. Null during the first attempt to ask it.
  const std::optional<std::set<std::string>>& replaced() const { return replaced_; }
  bool has_asked() const { return has_asked_; }  // so that replaced() is up to date

 private:
  void plan();
  link::Plan make_plan() const;
  void say_news(const link::Plan& plan);
  bool has_source() const { return has_all_sources_ && source_.fault().empty(); }
  void end_waiver(link::Plan& plan);
  void note_replaced(std::set<std::string> topics);
  void share_out(link::Plan& plan);

  LinkService& service_;
  Node& node_ = service_.node;
  const std::shared_ptr<const link::LinkDefinition> link_;
  const std::shared_ptr<const client::Security> security_;
  const std::vector<std::shared_ptr<const link::GatherFlow>> gathers_;  // by flow
  const std::shared_ptr<LinkThrottle> throttle_;                        // null: no limit
  const std::shared_ptr<SourceSchemas> source_schemas_;
  control::ImagePtr image_;
  std::shared_ptr<const link::MirrorTopics> mirrors_;
  link::FailbacksPtr failbacks_;
  SourceWatch source_;
  LinkCoordinator coordinator_;
  GapRecorder gaps_;
  GroupOffsetReplicator groups_;
  GroupConfigReplicator group_configs_;
  net::Timer plan_timer_, schemas_timer_, first_attempt_;
  bool plan_due_ = false;
  std::map<std::string, std::string> refused_;  // of the last plan, like the next four
  std::map<std::string, std::string> remarks_;
  std::map<std::string, std::string> deleted_sources_;
  std::vector<std::string> warnings_;
  std::set<std::string> stuck_;
  std::map<std::string, Result<link::MirrorTopic>> returns_;
  std::map<std::string, link::Plan::Trims> trims_;
  std::map<std::string, bool> counterparts_;
  std::optional<std::set<std::string>> replaced_;
  bool has_asked_ = false;
  std::string fault_;              // why it copies nothing at all
  bool is_held_ = false;           // that is because of a hold
  bool speaks_ = false;            // this broker coordinates the link
  std::vector<LinkWorkPtr> work_;  // by shard
  std::shared_ptr<const LinkWork::Targets> targets_;
  bool has_all_sources_ = false;  // as in the last plan
  link::Waiver waiver_;
  uint64_t answers_before_waiver_ = 0;
};

}  // namespace tributary::broker
