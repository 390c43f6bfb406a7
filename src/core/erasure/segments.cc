// A segment with a match gets a replacement under another name. The next round takes the original out of the
// listings and deletes it; a reader that is paging through a listing meanwhile sees at least one of them.
#include <fmt/format.h>

#include "store_visit.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/crc32c.h"

namespace tributary::erasure {
namespace {

using archive::PartitionAddress;
using archive::SegmentObject;
using reports::ErasurePlace;

constexpr std::string_view kListsFolder = "erased/";

// The records that were taken out of one segment.
struct ErasedList {
  struct Record {
    Offset offset = 0;
    TimestampMs time = 0;

    void cells(auto& f) { f.cells(offset, time); }
  };
  int32_t partition = 0;
  std::vector<Record> records = {};

  void fields(auto& f) { f("partition", partition, "records", records); }
};

Status load_lists(StoreVisit& visit, const archive::HourlyTopic& topic) {
  std::vector<archive::Listing::Object> lists;
  TRIBUTARY_TRY(archive::list_all(visit.store, {topic.prefix() + std::string(kListsFolder), "", ""},
                                  [&](const archive::Listing& part) { lists.append_range(part.objects); }));
  for (const archive::Listing::Object& one : lists) {
    TRIBUTARY_ASSIGN(const auto text, visit.store.get(one.key, 0, UINT64_MAX));
    ErasedList list;
    if (!reports::Reader().read(as_text(text), list))
      return fail(Errc::kCorruption, fmt::format("{} is corrupt", one.key));
    for (const auto& [offset, time] : list.records) visit.records.add_erased({list.partition, offset, time});
  }
  return {};
}

class PartitionSegments {
 public:
  PartitionSegments(StoreVisit& visit, const archive::HourlyTopic& topic, int32_t partition,
                    ErasurePlace& place, Sieve::Tally& tally)
      : visit_(visit), topic_(topic), address_(topic.partition(partition)), place_(place), tally_(tally) {}

  Status run() {
    TRIBUTARY_TRY(list());
    for (const SegmentObject& object : objects_) {
      TRIBUTARY_TRY(visit_.sieve.check_awaited());
      visit_.records.add_object(address_.partition, object);
      if (object.first >= end_) continue;
      const bool is_replaced = visit_.terms.erases && uniques_.contains(replacement_of(object).unique);
      TRIBUTARY_TRY(is_replaced ? remove(object) : search(object));
    }
    return {};
  }

 private:
  // Unlike archive::list_segments(), this also finds the segments that readers ignore.
  Status list() {
    constexpr std::string_view kOutdated = "outdated-";
    return archive::list_all(store_, {prefix_, "", ""}, [&](const archive::Listing& part) {
      for (const archive::Listing::Object& found : part.objects) {
        const std::string_view name = std::string_view(found.key).substr(prefix_.size());
        if (name.starts_with(kOutdated))
          visit_.outdated.insert(fmt::format("{}{}.log", prefix_, name.substr(kOutdated.size())));
        if (auto object = SegmentObject::parse(name))
          uniques_.insert(objects_.emplace_back(std::move(*object)).unique);
      }
    });
  }

  // Any broker gives it the same name.
  SegmentObject replacement_of(SegmentObject object) const {
    object.unique = Random(object.unique ^ crc32c(as_bytes(visit_.sieve.selector().id))).next();
    return object;
  }

  Status search(const SegmentObject& object) {
    const std::string key = object.key(prefix_);
    if (const auto known = visit_.clean.find(std::hash<std::string>()(key)); known != visit_.clean.end()) {
      add(tally_, known->second);
      return {};
    }
    const auto batches = store_.get(key, 0, UINT64_MAX);
    if (!batches) return tl::unexpected(batches.error());
    ErasedList list{address_.partition};
    visit_.sieve.on_found = [&](const formats::RowPlace& one) {
      list.records.push_back({one.offset, one.timestamp});
      visit_.records.add_erased(one);
    };
    std::vector<uint8_t> rest;
    const Status sifted = sift(key, *batches, visit_.terms.erases ? &rest : nullptr);
    visit_.sieve.on_found = [](const formats::RowPlace&) {};
    const Sieve::Tally own = visit_.sieve.take_tally();
    add(tally_, own);
    if (tally_.found > kMostErasedRecords)
      return fail(Errc::kTooLarge,
                  fmt::format("the filter matches more than {} records; erase them in several parts",
                              kMostErasedRecords));
    if (!sifted) {
      tally_.found -= own.found;
      return give_up_if_lasting(sifted, place_);
    }
    if (own.found == 0) visit_.clean.emplace(std::hash<std::string>()(key), own);
    return own.found > 0 && visit_.terms.erases ? replace(object, rest, list) : Status();
  }

