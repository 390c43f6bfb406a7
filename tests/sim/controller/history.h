// All that the controllers of a run have committed, image by image, and what must hold of it.
#pragma once
#include <map>
#include <set>

#include "sim/controller/copies.h"
#include "tributary/control/image.h"
#include "tributary/wire/messages/allocate_producer_ids.h"
#include "tributary/wire/messages/alter_partition.h"
#include "tributary/wire/messages/broker_registration.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/find_founders.h"

namespace tributary::sim {

class ControllerRun;

std::string to_text(const control::PartitionImage& partition);

class ControllerHistory {
 public:
  explicit ControllerHistory(ControllerRun& run) : run_(run) {}

  // The image of a node after each commit. The first one of each offset is checked.
  void add(const control::ImagePtr& image);
  // Equal images have equal numbers.
  uint64_t number_of(const control::ImagePtr& image) const;
  const control::ImagePtr& newest() const { return newest_; }
  const std::map<Offset, control::ImagePtr>& images() const { return images_; }
  // A replica has all that was ever acknowledged.
  bool has_complete_copy(const Uuid& topic, size_t partition) const {
    return !copies_.at({topic, static_cast<int32_t>(partition)}).empty();
  }

  // What brokers and clients do, so that it can be told from what nobody asked for.
  void note_process(const Uuid& incarnation, bool has_all_records);
  void note_proposal(const wire::AlterPartitionRequest& request);
  void note_deletion(std::string_view name, const Uuid& id);
  void note_unclean_election(std::string_view topic) { unclean_elections_.emplace(topic); }

  // What a controller answers must be committed, and not have been given to another.
  void check_answer(const wire::BrokerRegistrationResponse& response);
  void check_answer(const wire::AlterPartitionResponse& response);
  void check_answer(const wire::CreateTopicsResponse& response);
  void check_answer(const wire::AllocateProducerIdsResponse& response);
  void check_answer(const wire::FindFoundersResponse& response);
  template <typename Response>
  void check_answer(const Response&) {}

 private:
  using PartitionKey = std::pair<Uuid, int32_t>;
  // A state of a partition on which a leader based its proposal.
  using Base = std::tuple<Uuid, int32_t, int32_t>;

  void fail(const std::string& why) const;
  void check_brokers(const control::Image& before, const control::Image& after);
  void check_topics(const control::Image& before, const control::Image& after);
  void check_placement(const control::Image& before, const control::TopicImage& topic, size_t index);

  // partition_checks.cc
  void check_state(const control::Image& image, const control::TopicImage& topic, size_t index);
  void check_change(const control::Image& image, const control::TopicImage& topic, size_t index,
                    const control::PartitionImage& before);
  void check_members(const control::Image& image, const control::TopicImage& topic, size_t index,
                     const control::PartitionImage& before);
  void check_election(const control::Image& image, const control::TopicImage& topic, size_t index,
                      const control::PartitionImage& before);

  ControllerRun& run_;
  std::map<Offset, control::ImagePtr> images_;
  control::ImagePtr newest_ = std::make_shared<control::Image>();

  std::set<Uuid> complete_processes_;
  std::map<Base, std::set<std::pair<int32_t, int64_t>>> proposals_;  // the members with their epochs
  std::set<std::string, std::less<>> deleted_names_, unclean_elections_;
  std::set<Uuid> deleted_ids_;

  std::map<PartitionKey, CompleteCopies> copies_;
  std::set<Uuid> topic_ids_;
  std::set<int64_t> broker_epochs_, producer_ids_;
  std::set<int32_t> offered_ids_;
};

}  // namespace tributary::sim
