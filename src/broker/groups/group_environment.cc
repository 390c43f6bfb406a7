#include "groups/group_environment.h"

#include "tributary/base/random.h"
#include "tributary/group/view.h"

namespace tributary::broker {

GroupEnvironment::GroupEnvironment(CoordinatorLog& log)
    : LogEnvironment(
          log, static_cast<wire::Codec>(log.shard().values().get_int("offsets.topic.compression.codec"))) {}

void GroupEnvironment::append_in(const group::Transaction& transaction, std::vector<group::Record> records,
                                 AppendDone done) {
  log_.append(std::move(records),
              {.codec = codec_,
               .producer_id = transaction.producer_id,
               .producer_epoch = transaction.producer_epoch,
               .base_sequence = 0,
               .transactional = true},
              std::move(done));
}

void GroupEnvironment::append_marker(const wire::EndTxnMarker& marker, AppendDone done) {
  log_.append_marker(marker, std::move(done));
}

void GroupEnvironment::load(const std::string& group, LoadDone done) {
  log_.read<group::View>(
      [group](group::View& view, int32_t partition) { return view.load(partition, group); }, std::move(done));
}

int32_t GroupEnvironment::partition_count(std::string_view topic) const {
  const auto found = shard_.image()->find_topic(topic);
  return found ? static_cast<int32_t>(found->partitions.size()) : 0;
}

Uuid GroupEnvironment::topic_id(std::string_view topic) const {
  const auto found = shard_.image()->find_topic(topic);
  return found ? found->id : Uuid{};
}

Uuid GroupEnvironment::random_id() {
  static thread_local Random random = Random::from_system();
  return Uuid::generate(random);
}

}  // namespace tributary::broker
