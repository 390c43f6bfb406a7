// Drives a gathered partition on its shard: reads the positions of its sources from the log, and writes the
// records that they have kept at the end of each turn. One object serves one term as leader.
#pragma once
#include <functional>
#include <map>
#include <string>

#include "shard/shard.h"
#include "tributary/link/gather.h"
#include "tributary/net/while_alive.h"

namespace tributary::broker {

class Gathering {
 public:
  // All arguments must outlive this object, and the partition must be the leader.
  Gathering(Shard& shard, replica::Partition& partition, link::GatherTools& tools);

  // Fails with kExists if another flow has the source. `begin` is called when the position of the source is
  // known. `set_back` is called whenever its records could not be written; they are fetched again after a
  // back-off.
  struct Calls {
    std::function<void(link::GatherSource&)> begin;
    std::function<void(const std::string& why)> set_back;
  };
  Status add(const link::SourceKey& source, std::shared_ptr<const link::GatherFlow> flow,
             link::GatherCounters& counters, Calls calls);
  void remove(const link::SourceKey& source);
  bool empty() const { return calls_.empty(); }
  // To be called when a source has received a response.
  void flush_soon();

  // See GatherPartition. The source must have begun.
  std::optional<Offset> translate(const link::SourceKey& source, Offset offset) const {
    return gather_.translate(source, offset);
  }
  // `found` is called later, with null if the log cannot be read. It is not called if this object is
  // destroyed before.
  using Found = std::function<void(std::optional<Offset>)>;
  void search(const link::SourceKey& source, Offset offset, Found found);

  // See GatherPartition::first_record_of_others(). Returns -1 while the log is searched.
  Offset first_record_of_others(const link::SourceNames& topics);

  // Returns where the log ends if it has all that was gathered so far, and otherwise -1.
  Offset written_end() const { return flush_due_ ? -1 : partition_.log().end_offset(); }

 private:
  void read_on();
  void search_on(std::shared_ptr<link::OffsetSearch> search, Found found);
  void flush();
  void say(const Error& error) const;

  Shard& shard_;
  replica::Partition& partition_;
  link::GatherPartition gather_;
  std::map<link::SourceKey, std::pair<link::GatherSource*, Calls>> calls_;
  bool flush_due_ = false;
  bool seeks_first_record_ = false;
  net::TimerQueue::Handle wake_;
  net::WhileAlive while_alive_;
};

}  // namespace tributary::broker
