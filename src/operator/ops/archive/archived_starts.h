// The start offsets of share groups, from the records of __share_group_state.
//
// A tombstone there does not tell whether the offset was deleted or its topic. But before the first, the
// group writes into __consumer_offsets that it is deleting the topic's offsets.
#pragma once
#include "archive/archived_offsets.h"

namespace tributary::ops {

class ArchivedStarts {
 public:
  // Both take the batches of a partition in their order. The order of the two topics does not matter.
  Status take_states(const wire::BatchView& batch);
  Status take_groups(const wire::BatchView& batch);

  // States name topics only by id. A topic that neither `names` nor the groups know has its id as its name.
  using TopicNames = std::map<Uuid, std::string>;
  std::map<std::string, ArchivedOffsets::Group> groups(TopicNames names) const;

 private:
  struct Start {
    ArchivedOffsets::Commit commit = {};
    bool has_tombstone = false;
  };
  struct Group {
    std::map<std::pair<Uuid, int32_t>, Start> starts;
    std::map<Uuid, bool> has_deleted;  // by topic, since the group itself was last deleted
    bool was_deleted = false;
  };
  void take_state(const wire::RecordView& record, TimestampMs time);
  void take_group(const wire::RecordView& record);

  std::map<std::string, Group> groups_;
  TopicNames names_;
};

}  // namespace tributary::ops