  // `rest` stays empty as long as no batch has changed.
  Status sift(const std::string& key, ByteView batches, std::vector<uint8_t>* rest) {
    size_t copied = 0;
    std::vector<uint8_t> changed;
    for (size_t at = 0; at < batches.size();) {
      const auto batch = wire::BatchView::parse(batches.subspan(at));
      if (!batch || !batch->crc_matches())
        return fail(Errc::kCorruption, fmt::format("{} is corrupt at position {}", key, at));
      changed.clear();
      TRIBUTARY_ASSIGN(const bool goes, visit_.sieve.sift(address_.partition, end_, *batch,
                                                          rest != nullptr ? &changed : nullptr));
      if (goes && rest != nullptr) {
        rest->append_range(batches.subspan(copied, at - copied));
        rest->append_range(changed);
        copied = at + batch->size();
      }
      at += batch->size();
    }
    if (copied > 0) rest->append_range(batches.subspan(copied));
    return {};
  }

  Status replace(const SegmentObject& object, ByteView rest, const ErasedList& list) {
    const SegmentObject next = replacement_of(object);
    const std::string text = reports::to_text(list);
    TRIBUTARY_TRY(store_.put(fmt::format("{}{}{}-{:016x}-{:08x}.json", topic_.prefix(), kListsFolder,
                                         address_.partition, object.unique, crc32c(as_bytes(text))),
                             as_bytes(text)));
    for (const auto name : {&SegmentObject::txn_index_name, &SegmentObject::snapshot_name}) {
      const auto companion = store_.get(prefix_ + (object.*name)(), 0, UINT64_MAX);
      if (!companion && companion.error().code != Errc::kNotFound) return tl::unexpected(companion.error());
      if (companion) TRIBUTARY_TRY(store_.put(prefix_ + (next.*name)(), *companion));
    }
    if (visit_.outdated.contains(object.key(prefix_)))
      TRIBUTARY_TRY(archive::mark_outdated(store_, address_, next));
    // Two brokers may differ in the records that they take, but either content leads to the same end.
    const Status stored = store_.put_new(next.key(prefix_), rest);
    if (stored) place_.erased += std::ssize(list.records);
    return stored || stored.error().code == Errc::kExists ? Status() : stored;
  }

  // The mark stays, so a segment that somebody puts back is not read.
  Status remove(const SegmentObject& object) {
    TRIBUTARY_TRY(archive::mark_outdated(store_, address_, object));
    const bool is_new = visit_.outdated.insert(object.key(prefix_)).second;
    Status removed = store_.remove(object.key(prefix_));
    for (const std::string& name : {object.txn_index_name(), object.snapshot_name()})
      if (removed) removed = store_.remove(prefix_ + name);
    if (removed || is_new) place_.hold("it has just replaced segments, and checks that in the next round");
    return give_up_if_lasting(removed, place_);
  }

  StoreVisit& visit_;
  archive::ObjectStore& store_ = visit_.store;
  const archive::HourlyTopic& topic_;
  const PartitionAddress address_;
  const std::string prefix_ = address_.prefix();
  const Offset end_ = visit_.sieve.end_of(address_.topic_id, address_.partition);
  ErasurePlace& place_;
  Sieve::Tally& tally_;
  std::vector<SegmentObject> objects_;
  std::set<uint64_t> uniques_;
};

// Notes whether a topic is compacted, and from which it was restored: it can read the segments of that one.
Status read_manifests(StoreVisit& visit, const std::vector<archive::HourlyTopic>& topics) {
  std::map<Uuid, archive::HourlyTopic> origins;
  for (const archive::HourlyTopic& topic : topics) {
    TRIBUTARY_ASSIGN(const auto described,
                     archive::read_topic(visit.store, topic.cluster_id, topic.name, topic.id));
    const auto has = [&configs = described.manifest.configs](std::string_view name, std::string_view word) {
      const auto found = configs.find(name);
      return found != configs.end() && found->second.contains(word);
    };
    visit.sieve.notes_keys |= !visit.terms.erases && !visit.is_origin && visit.sieve.takes_topic(topic.id) &&
                              (has("cleanup.policy", "compact") || has("tributary.table", "latest"));
    if (const auto origin = archive::HourlyTopic::parse(described.manifest.restored_from))
      origins.emplace(topic.id, *origin);
  }
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const auto& [id, origin] : origins) {
      if (!visit.sieve.takes_topic(id)) continue;
      visit.origins.emplace(origin.cluster_id, origin.name);
      has_grown |= visit.sieve.add_ancestor(origin.id);
    }
  }
  return {};
}

}  // namespace

Status visit_segments(StoreVisit& visit, ErasurePlace& place) {
  TRIBUTARY_ASSIGN(const auto topics,
                   archive::list_namesakes(visit.store, visit.terms.cluster_id, visit.topic));
  TRIBUTARY_TRY(read_manifests(visit, topics));
  Sieve::Tally tally;
  for (const archive::HourlyTopic& topic : topics) {
    TRIBUTARY_ASSIGN(auto folder, archive::read_folder(visit.store, topic));
    TRIBUTARY_TRY(load_lists(visit, topic));
    for (const int32_t partition : folder.partitions)
      TRIBUTARY_TRY(PartitionSegments(visit, topic, partition, place, tally).run());
    visit.namesakes.emplace_back(topic, std::move(folder));
  }
  add_tally(place, tally);
  return {};
}

}  // namespace tributary::erasure
