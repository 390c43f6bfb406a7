// The calls with which clients and brokers carry out an erasure. A call and its reply are JSON in the tag
// kErasureCallTag of DescribeConfigs, so that no log line or config name repeats a filter.
#pragma once
#include <algorithm>

#include "tributary/base/ids.h"
#include "tributary/reports/report.h"

namespace tributary::reports {

inline constexpr size_t kLongestErasureFilter = 16 << 20;

// One kind of copy of a topic's records, such as the logs on one broker.
struct ErasurePlace {
  static constexpr std::string_view kDone = "done", kPending = "pending", kImpossible = "impossible";

  std::string name;
  std::string state{kDone}, why = {};
  int64_t searched = 0, found = 0;  // records, in the last search
  int64_t erased = 0;

  // The first reason counts, but what may still be done comes before what cannot.
  void hold(std::string reason) {
    if (state != kPending) state = kPending, why = std::move(reason);
  }
  void give_up(std::string reason) {
    if (state == kDone) state = kImpossible, why = std::move(reason);
  }
  void fields(auto& f) {
    f("name", name, "state", state, "why", why);
    if (f.has(searched > 0)) f("searched", searched);
    if (f.has(found > 0)) f("found", found);
    f("erased", erased);
  }
};

// Limits an erasure to the part of a topic that is a copy.
struct ErasureScope {
  std::vector<std::string> letters_of = {};  // if there are any, only the dead letters of these topics count
  // If there are any, the other topics that have or had the name are no copies. Zero is any deleted one.
  std::vector<Uuid> ids = {};
  bool gets_records_back = false;  // from its copies, so possibly after its search

  bool takes(const Uuid& id) const { return ids.empty() || std::ranges::contains(ids, id); }
  bool widen(const ErasureScope& other);  // returns whether it has changed
  void fields(auto& f) { f("letters_of", letters_of, "ids", ids, "back", gets_records_back); }
  bool operator==(const ErasureScope&) const = default;
};

struct ErasedTopic {
  std::string cluster_id, topic;
  ErasureScope scope = {};

  void fields(auto& f) { f("cluster_id", cluster_id, "topic", topic, "scope", scope); }
  bool operator==(const ErasedTopic&) const = default;
};

// The erasure of one topic. It is stored for good, so it says nothing about the records.
struct Erasure {
  // In kClosing, the work has ended and the brokers delete the selector.
  static constexpr std::string_view kErasing = "erasing", kClosing = "closing", kEnded = "ended";

  std::string id, topic;
  std::string principal = {};
  TimestampMs begun_ms = 0, ended_ms = 0;
  std::string step{kErasing};
  bool is_cancelled = false;
  std::vector<std::string> names = {};  // of the topics that it is meant for, in any cluster
  bool follows_links = false;
  std::vector<std::string> links = {};  // whose sources have got the same erasure
  std::vector<ErasurePlace> places = {};
  int64_t clean_passes = 0;  // see ErasureSelector::passes
  ErasureScope scope = {};
  bool is_forced = false;  // a cluster that gets it later may lose a surprising share of a topic

  std::string_view state() const {
    if (is_cancelled) return "cancelled";
    if (step != kEnded) return ErasurePlace::kPending;
    const auto is_done = [](const ErasurePlace& one) { return one.state == ErasurePlace::kDone; };
    return !places.empty() && std::ranges::all_of(places, is_done) ? ErasurePlace::kDone : "incomplete";
  }
  void fields(auto& f) {
    f("id", id, "topic", topic, "principal", principal, "begun_ms", begun_ms, "ended_ms", ended_ms, "step",
      step);
    f("cancelled", is_cancelled, "names", names, "follows_links", follows_links, "links", links, "places",
      places);
    f("clean_passes", clean_passes, "scope", scope, "forced", is_forced);
  }
};

// In a compacted topic, the earlier records of a key would take the place of an erased one.
struct ErasedKey {
  int32_t partition = 0;
  std::string base64;
  Offset last = 0;

