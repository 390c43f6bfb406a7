// What links promise, as a model that knows only acknowledged records and what an operator has done. It
// shares no code with the brokers. scenarios/operators.cc acts on a platform and on this model, and compares
// them.
#pragma once
#include <map>
#include <set>

#include "scenarios/site.h"

namespace tributary::sim::daemon::promise {

inline const Words kRegions = {"eu", "us"};
inline constexpr const char* kGathered = "all";

// Topics are t0, t1 and t2, and records are of the kind "win" or "click".
struct Flow {
  std::string name;
  bool mirrors = false;   // into REGION.TOPIC; otherwise it gathers into kGathered
  std::string digits;     // of its topics
  std::string kind = {};  // that its filter keeps; empty: all

  bool selects(const std::string& topic) const { return has(digits, topic.substr(1)); }
  bool keeps(const std::string& record_kind) const { return kind.empty() || kind == record_kind; }
};

// A topic of a region, from its creation to its deletion. The arrays are indexed by Flow::mirrors.
struct Source {
  std::string region, name, id;
  bool exists = true;
  bool is_hidden = false;
  bool has_lost_records = false;  // by retention, trimming or its deletion
  bool is_compacted = false;
  std::array<bool, 2> is_known = {};      // its link has had time to see it
  std::array<bool, 2> is_announced = {};  // it is newer than a flow that its link had begun with
};

struct Record {
  size_t source = 0;
  int partition = 0;
  Offset offset = 0;
  std::string kind;
  int hour = 0;
  bool precedes_files = false;  // its hour had no hourly file when it was acknowledged
  bool is_at_source = true;
  bool is_trimmed = false;
  bool is_read = false;  // by the consumer group, in its region

  struct Copy {
    bool is_promised = false;     // it must arrive or be named, even if its source loses it
    bool may_be_kept = false;     // some definition has selected it
    bool may_be_dropped = false;  // some definition has read its topic, and not selected it
  };
  std::array<Copy, 2> copies = {};
};

enum class Due { kForbidden, kOptional, kOwed };

class Model {
 public:
  // ---- what happens

  void define(std::vector<Flow> new_flows);
  void create(const std::string& region, const std::string& name, const std::string& id);
  int acknowledge(size_t source, int partition, Offset offset, std::string kind, int hour);
  // The region's link has worked for a while.
  void settle(const std::string& region);
  void trim(size_t source, int partition, Offset until);
  void expire(size_t source);
  void delete_source(size_t source);
  void delete_mirror(const std::string& region, const std::string& name);
  void waive(const std::string& region);

  // ---- what follows

  Due due(const Record& record, bool mirrors) const;
  // A later flow selects records of the topic that the first one does not.
  bool is_displaced(const std::string& topic, const std::string& kind) const;
  bool is_selected(const std::string& topic, bool mirrors) const;
  std::optional<size_t> find(const std::string& region, const std::string& name) const;  // if it exists

  bool has_archive = false;
  bool mirrors_keep_more = false;  // than their sources
  std::vector<Flow> flows;
  std::vector<Source> sources;
  std::vector<Record> records;   // by number
  std::set<std::string> waived;  // regions

 private:
  const Flow* reader_of(const std::string& topic, bool mirrors) const;
  void judge_by_flows(Record& record) const;
  void release(size_t source, bool mirrors);

  std::set<std::string> settled_;  // regions whose links have seen the present flows
};

}  // namespace tributary::sim::daemon::promise
