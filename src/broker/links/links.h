// The links by which this cluster copies from others, as far as this broker is concerned. Reads their
// definitions from the cluster's dynamic configuration, which takes precedence, and from this node's own, and
// creates an agent for each link. A link that was deleted at run time stays deleted until it is created again
// or its definition in the file changes. Control thread.
#pragma once
#include <map>
#include <memory>
#include <string>

#include "links/failback_coordinator.h"
#include "links/link_agent.h"
#include "links/link_health.h"
#include "links/link_report.h"
#include "links/link_service.h"
#include "links/promotions.h"
#include "links/saving_link.h"
#include "tributary/link/mirror_topic.h"

namespace tributary::broker {

class Links {
 public:
  explicit Links(LinkService& service)
      : service_(service), promotions_(service), failback_coordinator_(service), saving_(service.node) {}

  // The metadata has a new revision, or the static configuration has changed.
  void reconfigure(const control::ImagePtr& image);
  // A shard has noticed that the source of `link` has changed.
  void request_metadata_refresh(const std::string& link);
  // A mirror that is led here wants to skip offsets of its source.
  GapRecorder* recorder_of(const std::string& link);  // null if the link does not run
  void refresh_trims();                               // see LinkAgent
  void plan_again();                                  // the hold has changed
  void set_replaced(bool is_replaced);                // by a recovery
  void tell_doubts();  // an agent has learned which topics its source has replaced
  std::vector<LinkReport> report(const std::string& only) const;  // an empty name: all links
  const LinkAgent* agent_of(const std::string& link) const;       // null if the link does not run
  size_t count() const { return links_.size(); }

  // What the other links that gather into the same partition allow; see link::GroupOffset::limit.
  struct Limit {
    Offset offset = INT64_MAX;
    std::string_view unknown_link = {};
  };
  Limit limit_of(const std::string& link, link::GroupOffset& offset) const;

 private:
  struct Held {
    std::string text;
    std::string credentials;                       // that the definition names
    std::shared_ptr<const config::Values> values;  // from which they were read
    std::unique_ptr<LinkAgent> agent;              // null: paused or refused
    std::string refusal;                           // what is wrong with the definition
    link::GatheredTopics gathered = {};
    link::GatheredTopics endless = {};  // without the flows that have an end
    bool has_schemas_flow = false;
    std::optional<NamePatterns> groups = {};  // null: it copies no offsets
    link::Waiver waiver = {};
    bool is_redefined = false;  // its agent is not the first one since this broker has started
    uint64_t group_offsets = 0, group_errors = 0;  // of its earlier agents
  };

  std::map<std::string, std::string> definitions(const control::ConfigMap* defaults) const;
  void follow_definitions(const control::ConfigMap* defaults);
  void say_unused(const control::ConfigMap* defaults) const;
  Result<link::LinkDefinition> parse(const std::string& name, const std::string& text) const;
  void define(const std::string& name, const std::string& text, Held& held);
  void add_failbacks(std::vector<LinkReport>& reports) const;
  void tell_shards() const;

  LinkService& service_;
  Node& node_ = service_.node;
  control::ImagePtr image_;
  std::shared_ptr<const config::Values> values_;
  std::shared_ptr<const link::MirrorTopics> mirrors_ = std::make_shared<const link::MirrorTopics>();
  std::map<std::string, Held> links_;
  link::FailbacksPtr failbacks_ = link::Failbacks::read(nullptr);
  WriteDoubts doubts_;  // as told to the shards
  bool is_replaced_ = false;
  Promotions promotions_;
  FailbackCoordinator failback_coordinator_;
  SavingLink saving_;
  LinkHealth health_{service_};
};

}  // namespace tributary::broker
