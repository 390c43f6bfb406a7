// Replays metadata records into images. Only this code knows what the records mean. One thread (control).
#pragma once
#include <map>
#include <optional>
#include <unordered_map>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/control/image.h"

namespace tributary::control {

struct ReplayOptions {
  // If this is false, publishing an image that has access rules fails with kUnsupported.
  bool accepts_rules = false;
};

class ImageBuilder {
 public:
  explicit ImageBuilder(ReplayOptions options);
  // Continues after `image`.
  ImageBuilder(ReplayOptions options, const Image& image);

  // Forgets everything. The next records come from a snapshot or the start of the log.
  void reset();
  // Replays one record. kUnsupported: this version does not know its type or version, which the text names.
  // kCorruption: the record does not fit the records before it. After an error the builder must not be used
  // any more.
  Status apply(ByteView value);
  // The level stands in control records, which the quorum reads.
  void set_kraft_version(int16_t level);
  // Returns the current state as the revision at `offset`. Within a metadata transaction (KIP-868), this is
  // the state before the transaction.
  Result<ImagePtr> publish(Offset offset, LeaderEpoch epoch);

  // True if there were records since the last publish() other than NoOpRecord, which controllers write to
  // show that they are alive.
  bool has_news() const { return has_news_; }
  bool in_transaction() const { return before_transaction_.has_value(); }

 private:
  struct Handlers;

  TopicImage* edit_topic(const Uuid& id);
  void put_topic(std::shared_ptr<TopicImage> topic);
  void place_waiting(TopicImage& topic);
  void count(const PartitionImage& partition, int64_t sign);  // adds to or subtracts from the brokers' load
  std::shared_ptr<BrokerImage> copy_broker(NodeId id) const;
  void put_broker(NodeId id, std::shared_ptr<const BrokerImage> broker);
  void put_config(const ConfigResource& resource, std::string_view name,
                  std::optional<std::string_view> value);

  ReplayOptions options_;
  Image state_;
  std::optional<Image> before_transaction_;
  // Topics created or copied since the last publish(). Nobody else sees them, so they are changed in place.
  std::unordered_map<Uuid, std::shared_ptr<TopicImage>, UuidHash> open_topics_;
  // Partitions whose record came before that of the partition with the next lower number.
  std::map<std::pair<Uuid, int32_t>, PartitionImage> waiting_;
  int16_t kraft_version_ = 0;
  bool has_news_ = true;
};

}  // namespace tributary::control