  void cells(auto& f) { f.cells(partition, base64, last); }
};

// Says which records of one topic are erased. Brokers keep it only while they need it.
struct ErasureSelector {
  std::string topic;
  std::vector<std::string> origins = {};  // the topics of this cluster from which it gets records
  ErasureScope scope = {};
  bool is_gone = false;        // neither the cluster nor the store has the name, so there is nothing to erase
  std::string objection = {};  // why it must not be erased unless it is named
  std::string id = {}, filter = {};
  // The topic that has had the name at the last search, and where its partitions ended. Later records stay.
  Uuid topic_id = {};
  std::vector<Offset> ends = {};
  std::vector<ErasedKey> keys = {};
  int64_t revision = 0;   // grows with each search
  bool is_final = false;  // no earlier record can arrive from an origin or over a link any more
  // The ends include the records that were this many copy steps away. Once they are erased, `clean_passes` is
  // one more.
  int64_t passes = 0;

  void fields(auto& f) {
    f("topic", topic, "origins", origins, "scope", scope, "gone", is_gone, "objection", objection);
    f("id", id, "filter", filter);
    f("topic_id", topic_id, "ends", ends, "keys", keys, "revision", revision, "final", is_final, "passes",
      passes);
  }
};

// A partition that a link copies into the topic.
struct ErasureCopy {
  std::string link, name;
  Offset position = -1, source_end = -1;

  void cells(auto& f) { f.cells(link, name, position, source_end); }
};

// What a search or a round of erasing has found.
struct ErasureSurvey {
  std::vector<ErasurePlace> places = {};
  int64_t searched = 0, found = 0;  // each record once, as far as that is known
  std::vector<Offset> ends = {};    // of the partitions that a broker leads; -1 for the others
  bool is_compacted = false;
  std::vector<ErasedKey> keys = {};
  std::vector<ErasureCopy> copies = {};
  std::vector<std::string> leftovers = {};  // the deleted topics that still have folders on a disk

  void fields(auto& f) {
    f("places", places, "searched", searched, "found", found, "ends", ends, "compacted", is_compacted);
    f("keys", keys, "copies", copies, "leftovers", leftovers);
  }
};

// Returns why the result of a search needs a second confirmation, or an empty text.
std::string surprise_in(const ErasureSelector& selector, const ErasureSurvey& survey, std::string_view where);

struct ErasureCall {
  // For clients. All but the last take time: their reply is not `is_ready` until a poll with their token is.
  static constexpr std::string_view kTopics = "topics", kSearch = "search", kBegin = "begin",
                                    kCancel = "cancel", kStatus = "status";
  static constexpr std::string_view kPoll = "poll";
  // For brokers. The first two take time.
  static constexpr std::string_view kSearchDisks = "search-disks", kEraseDisks = "erase-disks",
                                    kKeep = "keep", kRecall = "recall", kForget = "forget";

  std::string ask;
  Erasure erasure = {};
  std::vector<ErasureSelector> selectors = {};
  int64_t token = 0;
  std::vector<ErasedTopic> elsewhere = {};  // what the erasure has, also in other clusters

  void fields(auto& f) {
    f("ask", ask, "erasure", erasure, "selectors", selectors, "token", token, "elsewhere", elsewhere);
  }
};

struct ErasureReply {
  std::vector<ErasureSelector> selectors = {};
  ErasureSurvey survey = {};
  std::vector<Erasure> erasures = {};
  bool is_ready = true;
  std::string fault = {};
  int32_t code = 0;             // of the fault: an Errc
  std::string cluster_id = {};  // in the replies to kTopics and kStatus

  std::vector<ErasedTopic> topics() const;  // of the selectors and the erasures
  void fields(auto& f) {
    f("selectors", selectors, "survey", survey, "erasures", erasures, "ready", is_ready);
    f("fault", fault, "code", code, "cluster_id", cluster_id);
  }
};
std::string to_reply_text(const Result<ErasureReply>& reply);
// `tag` is null if the broker has ignored the call.
Result<ErasureReply> read_erasure_reply(const std::optional<std::string_view>& tag);

}  // namespace tributary::reports
