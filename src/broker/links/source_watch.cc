#include "links/source_watch.h"

#include <spdlog/spdlog.h>

namespace tributary::broker {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

// Only another broker can name the successor of one that hangs. A slow source gets more time.
constexpr milliseconds kShortestWatchTimeout{5'000}, kLongestWatchTimeout{30'000};
constexpr milliseconds kShortestRest{100};
constexpr milliseconds kWhileHeld{1'000}, kSoon{1'000};
constexpr size_t kFewTopics = 500;  // it is cheap to ask each time whether they have become copies
constexpr milliseconds kDetailsEvery{30'000};

std::vector<Endpoint> addresses_of(const link::LinkDefinition& link, const link::SourceCatalog* source) {
  std::vector<Endpoint> addresses;
  addresses.reserve(link.bootstrap.size());
  for (const std::string& address : link.bootstrap) addresses.push_back(parse_endpoint(address).value());
  if (source == nullptr) return addresses;
  for (const auto& [id, broker] : source->brokers) addresses.push_back({"", broker.host, broker.port});
  return addresses;
}

// Keeps known leaders that are newer: a broker without contact to its controllers reports outdated ones.
void keep_newer(const link::SourceCatalog& known, link::SourceCatalog& told) {
  for (auto& [name, topic] : told.topics) {
    const auto before = known.topics.find(name);
    if (before == known.topics.end() || before->second.id != topic.id) continue;
    const size_t both = std::min(before->second.partitions.size(), topic.partitions.size());
    for (size_t i = 0; i < both; ++i) {
      if (before->second.partitions[i].epoch > topic.partitions[i].epoch)
        topic.partitions[i] = before->second.partitions[i];
    }
  }
}

}  // namespace

SourceWatch::SourceWatch(const net::Peers& source, std::shared_ptr<const link::LinkDefinition> link,
                         std::function<void()> changed)
    : link_(std::move(link)),
      changed_(std::move(changed)),
      channel_(source.channel(fmt::format("link-{}", link_->name))),
      timer_(source.context),
      addresses_(addresses_of(*link_, nullptr)),
      timeout_(kShortestWatchTimeout),
      rest_(kShortestRest) {
  details_.emplace(channel_);
  metadata_request_.topics.reset();  // all
  metadata_request_.allow_auto_topic_creation = false;
  look();
}

SourceWatch::~SourceWatch() {
  while_alive_ = {};
  details_.reset();
  channel_->close();
}

void SourceWatch::request_metadata_refresh() {
  doubted_ = true;
  if (!looking_ && timer_.time_left() > rest_) look_in(rest_);
}

void SourceWatch::look_soon() {
  if (!looking_ && timer_.time_left() > kSoon) look_in(kSoon);
}

void SourceWatch::look_now() {
  wants_all_mirrors_ = true;
  if (!looking_) look_in({});
}

void SourceWatch::set_hurry(std::optional<milliseconds> pause) {
  hurry_ = pause;
  if (pause && !looking_ && timer_.time_left() > *pause) look_in(*pause);
}

void SourceWatch::set_refused(bool is_refused) {
  if (std::exchange(is_refused_, is_refused) != is_refused && is_refused) request_metadata_refresh();
}

void SourceWatch::want_configs(bool wanted) {
  if (std::exchange(configs_wanted_, wanted) == wanted || !wanted) return;
  details_due_ = {};
  request_metadata_refresh();
}

void SourceWatch::want_details(Details wanted) {
  const bool wants_more = !std::ranges::includes(wanted_.ends, wanted.ends) ||
                          !std::ranges::includes(wanted_.starts, wanted.starts) ||
                          !std::ranges::includes(wanted_.absent, wanted.absent);
  wanted_ = std::move(wanted);
  if (!wants_more) return;
  rest_ = kShortestRest;
  wants_more_ = true;
  request_metadata_refresh();
}

void SourceWatch::look_in(milliseconds wait) {
  timer_.after(wait, [this] {
    if (!looking_) look();
  });
}

void SourceWatch::look() {
  looking_ = true;
  look_began_ = steady_clock::now();
  channel_->call<wire::MetadataResponse>(
      address(), metadata_request_, timeout_.count(),
      while_alive_([this](const wire::MetadataResponse* answer) { take(answer); }));
}

void SourceWatch::take(const wire::MetadataResponse* answer) {
  timeout_ = std::clamp(
      answer == nullptr ? 2 * timeout_ : std::chrono::ceil<milliseconds>(4 * channel_->round_trip()),
      kShortestWatchTimeout, kLongestWatchTimeout);
  if (answer == nullptr) {
    ++turn_;
    fault_ = channel_->fault();
    return finish(false);
  }
  next_ = link::read_catalog(*answer);
  // A source that was away may have come back with older disks.
  if (catalog_ && fault_said_.empty()) keep_newer(*catalog_, next_);
  if (catalog_) {
    next_.hold = catalog_->hold;
    next_.incarnation = catalog_->incarnation;
    next_.archives = catalog_->archives;
  }
  topics_ = link::choose_topics(*link_, next_);
  const bool all = steady_clock::now() >= details_due_ || !next_.hold.value_or("").empty() || is_refused_;
  if (all) details_due_ = steady_clock::now() + kDetailsEvery;
  SourceDetails::Wanted wanted;
  wants_more_ = false;
  const bool all_mirrors =
      std::exchange(wants_all_mirrors_, false) || all || hurry_ || topics_.size() <= kFewTopics;
  std::ranges::copy_if(wanted_.absent, std::back_inserter(wanted.absent),
                       [this](const std::string& topic) { return !next_.topics.contains(topic); });
  for (const link::ChosenTopic& chosen : topics_) {
    link::SourceTopic& topic = next_.topics.at(chosen.topic);
    const link::SourceTopic* known = known_of(chosen.topic, topic.id);
    if (known != nullptr) {
      topic.configs = known->configs;
      topic.configs_fault = known->configs_fault;
      topic.defaults = known->defaults;
      topic.mirror = known->mirror;
      topic.order = known->order;
      topic.layout = known->layout;
      topic.ends = known->ends;
    }
    if (configs_wanted_ && (all || !topic.configs)) wanted.configs.push_back(chosen.topic);
    if (all_mirrors || known == nullptr || topic.mirror) wanted.mirrors.push_back(chosen.topic);
    if (wanted_.ends.contains(chosen.topic) && !topic.ends) wanted.ends.insert(chosen.topic);
    if (wanted_.starts.contains(chosen.topic)) wanted.starts.insert(chosen.topic);
  }
  wanted.hold = topics_.empty() || !wanted.absent.empty();  // a held source may lack the topics
  details_->ask(next_, address(), std::move(wanted), [this](bool all_answered) {
    fault_ = details_->fault();
    turn_ += !all_answered;
    finish(all_answered);
  });
}

const link::SourceTopic* SourceWatch::known_of(const std::string& topic, const Uuid& id) const {
  if (!catalog_) return nullptr;
  const auto known = catalog_->topics.find(topic);
  return known != catalog_->topics.end() && known->second.id == id ? &known->second : nullptr;
}

void SourceWatch::finish(bool answered) {
  looking_ = false;
  answers_ += answered;
  if (answered) read_at_ = look_began_;
  const bool has_news = fault_ != fault_said_ || (answered && tells_each_answer_);
  if (fault_ != fault_said_)
    fault_.empty() ? spdlog::info("link {}: the source is responding again", link_->name)
                   : spdlog::warn("link {}: {}", link_->name, fault_);
  fault_said_ = std::exchange(fault_, {});
  const milliseconds refresh(link_->metadata_refresh_ms);
  const bool changed = answered && (!catalog_ || *catalog_ != next_);
  const bool in_vain = !answered || (std::exchange(doubted_, false) && !changed);
  if (answered && in_vain) ++turn_;  // another broker may know more
  rest_ = in_vain ? std::min(2 * rest_, refresh) : kShortestRest;
  // A source whose brokers are all fenced is starting, and a plan leaves out much until it has done so.
  const bool is_held = answered && (!next_.hold.value_or("").empty() || is_refused_ || next_.brokers.empty());
  const milliseconds pause = std::min(refresh, hurry_.value_or(is_held ? kWhileHeld : refresh));
  look_in(!answered ? rest_ : wants_more_ || wants_all_mirrors_ ? std::min(rest_, pause) : pause);
  if (changed) {
    catalog_ = std::make_shared<const link::SourceCatalog>(std::move(next_));
    addresses_ = addresses_of(*link_, catalog_.get());
  }
  if (changed || has_news) changed_();
}

}  // namespace tributary::broker
