// Decides which records of a topic an erasure takes, and writes their batches again without them. Offsets,
// producers and transactions stay what they were, because each batch stays, if only as a header. One thread.
#pragma once
#include <functional>
#include <map>
#include <set>

#include "tributary/formats/row_places.h"
#include "tributary/link/filter.h"
#include "tributary/reports/erasures.h"

namespace tributary::erasure {

inline constexpr int64_t kMostErasedRecords = 5'000'000;  // of one topic in one place
inline constexpr size_t kMostErasedKeys = 200'000;
// Before a name in ErasureScope::letters_of: the letter has failed there, and then again in a share group.
inline constexpr char kFailedEarlier = '<';

// Also refuses a filter that would select other records in a copy.
Result<link::Filter> compile_filter(std::string_view text);

struct SieveTerms {
  schema::Catalog* catalog = nullptr;
  size_t batch_limit = size_t{512} << 20;
  std::function<bool()> goes_on = [] { return true; };
};

class Sieve {
 public:
  // The selector must outlive the sieve.
  static Result<std::unique_ptr<Sieve>> make(const reports::ErasureSelector& selector, SieveTerms terms);

  const reports::ErasureSelector& selector() const { return selector_; }
  // Returns false for a topic that only has, or had, the same name as a copy. A zero ID is an unknown one.
  bool takes_topic(const Uuid& topic_id) const;
  // A topic that it takes was restored from this one. Returns whether that is new.
  bool add_ancestor(const Uuid& topic_id) { return ancestors_.insert(topic_id).second; }
  // Returns from which offset on the records of a topic with this ID stay.
  Offset end_of(const Uuid& topic_id, int32_t partition) const;
  Status check_awaited() const;

  // As storage::SiftBatch, for the records below `end`.
  Result<bool> sift(int32_t partition, Offset end, const wire::BatchView& batch, std::vector<uint8_t>* rest);
  // Returns null if the row lacks what the filter reads, or if the filter cannot read it.
  Result<std::optional<bool>> takes(const formats::RowContent& row);

  // What sift() has seen.
  struct Tally {
    int64_t searched = 0, found = 0;
    int64_t undecided = 0;  // the filter cannot read their values
    formats::RowPlace first_undecided = {};
  };
  Tally take_tally() { return std::exchange(tally_, {}); }
  std::function<void(const formats::RowPlace&)> on_found = [](const formats::RowPlace&) {};
  // While this is set, sift() notes the keys of the records that match the filter.
  bool notes_keys = false;
  std::vector<reports::ErasedKey> noted_keys() const;

 private:
  using Keys = std::map<int32_t, std::map<std::string, Offset, std::less<>>>;
  enum class Verdict : uint8_t { kStays, kGoes, kUndecided };

  Sieve(const reports::ErasureSelector& selector, link::Filter filter, SieveTerms terms);
  Result<Verdict> judge(const link::FilteredRecord& record);
  bool is_meant_letter(const wire::RecordView& record) const;
  bool has_erased_key(int32_t partition, Offset offset, const std::optional<ByteView>& key) const;
  Status note_key(const link::FilteredRecord& record);

  const reports::ErasureSelector& selector_;
  const link::Filter filter_;
  const link::Filter::Reads reads_;
  const SieveTerms terms_;
  link::Filter::Scratch scratch_;
  std::set<Uuid> ancestors_;
  Keys erased_keys_, noted_keys_;
  size_t noted_count_ = 0;
  Tally tally_;
  std::vector<wire::RecordView> kept_;
};

// Adds the numbers to the place, and gives it up if some records are undecided.
void add_tally(reports::ErasurePlace& place, const Sieve::Tally& tally);
// Keeps the last offset of each key. Fails if there are too many.
Status add_keys(std::vector<reports::ErasedKey>& keys, const std::vector<reports::ErasedKey>& more);

}  // namespace tributary::erasure
