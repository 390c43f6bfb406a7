// What a broker tells about links, and about the partitions that it leads and copies into.
#pragma once
#include "tributary/reports/report.h"

namespace tributary::reports {

struct LinkPartition {
  std::string flow, mode, topic, source_topic;
  int32_t partition = 0, source_partition = 0;
  std::string state, reason;
  bool is_promoting = false;
  std::optional<int64_t> position, source_end, lag;  // of the source; missing while unknown
  std::optional<double> lag_seconds;
  std::optional<int64_t> records, kept, dropped, bytes;  // since this broker leads the partition
  int64_t lost = 0;  // offsets that the source no longer had, since then too
  // Of a mirror whose source has other records than were copied: from which offset on; -1: not known yet.
  std::optional<int64_t> fork = {};
  int64_t unparsable = 0;  // records that the filter could not read, since this broker leads the partition
  std::string unparsable_example = {};

  void fields(auto& f) {
    f("bytes", bytes, "dropped", dropped, "flow", flow);
    if (f.has(fork.has_value())) f("fork", fork);
    f("is_promoting", is_promoting, "kept", kept);
    f("lag", lag, "lag_seconds", lag_seconds, "lost_offsets", lost, "mode", mode, "partition", partition);
    f("position", position, "reason", reason, "records", records, "source_end", source_end);
    f("source_partition", source_partition, "source_topic", source_topic, "state", state, "topic", topic);
    if (f.has(unparsable > 0)) f("unparsable", unparsable, "unparsable_example", unparsable_example);
  }
};

struct LinkTopic {  // a topic that is not copied, or a note on one
  std::string name, reason;

  void fields(auto& f) { f("reason", reason, "topic", name); }
};

struct LinkReturn {  // a topic that can become a mirror of its promoted copy, or the reason why not
  std::string topic, reason;
  RawJson record = {};  // that it would get
  // As in link::FailbackOrder. Only the link's coordinator knows these, and they are missing if they are
  // long.
  std::optional<std::vector<int64_t>> trimmed = {};
  std::vector<int64_t> lacking = {};
  std::optional<int64_t> trimmed_age_ms = {};     // how long ago the source was asked for them
  bool is_blocked = false;                        // its copy has been promoted, but it cannot become a mirror
  std::string obstacle = {};                      // as in link::Plan::Trims
  bool is_writable = false, is_mirrored = false;  // see link::Plan::counterparts

  void fields(auto& f) {
    if (f.has(is_blocked)) f("blocked", is_blocked);
    if (f.has(!lacking.empty())) f("lacking", lacking);
    if (f.has(is_writable)) f("mirrored", is_mirrored, "writable", is_writable);
    if (f.has(!obstacle.empty())) f("obstacle", obstacle);
    f("reason", reason);
    if (f.has(!record.text.empty())) f("record", record);
    f("topic", topic);
    if (f.has(trimmed.has_value())) f("trimmed", trimmed);
    if (f.has(trimmed_age_ms.has_value())) f("trimmed_age_ms", trimmed_age_ms);
  }
};

// A failback that is in progress, or whose side topics still exist (link/failback.h).
struct LinkFailback {
  std::string topic, step, waits_for;
  std::string saved_topic, kept_topic;

  void fields(auto& f) {
    f("kept_topic", kept_topic, "saved_topic", saved_topic, "step", step, "topic", topic, "waits_for",
      waits_for);
  }
};

// A link with long lists takes several parts. Those after the first have no state, but only the name and more
// items.
struct Link {
  std::string name, state = {}, reason = {}, cluster_id = {};
  RawJson definition = {};
  bool coordinator = false;
  uint64_t group_offsets = 0, group_errors = 0;
  std::vector<LinkPartition> flows = {};
  std::vector<LinkTopic> topics = {};
  std::vector<LinkReturn> returns = {};
  std::vector<LinkTopic> notes = {};
  int64_t waived_ms = 0;    // of the last waiver; 0: there was none
  bool has_source = false;  // its coordinator reaches the source, and all its topics there
  bool is_waived = false;   // nothing waits for its source
  std::vector<LinkFailback> failbacks = {};
  // Why this cluster cannot carry out a failback; empty if it can. Null: the broker does not know orders.
  std::optional<std::string> no_failbacks = {};

  void fields(auto& f) {
    const bool first = f.has(!state.empty());
    if (first) f("cluster_id", cluster_id, "coordinator", coordinator, "definition", definition);
    if (f.has(!failbacks.empty())) f("failbacks", failbacks);
    if (first || !flows.empty()) f("flows", flows);
    if (first) f("group_errors", group_errors, "group_offsets", group_offsets);
    if (f.has(has_source)) f("has_source", has_source);
    if (f.has(is_waived)) f("is_waived", is_waived);
    f.required("name", name);
    if (f.has(no_failbacks.has_value())) f("no_failbacks", no_failbacks);
    if (f.has(!notes.empty())) f("notes", notes);
    if (first) f("reason", reason);
    if (first || !returns.empty()) f("returns", returns);
    if (first) f("state", state);
    if (first || !topics.empty()) f("topics", topics);
    if (f.has(waived_ms > 0)) f("waived_ms", waived_ms);
  }
};

inline constexpr std::string_view kLinks = "tributary.links";
inline constexpr std::string_view kOneLink = "tributary.links/";  // and its name; the same form
struct Links {
  int32_t broker = -1;
  std::vector<Link> links;

  void fields(auto& f) { f("broker", broker), f.required("links", links); }
};

}  // namespace tributary::reports
