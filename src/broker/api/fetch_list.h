// The partitions of a fetch without a session, in its order. A live consumer sends the same list again and
// again, with few other offsets. So its connection keeps the list, whose parts go on watching, and the next
// fetch costs about as much as one in a session. Lives on the connection's shard.
#pragma once
#include "api/fetch_part.h"
#include "tributary/wire/messages/fetch.h"

namespace tributary::broker {

using FetchParts = std::vector<std::shared_ptr<FetchPart>>;

replica::FetchedPartition::Ask ask_of(const wire::FetchRequest::FetchPartition& asked);

class FetchList final : public net::Connection::Note {
 public:
  // What a fetch must have in common with the last one, besides its partitions.
  struct Setting {
    replica::FetchTerms terms;
    size_t max_bytes = 0;
    Offset image = -1;
    bool operator==(const Setting&) const = default;
  };

  FetchList(Setting setting, size_t partitions) : setting_(std::move(setting)) {
    entries_.reserve(partitions);
  }
  ~FetchList() override;

  // The next partition of the request, which `part` was asked for.
  void add(const wire::FetchRequest::FetchTopic& topic, const wire::FetchRequest::FetchPartition& asked,
           FetchPart& part);

  // Tells the parts what has changed. Returns false unless the request has the same partitions in the same
  // cyclic order, and goes back in none; the list is of no further use then.
  bool repeat(const Setting& setting, const wire::FetchRequest& message);

  // Names every partition once. `files` get those records that are to be added.
  void answer(wire::FetchResponse& response, std::vector<net::FilePart>& files);

  // After answer(). An idle connection must not hold much memory.
  bool is_worth_keeping() const { return entries_.capacity() <= kMostKept && !has_repetitions_; }

  FetchParts parts;  // between two fetches

 private:
  static constexpr size_t kMostKept = 4096;

  struct Topic {
    std::string name;
    Uuid id;
    bool is(const wire::FetchRequest::FetchTopic& asked) const {
      return id == asked.topic_id && name == asked.topic;
    }
  };
  struct Entry {
    size_t topic;
    int32_t partition;
    replica::FetchedPartition::Ask ask;
    FetchPart* part;
    size_t member = 0;  // of the part
  };

  void find_members();

  const Setting setting_;
  bool knows_members_ = false;
  bool has_repetitions_ = false;
  std::vector<Topic> topics_;
  std::vector<Entry> entries_;
};

}  // namespace tributary::broker
