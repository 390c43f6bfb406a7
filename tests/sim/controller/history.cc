#include "sim/controller/history.h"

#include "sim/controller/run.h"

namespace tributary::sim {

using control::BrokerImage;
using control::Image;
using control::ImagePtr;
using control::TopicImage;
using control::TopicPtr;
using wire::ErrorCode;

void ControllerHistory::fail(const std::string& why) const {
  run_.fail(fmt::format("offset {}: {}", newest_->offset(), why));
}

uint64_t ControllerHistory::number_of(const ImagePtr& image) const {
  const auto known = image ? images_.find(image->offset()) : images_.end();
  return known == images_.end() || known->second->same_state(*image) ? 0 : 1;
}

void ControllerHistory::add(const ImagePtr& image) {
  if (image->offset() <= newest_->offset()) return;
  images_[image->offset()] = image;
  const ImagePtr before = std::exchange(newest_, image);
  check_brokers(*before, *image);
  check_topics(*before, *image);
}

// ---- what brokers and clients do

void ControllerHistory::note_process(const Uuid& incarnation, bool has_all_records) {
  if (has_all_records) complete_processes_.insert(incarnation);
}

void ControllerHistory::note_proposal(const wire::AlterPartitionRequest& request) {
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      auto& members = proposals_[{topic.topic_id, partition.partition_index, partition.partition_epoch}];
      for (const auto& member : partition.new_isr_with_epochs)
        members.emplace(member.broker_id, member.broker_epoch);
    }
  }
}

void ControllerHistory::note_deletion(std::string_view name, const Uuid& id) {
  if (id.is_zero()) deleted_names_.emplace(name);
  deleted_ids_.insert(id);
}

// ---- brokers and topics

void ControllerHistory::check_brokers(const Image& before, const Image& after) {
  const auto lose = [this](NodeId id) {
    for (auto& [partition, copies] : copies_) copies.lose(id);
  };
  for (const auto& [id, broker] : before.brokers()) {
    if (!after.find_broker(id)) lose(id);  // an operator said that it will not come back
  }
  for (const auto& [id, broker] : after.brokers()) {
    const auto known = before.find_broker(id);
    if (known == broker) continue;
    if (known && known->epoch == broker->epoch) {
      if (known->fenced && !broker->fenced && !run_.knows_its_registration(*broker))
        fail(fmt::format("broker {} is unfenced before it has its registration", raw(id)));
      continue;
    }
    if (!broker_epochs_.insert(broker->epoch).second || broker->epoch < *broker_epochs_.rbegin())
      fail(fmt::format("broker {} gets the epoch {} of another", raw(id), broker->epoch));
    if (!broker->fenced) fail(fmt::format("broker {} registers and is not fenced", raw(id)));
    if (!complete_processes_.contains(broker->incarnation)) lose(id);
  }
  if (after.next_producer_id() < before.next_producer_id()) fail("producer ids are given out again");
}

void ControllerHistory::check_topics(const Image& before, const Image& after) {
  Image::for_each_topic_change(before, after, [&](const TopicPtr& old, const TopicPtr& topic) {
    if (!topic && !deleted_ids_.contains(old->id) && !deleted_names_.contains(old->name))
      fail(fmt::format("topic {} is gone, and nobody has deleted it", old->name));
    if (!old && !topic_ids_.insert(topic->id).second)
      fail(fmt::format("topic {} has the id of another", topic->name));
  });
  after.for_each_topic([&](const TopicPtr& topic) {
    const TopicPtr old = before.find_topic(topic->id);
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const bool is_new = !old || i >= old->partitions.size();
      if (is_new) check_placement(before, *topic, i);
      check_change(after, *topic, i, is_new ? control::PartitionImage{} : old->partitions[i]);
      check_state(after, *topic, i);
    }
  });
}

// Replicas that the controller places are in different racks as long as there are enough of them.
void ControllerHistory::check_placement(const Image& before, const TopicImage& topic, size_t index) {
  if (!topic.name.starts_with("placed")) return;
  std::set<std::optional<std::string>> racks, used;
  for (const auto& [id, broker] : before.brokers()) racks.insert(broker->rack);
  const auto& replicas = topic.partitions[index].replicas;
  for (const NodeId replica : replicas) used.insert(before.find_broker(replica)->rack);
  if (used.size() < std::min(replicas.size(), racks.size()))
    fail(fmt::format("{}-{} has {} replicas in {} of {} racks", topic.name, index, replicas.size(),
                     used.size(), racks.size()));
}

// ---- answers

void ControllerHistory::check_answer(const wire::BrokerRegistrationResponse& response) {
  if (response.error_code == ErrorCode::kNone && !broker_epochs_.contains(response.broker_epoch))
    fail(fmt::format("the broker epoch {} is given out and not committed", response.broker_epoch));
}

void ControllerHistory::check_answer(const wire::AlterPartitionResponse& response) {
  for (const auto& topic : response.topics) {
    const TopicPtr known = newest_->find_topic(topic.topic_id);
    for (const auto& partition : topic.partitions) {
      if (!known || partition.error_code != ErrorCode::kNone) continue;
      const auto& now = known->partitions.at(static_cast<size_t>(partition.partition_index));
      if (partition.partition_epoch > now.partition_epoch)
        fail(fmt::format("an ISR of {} is confirmed and not committed", known->name));
    }
  }
}

void ControllerHistory::check_answer(const wire::CreateTopicsResponse& response) {
  for (const auto& topic : response.topics) {
    if (topic.error_code == ErrorCode::kNone && !topic_ids_.contains(topic.topic_id))
      fail(fmt::format("topic {} is confirmed and not committed", topic.name));
  }
}

void ControllerHistory::check_answer(const wire::AllocateProducerIdsResponse& response) {
  if (response.error_code != ErrorCode::kNone) return;
  const int64_t first = response.producer_id_start;
  if (!producer_ids_.insert(first).second || first + response.producer_id_len > newest_->next_producer_id())
    fail(fmt::format("the producer ids from {} on may be given out twice", first));
}

void ControllerHistory::check_answer(const wire::FindFoundersResponse& response) {
  const int32_t id = response.offered_node_id;
  if (id >= 0 && (!offered_ids_.insert(id).second || newest_->find_broker(NodeId{id})))
    fail(fmt::format("the node id {} is offered twice", id));
}

}  // namespace tributary::sim
