#include "controller/mutation_quotas.h"

#include "tributary/control/quotas.h"

namespace tributary::broker {
namespace {

constexpr int16_t kCreateTopicsRefusedSince = 6, kCreatePartitionsRefusedSince = 3,
                  kDeleteTopicsRefusedSince = 5;
constexpr size_t kMostBuckets = 10'000;  // beyond them, the new client ids of a user share one

template <typename Item>
Item& add_throttled(std::vector<Item>& items, std::string_view topic) {
  Item& item = items.emplace_back();
  item.name = topic;
  item.error_code = wire::ErrorCode::kThrottlingQuotaExceeded;
  item.error_message = "The controller_mutation_rate quota is exceeded; try again later.";
  return item;
}

}  // namespace

bool MutationCharge::admit(std::string_view topic, int64_t partitions) {
  if (!bucket_ || partitions <= 0) return true;
  if (may_refuse_ && bucket_->pause_ms(per_second_, now_ms_) > 0) return !(has_refused_ = true);
  bucket_->take(static_cast<double>(partitions), per_second_, now_ms_);
  charged_[std::string(topic)] += partitions;
  return true;
}

void MutationCharge::refund(std::string_view topic) {
  const auto found = charged_.find(topic);
  if (found == charged_.end()) return;
  bucket_->take(-static_cast<double>(std::exchange(found->second, 0)), per_second_, now_ms_);
}

int32_t MutationCharge::pause_ms() const {
  const bool is_paused = bucket_ && (has_refused_ || (!may_refuse_ && !charged_.empty()));
  return is_paused ? static_cast<int32_t>(bucket_->pause_ms(per_second_, now_ms_)) : 0;
}

wire::CreateTopicsResponse MutationCharge::take_throttled(wire::CreateTopicsRequest& request, int16_t version,
                                                          const control::Image& image,
                                                          int64_t default_partitions) {
  may_refuse_ = version >= kCreateTopicsRefusedSince;
  wire::CreateTopicsResponse refused;
  std::erase_if(request.topics, [&](const auto& topic) {
    const int64_t asked = topic.num_partitions == -1 ? default_partitions : topic.num_partitions;
    if (image.find_topic(topic.name) ||
        admit(topic.name, topic.assignments.empty() ? asked : std::ssize(topic.assignments)))
      return false;
    add_throttled(refused.topics, topic.name);
    return true;
  });
  return refused;
}

wire::CreatePartitionsResponse MutationCharge::take_throttled(wire::CreatePartitionsRequest& request,
                                                              int16_t version, const control::Image& image,
                                                              int64_t) {
  may_refuse_ = version >= kCreatePartitionsRefusedSince;
  wire::CreatePartitionsResponse refused;
  std::erase_if(request.topics, [&](const auto& topic) {
    const control::TopicPtr known = image.find_topic(topic.name);
    if (!known || admit(topic.name, topic.count - std::ssize(known->partitions))) return false;
    add_throttled(refused.results, topic.name);
    return true;
  });
  return refused;
}

wire::DeleteTopicsResponse MutationCharge::take_throttled(wire::DeleteTopicsRequest& request, int16_t version,
                                                          const control::Image& image, int64_t) {
  may_refuse_ = version >= kDeleteTopicsRefusedSince;
  wire::DeleteTopicsResponse refused;
  const auto is_throttled = [&](const control::TopicPtr& known) {
    if (!known || admit(known->name, std::ssize(known->partitions))) return false;
    add_throttled(refused.responses, known->name).topic_id = known->id;
    return true;
  };
  std::erase_if(request.topic_names,
                [&](std::string_view name) { return is_throttled(image.find_topic(name)); });
  std::erase_if(request.topics, [&](const auto& topic) {
    return is_throttled(topic.name ? image.find_topic(*topic.name) : image.find_topic(topic.topic_id));
  });
  return refused;
}

MutationQuotas::MutationQuotas(const config::Values& values)
    : window_{values.get_long("controller.quota.window.num"),
              values.get_long("controller.quota.window.size.seconds") * 1000},
      own_users_(values) {}

MutationCharge MutationQuotas::charge_of(const control::ImagePtr& image, const security::Principal& principal,
                                         std::string_view client_id, int64_t now_ms) {
  if (!image_ || !control::have_same_quotas(*image_, *image)) table_ = control::read_quotas(*image);
  image_ = image;
  auto match = own_users_.find_quota(table_, security::QuotaKind::kMutations, principal.name(), client_id);
  if (!match) return {};
  if (buckets_.size() >= sweep_at_) {
    std::erase_if(buckets_, [&](const auto& entry) { return entry.second->is_idle(now_ms); });
    sweep_at_ = 2 * buckets_.size() + 1;
  }
  if (buckets_.size() >= kMostBuckets && !buckets_.contains(match->group)) match->group.client_id.reset();
  auto& bucket = buckets_[match->group];
  if (!bucket) bucket = std::make_shared<security::TokenBucket>(window_);
  return {bucket, match->value, now_ms};
}

}  // namespace tributary::broker
