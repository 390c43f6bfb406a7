// What the parts of visit_stored_copies() share. Rows are made from archived segments, so these come first.
#pragma once
#include <set>

#include "tributary/archive/hourly_topic.h"
#include "tributary/erasure/stored_copies.h"

namespace tributary::erasure {

// A row with typed columns cannot be given to a filter. But the archive tells which record it was made of.
class ArchivedRecords {
 public:
  void add_object(int32_t partition, const archive::SegmentObject& object);
  void add_erased(const formats::RowPlace& place) {
    erased_.emplace(place.partition, place.offset, place.timestamp);
  }
  void seal();  // to be called before the next function

  // Returns whether the record is or was erased. Null: the archive no longer has it.
  std::optional<bool> is_erased(const formats::RowPlace& place) const;

 private:
  struct Span {
    Offset first, next;
    TimestampMs earliest, latest;
    Offset reach = 0;  // the highest `next` up to this one
  };
  std::map<int32_t, std::vector<Span>> spans_;
  std::set<std::tuple<int32_t, Offset, TimestampMs>> erased_;
};

struct StoreVisit {
  Sieve& sieve;
  const StoreTerms& terms;
  CleanObjects& clean;
  const std::string& topic = sieve.selector().topic;
  bool is_origin = false;  // it is not the topic of the selector
  archive::ObjectStore& store = terms.target.store;
  std::vector<std::pair<archive::HourlyTopic, archive::HourlyTopicFolder>> namesakes = {};
  ArchivedRecords records = {};
  std::set<std::string> outdated = {};  // the keys of segments that readers ignore
  std::set<std::pair<std::string, std::string>> origins =
      {};  // the clusters and topics that it was restored from
};

// Both add to the place, and fail if they could not look at everything.
Status visit_segments(StoreVisit& visit, reports::ErasurePlace& place);
Status visit_hourly_files(StoreVisit& visit, reports::ErasurePlace& place, bool& exists);
Status visit_tables(StoreVisit& visit, reports::ErasurePlace& place, bool& exists);

// Passes a failure on if it may end by itself. A refusal or a damaged object only gives the place up.
Status give_up_if_lasting(const Status& status, reports::ErasurePlace& place);
void add(Sieve::Tally& sum, const Sieve::Tally& part);

}  // namespace tributary::erasure
