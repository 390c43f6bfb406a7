// Makes one plan (tributary/link/plan.h). plan.cc checks the source, plan_mirror.cc has the mirrors, and
// plan_gather.cc the gathered topics.
#pragma once
#include "tributary/link/plan.h"

namespace tributary::link {

// A chosen topic, and what the source says about it.
struct PlannedTopic : ChosenTopic {
  const SourceTopic& there;
  Lineage lineage;                   // without the topic itself
  std::vector<std::string> origins;  // the clusters that its records came through before the source
  std::optional<TopicStart> start = {};
};

class Planner {
 public:
  Planner(const LinkDefinition& link, const SourceCatalog& source, const Destination& here);
  Plan run(std::span<const ChosenTopic> topics);

 private:
  bool is_own_source() const { return source_.cluster_id == here_.cluster_id; }
  std::string setting(const std::string& key) const;  // of the whole cluster; empty if there is none
  std::string fault_of_source(std::span<const ChosenTopic> topics);
  void plan_topic(const ChosenTopic& chosen, const SourceTopic& there);
  void leave_out(const std::string& into);
  std::vector<std::string> idle_flows(std::span<const ChosenTopic> topics) const;
  void refuse(const std::string& topic, std::string why) { plan_.refused.emplace(topic, std::move(why)); }
  void refuse_left_over();
  void refuse_leaderless(const control::TopicImage& topic);
  Lineage lineage_here(const control::TopicImage& topic) const;  // begins with the topic itself

  std::string home_of(const PlannedTopic& planned) const;
  void mirror(const PlannedTopic& planned);
  MirrorTopic record_for(const PlannedTopic& planned, MirrorTopic record) const;
  void offer_return(const PlannedTopic& planned, const control::TopicImage& topic);
  std::string fault_of(const MirrorTopic* record, const PlannedTopic& planned, bool exists) const;
  void rejoin(const MirrorTopic& record, const PlannedTopic& planned, const control::TopicImage& topic);
  std::optional<std::string> own_setting(const std::string& topic, std::string_view name) const;
  void follow_configs(const std::string& topic, const std::map<std::string, std::string>& settings);
  void feed_mirror(const PlannedTopic& planned, const control::TopicImage& topic, const MirrorTopic& record);

  void gather(const PlannedTopic& planned);
  std::string fault_of_target(const PlannedTopic& planned, const control::TopicImage* topic) const;
  GatherLayout layout_of(const control::TopicImage& topic) const;
  GatherLayout keep_layout(const control::TopicImage& topic, size_t sources);
  bool refuses_name(const std::string& name);
  void want_topic(const std::string& name, size_t partitions);

  const LinkDefinition& link_;
  const SourceCatalog& source_;
  const Destination& here_;
  const control::ConfigMap* const settings_;
  StartPoints starts_;
  std::set<std::string> planned_;                // names here, whatever came of them
  std::map<std::string, GatherLayout> layouts_;  // to write, by topic
  Plan plan_;
};

}  // namespace tributary::link
