#include "declarations/declaration_keeper.h"

#include <spdlog/spdlog.h>

#include "cluster/remote_controller.h"
#include "tributary/base/assert.h"
#include "tributary/base/backoff.h"
#include "tributary/config/resolve.h"
#include "tributary/control/tiered_requests.h"

namespace tributary::broker {
namespace {

constexpr int64_t kShortestRestMs = 100, kLongestRestMs = 1000;
constexpr int64_t kRestPerWork = 10;  // the metadata may change all the time
constexpr int64_t kFirstRetryMs = 500, kLastRetryMs = 30'000;
constexpr size_t kMostLoggedCreations = 20;
constexpr const char* kUnrecorded = "declarations_unrecorded";

bool is_unanswered(const declared::Outcomes::value_type& named) {
  return named.second.error == wire::ErrorCode::kNotController ||
         named.second.error == wire::ErrorCode::kRequestTimedOut;
}

}  // namespace

void DeclarationKeeper::start(DeclarationsPtr declarations, control::ImagePtr image) {
  if (!declarations) declarations = std::make_shared<const config::Declarations>();
  if (!config::has_role(*node_.values, "broker")) {
    if (declarations->size() > 0)
      spdlog::info(
          "this node is a dedicated controller and ignores topics, users, acls and quotas; declare them in "
          "the brokers' configuration files");
    return;
  }
  const Inputs inputs{std::move(declarations), std::move(image), node_.values};
  Lock lock(mutex_);
  inputs_ = inputs;
  lock.unlock();
  declared::Facts facts =
      declared::facts_of(*inputs.declarations, *inputs.image, *inputs.values, node_.node_id);
  if (inputs.declarations->size() == 0 && facts.marks.empty()) return;
  if (inputs.image->topic_count() == 0) report_.set_cluster_is_new();
  facts.brokers = INT32_MAX;  // not even this one runs yet
  declared::Plan plan = make_plan(*inputs.declarations, facts);
  std::erase_if(plan.differences, [](const auto& one) { return one.step != declared::Step::kCreate; });
  publish(inputs, plan);
  lock.lock();
  is_active_ = true;
  job_.run_now();
}

void DeclarationKeeper::reload(DeclarationsPtr declarations) {
  const Lock lock(mutex_);
  if (!inputs_.declarations) return;
  // The same reload may bring a link that would create these topics at once.
  std::set<std::string, std::less<>> names;
  for (const auto& [name, topic] : declarations->topics) names.insert(name);
  reserve(std::move(names));
  inputs_.declarations = std::move(declarations);
  is_active_ = is_active_ || inputs_.declarations->size() > 0;
  if (is_active_) job_.run_now();
}

void DeclarationKeeper::follow(control::ImagePtr image) {
  const Lock lock(mutex_);
  inputs_.image = std::move(image);
  inputs_.values = node_.values;
  if (rests_until_ms_ != INT64_MAX)
    job_.run_after(std::chrono::milliseconds(rests_until_ms_ - cluster_.member->now_ms()));
}

void DeclarationKeeper::stop() {
  {
    const Lock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  job_.stop();
  if (channel_) channel_->close();
}

void DeclarationKeeper::run() {
  Lock lock(mutex_);
  if (seen_.declarations != inputs_.declarations) retry_at_ms_ = retry_after_ms_ = 0;
  seen_ = inputs_;
  rests_until_ms_ = INT64_MAX;
  lock.unlock();
  const int64_t began = cluster_.member->now_ms();
  const bool has_work = compare(seen_);
  const int64_t ended = cluster_.member->now_ms();
  const int64_t rest = std::clamp<int64_t>(kRestPerWork * (ended - began), kShortestRestMs, kLongestRestMs);
  lock.lock();
  rests_until_ms_ = ended + rest;
  if (has_work || seen_ != inputs_) job_.run_after(std::chrono::milliseconds(rest));
}

bool DeclarationKeeper::compare(const Inputs& inputs) {
  const control::Image& image = *inputs.image;
  note_brokers(image);
  // The image of a fenced broker may be old.
  if (!running_.contains(node_.node_id) || !cluster_.member->is_registered_in(image)) return false;
  declared::Facts facts = declared::facts_of(*inputs.declarations, image, *inputs.values, node_.node_id);
  facts.marks.merge(marks_);
  passwords_.fill(facts, *inputs.declarations, image, [this] { return !stopping_; });
  if (stopping_) return false;
  const declared::Plan plan = make_plan(*inputs.declarations, facts);
  marks_ = plan.marks;
  const bool may_ask = cluster_.member->now_ms() >= retry_at_ms_;
  // The marks come first: whoever sees a healthy cluster may delete something at once.
  const bool has_marks = may_ask && keep_marks(image);
  publish(inputs, plan);
  if (may_ask) create(plan, image, facts.default_replicas);
  return !has_marks ||
         std::ranges::count(plan.differences, declared::Step::kCreate, &declared::Difference::step) > 0;
}

void DeclarationKeeper::note_brokers(const control::Image& image) {
  std::set<NodeId> running;
  for (const auto& [id, broker] : image.brokers())
    if (broker->active()) running.insert(id);
  if (running == running_) return;
  running_ = std::move(running);
  running_since_ms_ = cluster_.member->now_ms();
  retry_at_ms_ = retry_after_ms_ = 0;
}

void DeclarationKeeper::publish(const Inputs& inputs, const declared::Plan& plan) {
  report_.update(inputs.declarations->size(), plan, refusals_);
  std::set<std::string, std::less<>> coming;
  for (const declared::Difference& one : plan.differences) {
    if (one.subject == declared::Subject::kTopic &&
        (one.step == declared::Step::kCreate || one.step == declared::Step::kWait))
      coming.insert(one.name);
  }
  const Lock lock(mutex_);
  if (inputs.declarations == inputs_.declarations) reserve(std::move(coming));
}

void DeclarationKeeper::reserve(std::set<std::string, std::less<>> topics) {
  net::post(node_.control, [this, topics = std::move(topics)]() mutable {
    cluster_.remote_controller->reserve_topics(std::move(topics));
  });
}

void DeclarationKeeper::create(const declared::Plan& plan, const control::Image& image,
                               int32_t default_replicas) {
  const int64_t settled_ms = node_.is_single_node ? INT64_MAX : cluster_.member->now_ms() - running_since_ms_;
  std::vector<const declared::Difference*> due;
  DeclarationReport::Refusals refusals;
  for (const declared::Difference& one : plan.differences) {
    if (one.step != declared::Step::kCreate) continue;
    if (!one.topic ||
        settled_ms >= declared::settling_ms(image, one.topic->replicas.value_or(default_replicas))) {
      due.push_back(&one);
    } else {
      refusals.insert(refusals_.extract(one.title()));
    }
  }
  size_t created = 0;
  const Status sent = carry_out(
      due, [this](declared::AnyCall& call) { return send(call); },
      [&](const declared::Difference& one, const declared::Outcome& outcome) {
        if (!outcome.is_done()) refusals[one.title()] = outcome.text();
        if (outcome.error == wire::ErrorCode::kNone && ++created <= kMostLoggedCreations)
          spdlog::info("{}: created {}", one.where, one.title());
      });
  if (created > kMostLoggedCreations)
    spdlog::info("created {} more declarations", created - kMostLoggedCreations);
  if (!sent && !stopping_) spdlog::warn("cannot create the declarations yet: {}", sent.error().message);
  if (!sent || (!due.empty() && !refusals.empty())) back_off();
  refusals_ = std::move(refusals);
}

bool DeclarationKeeper::keep_marks(const control::Image& image) {
  constexpr int8_t kSet = 0, kDelete = 1;
  std::set<NodeId> registered;
  for (const auto& [id, broker] : image.brokers()) registered.insert(id);
  const auto changes =
      declared::store_marks(marks_, node_.node_id, registered, declared::broker_defaults(image));
  if (!changes.empty()) {
    declared::AnyCall call = declared::SettingsCall{};
    auto& resource = std::get<declared::SettingsCall>(call).request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(control::ResourceType::kBroker);
    for (const auto& [key, value] : changes)
      resource.configs.push_back({key, value ? kSet : kDelete, value, {}});
    auto outcomes = send(call);
    if (outcomes && !(*outcomes)[""].is_done())
      node_.problems.raise({kUnrecorded, "",
                            "the cluster cannot record which declarations exist, so a restart would recreate "
                            "those that were deleted: " +
                                (*outcomes)[""].text(),
                            HealthProblem::Severity::kWarning});
    if (!outcomes || !(*outcomes)[""].is_done()) return back_off(), false;
  }
  node_.problems.clear(kUnrecorded);
  return true;
}

void DeclarationKeeper::back_off() {
  retry_after_ms_ = next_pause(retry_after_ms_, kFirstRetryMs, kLastRetryMs);
  retry_at_ms_ = cluster_.member->now_ms() + retry_after_ms_;
}

// Never repeats a request: the next round plans on a newer image.
template <typename Call>
void DeclarationKeeper::ask_controller(Call& call) {
  const auto controller = cluster_.member->controller();
  if (!controller) return answer(fail(Errc::kBusy, "there is no active controller"));
  declared::Outcomes refused;
  if constexpr (std::is_same_v<Call, declared::TopicsCall>) {
    wire::Arena arena;
    if (const control::ImagePtr image = cluster_.member->image_under_kafka())
      refused = declared::outcomes_of(control::refuse_tiered(*image, call.request, arena));
  }
  if (!channel_) channel_ = cluster_.member->make_channel("declarations");
  channel_->call<typename Call::Response>(*controller, call.request, declared::kRequestTimeoutMs,
                                          [this, refused](const auto* response) {
                                            if (response == nullptr)
                                              return answer(fail(Errc::kBusy, channel_->fault()));
                                            declared::Outcomes all = declared::outcomes_of(*response);
                                            if (std::ranges::any_of(all, is_unanswered))
                                              return answer(fail(Errc::kBusy, "the controller has changed"));
                                            all.insert(refused.begin(), refused.end());
                                            answer(std::move(all));
                                          });
}

Result<declared::Outcomes> DeclarationKeeper::send(declared::AnyCall& call) {
  net::post(node_.control,
            [this, &call] { std::visit([this](auto& one) { this->ask_controller(one); }, call); });
  Lock lock(mutex_);
  changed_.wait(lock, [this]() REQUIRES(mutex_) { return stopping_ || answer_.has_value(); });
  if (stopping_) return fail(Errc::kCancelled, "the broker is stopping");
  return *std::exchange(answer_, std::nullopt);
}

void DeclarationKeeper::answer(Result<declared::Outcomes> outcomes) {
  const Lock lock(mutex_);
  TRIBUTARY_ASSERT(!answer_, "the job would get the answer to another call");
  answer_.emplace(std::move(outcomes));
  changed_.notify_all();
}

}  // namespace tributary::broker
