#include "links/tail_surveyor.h"

#include <fmt/format.h>

#include "shard/endpoint.h"

namespace tributary::broker {
namespace {

constexpr int16_t kSurveysByName = 12;
constexpr int32_t kSurveyedAtOnce = 1 << 20, kSurveyWaitMs = 500;
constexpr int64_t kSurveyTimeoutMs = 30'000, kFirstRecord = -2;
constexpr std::chrono::milliseconds kSurveyPause{200};

}  // namespace

TailSurveyor::TailSurveyor(Node& node, std::function<void()> finished)
    : node_(node), finished_(std::move(finished)), pause_(node.control) {}

TailSurveyor::~TailSurveyor() {
  while_alive_ = {};
  if (channel_) channel_->close();
}

void TailSurveyor::want(control::ImagePtr image, std::set<link::SurveyKey> wanted) {
  image_ = std::move(image);
  std::erase_if(results_, [&](const auto& one) { return !wanted.contains(one.first); });
  missing_ = std::move(wanted);
  std::erase_if(missing_, [this](const link::SurveyKey& key) { return results_.contains(key); });
  if (!key_ && !missing_.empty()) begin_next();
}

void TailSurveyor::begin_next() {
  survey_.reset();
  key_.reset();
  fault_.clear();
  if (missing_.empty()) return finished_();
  key_ = *missing_.begin();
  resume();
}

template <typename Response, typename Request>
void TailSurveyor::ask(const control::BrokerImage& leader, const Request& request, int16_t newest_version) {
  const control::EndpointImage* address = endpoint_on(leader, node_.inter_broker_listener);
  if (address == nullptr) return retry("its leader has no listener for brokers");
  std::shared_ptr<net::PeerChannel>& channel = channels_[leader.id];
  if (!channel) channel = node_.brokers().channel("link-failback-survey");
  channel_ = channel;
  channel_->call<Response>({address->listener, address->host, address->port}, request, kSurveyTimeoutMs,
                           while_alive_([this](const Response* answer) { take(answer); }),
                           Request::kMinVersion, newest_version);
}

void TailSurveyor::resume() {
  const control::TopicPtr topic = image_->find_topic(key_->topic);
  if (survey_ && !survey_->range()) results_.emplace(*key_, survey_->tail());
  if (!topic || results_.contains(*key_)) missing_.erase(*key_);
  if (!missing_.contains(*key_)) return begin_next();
  topic_ = topic->name;
  const auto leader = image_->find_broker(topic->partitions[static_cast<size_t>(key_->partition)].leader);
  if (!leader) return retry("it has no leader");
  if (!survey_) {
    start_request_ = {};
    start_request_.replica_id = -1;
    start_request_.timeout_ms = kSurveyTimeoutMs;
    start_request_.topics.emplace_back().name = topic_;
    start_request_.topics.back().partitions.push_back({key_->partition, -1, kFirstRecord, {}});
    return ask<wire::ListOffsetsResponse>(*leader, start_request_, wire::ListOffsetsRequest::kMaxVersion);
  }
  fetch_request_ = {};
  fetch_request_.max_wait_ms = kSurveyWaitMs;
  fetch_request_.min_bytes = 1;
  fetch_request_.max_bytes = kSurveyedAtOnce;
  fetch_request_.topics.emplace_back().topic = topic_;
  auto& partition = fetch_request_.topics.back().partitions.emplace_back();
  partition.partition = key_->partition;
  partition.fetch_offset = next_;
  partition.partition_max_bytes = kSurveyedAtOnce;
  ask<wire::FetchResponse>(*leader, fetch_request_, kSurveysByName);
}

void TailSurveyor::retry(std::string fault) {
  fault_ = fmt::format("cannot read {}-{}: {}", topic_, key_->partition, fault);
  pause_.after(kSurveyPause, [this] { resume(); });
}

void TailSurveyor::take(const wire::ListOffsetsResponse* answer) {
  if (answer == nullptr || answer->topics.empty() || answer->topics.front().partitions.empty())
    return retry(channel_->fault());
  const auto& start = answer->topics.front().partitions.front();
  if (start.error_code != wire::ErrorCode::kNone)
    return retry(std::string(wire::error_name(start.error_code)));
  survey_.emplace(link::Tail{key_->partition, std::min(start.offset, key_->end), key_->common, key_->end});
  if (survey_->range() && survey_->range()->from == key_->end) survey_->end_range();
  if (survey_->range()) next_ = survey_->range()->from;
  resume();
}

// Retention may delete records meanwhile. Then the survey begins again at the new start.
void TailSurveyor::take(const wire::FetchResponse* answer) {
  if (answer == nullptr || answer->responses.empty() || answer->responses.front().partitions.empty())
    return retry(channel_->fault());
  const auto& data = answer->responses.front().partitions.front();
  if (data.error_code == wire::ErrorCode::kOffsetOutOfRange) survey_.reset();
  if (data.error_code != wire::ErrorCode::kNone) return retry(std::string(wire::error_name(data.error_code)));
  const Offset before = next_;
  ByteView rest = data.records.value_or(ByteView{});
  for (auto batch = wire::BatchView::parse(rest); batch; batch = wire::BatchView::parse(rest)) {
    survey_->take(*batch);
    next_ = batch->next_offset();
    rest = rest.subspan(batch->size());
  }
  if (next_ <= before) return retry(fmt::format("no records have arrived from offset {} on", before));
  if (next_ >= survey_->range()->until) {
    survey_->end_range();
    if (survey_->range()) next_ = survey_->range()->from;
  }
  fault_.clear();
  resume();
}

}  // namespace tributary::broker
