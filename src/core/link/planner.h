// Makes one plan (tributary/link/plan.h). plan.cc checks the source, plan_mirror.cc has the mirrors,
// plan_retention.cc their retention, plan_orders.cc the failbacks, plan_gather.cc the gathered topics,
// plan_tables.cc those with compacted sources, and plan_accounts.cc the accounts.
#pragma once
#include "tributary/link/plan.h"

namespace tributary::link {

struct MirrorSettings;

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
  std::string fault_of_incarnation();
  void plan_topic(const ChosenTopic& chosen, const SourceTopic& there);
  void leave_out(const PlannedTopic& planned);
  void warn_of_idle_flows(std::span<const ChosenTopic> topics);
  void warn_of_displaced_flows(const ChosenTopic& chosen);
  void wait_for(const std::string& into, const std::string& why);
  void note_fed(const control::TopicImage& topic);  // each partition of the planned topic has a reader
  void refuse(const std::string& topic, std::string why) { plan_.refused.emplace(topic, std::move(why)); }
  void refuse_for_good(const std::string& topic, std::string why);
  void refuse_left_over();
  void refuse_leaderless(const control::TopicImage& topic);
  Lineage lineage_here(const control::TopicImage& topic) const;  // begins with the topic itself

  const Ancestor* original_of(const PlannedTopic& planned) const;
  std::string choose_home(const PlannedTopic& planned);
  void mirror(const PlannedTopic& planned);
  MirrorTopic record_for(const PlannedTopic& planned, MirrorTopic record) const;
  void offer_return(const PlannedTopic& planned, const control::TopicImage& topic);
  std::string fault_of(const MirrorTopic* record, const PlannedTopic& planned, bool exists) const;
  void rejoin(const MirrorTopic& record, const PlannedTopic& planned, const control::TopicImage& topic);
  std::string why_deleted_mirror_waits(const MirrorTopic& record, const PlannedTopic& planned);
  MirrorSettings settings_for(const PlannedTopic& planned, MirrorTopic& record) const;
  std::optional<std::string> own_setting(const std::string& topic, std::string_view name) const;
  std::string default_setting(std::string_view name) const;
  std::string setting_in_force(const std::string& topic, std::string_view name) const;
  bool has_policy(const std::string& topic, std::string_view word) const;  // in cleanup.policy
  void follow_configs(const std::string& topic, const std::map<std::string, std::string>& settings);
  void feed_mirror(const PlannedTopic& planned, const control::TopicImage& topic, const MirrorTopic& record,
                   const TopicStart& start);

  enum class Direction { kYields, kInDoubt, kLeads };  // of the topic here
  Direction direction_of(const PlannedTopic& planned, const control::TopicImage& topic) const;
  void note_trims(const PlannedTopic& planned, const MirrorTopic& record, bool is_in_doubt);
  void hurry(std::chrono::milliseconds pause);
  void receive_handover(const PlannedTopic& planned, MirrorTopic& record);
  FailbackOrder give_handover(const std::string& topic, FailbackOrder order);
  FailbackOrder with_way_back(const std::string& topic, FailbackOrder order);
  void follow_order(const std::string& topic, const FailbackOrder& stored);
  void follow_orders();

  // Takes out of `settings` what would delete records that the mirror is meant to keep.
  void protect_records(const PlannedTopic& planned, const MirrorTopic& record, MirrorSettings& settings);
  bool is_set_by_operator(const PlannedTopic& planned, std::string_view name);
  bool has_operators_retention(const PlannedTopic& planned);
  void remember_retention(const PlannedTopic& planned, const MirrorSettings& settings);
  void keep_limit(const PlannedTopic& planned, std::string_view name, MirrorSettings& settings);
  void keep_history(const PlannedTopic& planned, const MirrorTopic& record, MirrorSettings& settings);

  void gather(const PlannedTopic& planned);
  std::string fault_of_target(const PlannedTopic& planned, const control::TopicImage* topic) const;
  void skip_mirrored(const PlannedTopic& planned, const control::TopicImage& topic, TopicStart& start) const;
  GatherLayout layout_of(const control::TopicImage& topic) const;
  GatherLayout keep_layout(const PlannedTopic& planned, const control::TopicImage& topic);
  void want_target(const PlannedTopic& planned);
  bool refuses_name(const std::string& name);
  void want_topic(const std::string& name, size_t partitions);

  static bool is_table(const SourceTopic& there);  // false while its settings are not known
  bool may_place_by_key(const PlannedTopic& planned) const;
  bool wants_keys_placed(const PlannedTopic& planned, const control::TopicImage& topic) const;
  void want_table(const PlannedTopic& planned, bool is_first_source);
  void protect_keys(const PlannedTopic& planned);
  void protect_history(const PlannedTopic& planned);
  void set_config(const std::string& topic, const std::string& name, const std::string& value);
  void check_placement(const PlannedTopic& planned, const GatherLayout& layout);
  const Account* note_table(const PlannedTopic& planned);  // returns the stored account if it is of a table

  bool has_accounts(const FlowDefinition& flow) const;
  AccountName account_name(const ChosenTopic& chosen) const;
  Account* account_of(const PlannedTopic& planned);  // null if its flow has no accounts
  void open_account(const PlannedTopic& planned);
  void bind_account(Account& account, const PlannedTopic& planned, const control::TopicImage& topic);
  void want_starts(const PlannedTopic& planned);
  void resolve_starts(Generation& present, const PlannedTopic& planned);
  // Returns null until the account and the start points are stored.
  std::optional<TopicStart> accounted_start(const PlannedTopic& planned, const control::TopicImage& topic);
  bool is_selected(const AccountName& name) const;
  void miss_source(const AccountName& name, Account& account);
  void settle_generations(const AccountName& name, Account& account);
  void report_unchecked(const AccountName& name);
  void drop_gaps(const AccountName& name);
  void close_accounts();
  void note_flows();

  const LinkDefinition& link_;
  const SourceCatalog& source_;
  const Destination& here_;
  const control::ConfigMap* const settings_;
  const LinkAccounts stored_;
  std::map<AccountName, Account> accounts_;  // as they should be
  std::set<AccountName> chosen_;
  bool is_fed_ = false;  // of the topic that is being planned
  StartPoints starts_;
  std::set<std::string> planned_;                           // names here, whatever came of them
  std::map<std::string, GatherLayout> layouts_;             // to write, by topic
  std::map<std::string, const SourceTopic*> counterparts_;  // of the writable topics here
  std::map<std::string, std::string>
      successors_;  // those of them that have replaced these, by their names there
  Plan plan_;
};

}  // namespace tributary::link
