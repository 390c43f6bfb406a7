// Which topics the members of a consumer group read, by name or by regular expression.
#include <ranges>

#include "consumer/assignors.h"
#include "consumer/consumer_group.h"
#include "tributary/base/name_patterns.h"

namespace tributary::group {

void ConsumerGroup::count(const Profile& profile, int change) {
  count_topics(profile.topics, change);
  if (!profile.regex.empty()) add_to_count(regexes_, profile.regex, change);
  if (profile.assignor) add_to_count(assignors_, *profile.assignor, change);
  if (!profile.classic) return;
  classic_members_ += change;
  for (const auto& [name, metadata] : profile.classic->protocols)
    add_to_count(classic_protocols_, name, change);
}

void ConsumerGroup::count_topics(const Names& topics, int change) {
  for (const std::string& topic : topics) topics_changed_ |= add_to_count(topics_, topic, change);
}

void ConsumerGroup::members_left() {
  drop_unused_regexes();
  rehash();
}

// Returns true if the group's topics have changed.
bool ConsumerGroup::rehash() {
  if (!follow_cluster() && !topics_changed_) return false;
  topics_changed_ = false;
  const int64_t hash = hash_of(std::views::keys(topics_));
  return std::exchange(metadata_hash_, hash) != hash;
}

Checked<void> ConsumerGroup::check_regex(std::string_view regex) const {
  if (regex.empty() || regexes_.contains(regex)) return {};
  const auto pattern = NamePatterns::compile({std::string(regex)});
  if (pattern) return {};
  return refusal(ErrorCode::kInvalidRegularExpression, pattern.error().message);
}

// Searches the topics with the rights of a member that uses the expression. Returns true if it finds others.
bool ConsumerGroup::resolve(const std::string& regex, const RequestInfo& info) {
  constexpr int64_t kSearchPauseMs = 1000;
  if (regex.empty()) return false;
  const auto [at, is_new] = resolved_.try_emplace(regex);
  Resolved& resolved = at->second;
  const int64_t revision = environment_.revisions().names;
  if (resolved.revision == revision || environment_.monotonic_ms() < resolved.not_before_ms) return false;
  resolved.revision = revision;
  resolved.not_before_ms = environment_.monotonic_ms() + kSearchPauseMs;
  Names topics;
  if (const auto pattern = NamePatterns::compile({regex})) {
    environment_.for_each_topic([&](std::string_view topic) {
      if (pattern->match(topic) && (!info.may_describe || info.may_describe(topic)))
        topics.emplace_back(topic);
    });
  }
  if (!is_new && topics == resolved.topics) return false;
  count_topics(topics, 1);
  count_topics(resolved.topics, -1);
  resolved.topics = std::move(topics);
  write_regex(regex, &resolved);
  return true;
}

void ConsumerGroup::drop_unused_regexes() {
  std::erase_if(resolved_, [this](const auto& one) {
    if (regexes_.contains(one.first)) return false;
    count_topics(one.second.topics, -1);
    write_regex(one.first, nullptr);
    return true;
  });
}

const Names& ConsumerGroup::matches_of(std::string_view regex) const {
  static const Names kNone;
  const auto found = resolved_.find(regex);
  return found == resolved_.end() ? kNone : found->second.topics;
}

// The target may be older than the subscription. A topic that this broker does not know is left to the next
// target: the broker's metadata may be behind that of the last coordinator.
Slots ConsumerGroup::subscribed(const ModernMember& member, Slots slots) const {
  if (target_epoch_ == epoch_) return slots;
  const Names& matches = matches_of(member.profile.regex);
  std::erase_if(slots, [&](const Slot& slot) {
    const std::string_view topic = environment_.topic_name(slot.source);
    return !topic.empty() && !std::ranges::binary_search(member.profile.topics, topic) &&
           !std::ranges::binary_search(matches, topic);
  });
  return slots;
}

// The one that most members ask for, or else the broker's first.
std::string_view ConsumerGroup::assignor() const {
  return *std::ranges::max_element(config_.assignors, {}, [this](const std::string& name) {
    const auto votes = assignors_.find(name);
    return votes == assignors_.end() ? 0 : votes->second;
  });
}

std::vector<Slots> ConsumerGroup::assign(std::span<ModernMember* const> members) const {
  Subscriptions group;
  std::map<std::tuple<const Names&, const std::string&>, size_t> audiences;
  std::map<std::string_view, std::vector<size_t>> readers;
  for (const ModernMember* member : members) {
    const Profile& profile = member->profile;
    const auto [at, is_new] =
        audiences.try_emplace(std::tie(profile.topics, profile.regex), audiences.size());
    group.members.push_back({member, at->second});
    if (!is_new) continue;
    for (const std::string& topic : profile.topics) readers[topic].push_back(at->second);
    for (const std::string& topic : matches_of(profile.regex)) {
      if (!std::ranges::binary_search(profile.topics, topic)) readers[topic].push_back(at->second);
    }
  }
  group.audiences = audiences.size();
  for (auto& [topic, of_topic] : readers) {
    const int32_t partitions = environment_.partition_count(topic);
    if (partitions > 0)
      group.topics.push_back({environment_.topic_id(topic), partitions, std::move(of_topic)});
  }
  return assignor() == "range" ? assign_ranges(group) : assign_uniform(group);
}

}  // namespace tributary::group
