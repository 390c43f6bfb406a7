#include "erasures/erasure_calls.h"

#include "archive/hold_watch.h"
#include "erasures/cluster_survey.h"
#include "erasures/copy_notes.h"
#include "erasures/disk_eraser.h"
#include "erasures/erasure_origins.h"
#include "erasures/erasure_rounds.h"
#include "erasures/selector_files.h"
#include "shard/audit_log.h"
#include "shard/shard.h"
#include "tables/table_writers.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

using reports::Erasure;
using reports::ErasureCall;
using reports::ErasureReply;
using reports::ErasureSelector;

constexpr size_t kMostEndedErasures = 2'000, kMostRunningErasures = 2'000;

// ---- for clients

Status check_erasable(const Access& access, const std::string& topic) {
  if (const auto fault = control::topic_name_fault(topic)) return fail(Errc::kInvalidArgument, *fault);
  if (control::is_internal_topic(topic) || topic.starts_with("_schemas"))
    return fail(Errc::kInvalidArgument,
                fmt::format("{} is an internal topic, whose records the brokers need", topic));
  if (access.topic_error(AclOperation::kRead, topic) == wire::ErrorCode::kNone &&
      access.whole_archive_error(topic) == wire::ErrorCode::kNone && access.authorize_erasure(topic))
    return {};
  return fail(
      Errc::kDenied,
      fmt::format(
          "an erasure needs READ on the topics {0} and @archive:{0}, and DELETE on @erase:{0}; an ACL "
          "for the topic * does not grant the last one",
          topic));
}

// A cluster that awaits recovery does not know yet which of its archived topics are copies.
Result<ErasureReply> list_topics_of(ErasureService& service, const ErasureCall& call, const GoesOn&) {
  if (service.archive.store) TRIBUTARY_TRY(service.archive.hold_watch->allow_writes());
  TRIBUTARY_TRY(service.notes->catch_up());
  const control::ImagePtr image = service.image();
  TRIBUTARY_ASSIGN(const auto cluster, describe_topics(service, *image, true));
  TRIBUTARY_ASSIGN(auto selectors, erasure::find_topics(cluster, call.erasure, call.elsewhere));
  return ErasureReply{.selectors = std::move(selectors), .cluster_id = service.node.cluster_id};
}

Result<ErasureReply> search_topic(ErasureService& service, const ErasureCall& call, const GoesOn& goes_on) {
  ErasureReply reply{call.selectors};
  ErasureSelector& selector = reply.selectors.front();
  TRIBUTARY_TRY(erasure::compile_filter(selector.filter));
  std::vector<std::string> topics = call.erasure.names;
  for (const reports::ErasedTopic& one : call.elsewhere)
    if (one.cluster_id == service.node.cluster_id) topics.push_back(one.topic);
  TRIBUTARY_ASSIGN(reply.survey,
                   ClusterSurvey(service, call.erasure, std::move(topics), goes_on).search(selector));
  Erasure planned = call.erasure;
  std::tie(planned.topic, planned.scope) = std::tie(selector.topic, selector.scope);
  TRIBUTARY_ASSIGN(const auto sources, unreached_sources(service, planned, call.elsewhere));
  reply.survey.places.append_range(sources);
  return reply;
}

// The oldest proofs make room. A topic that has the erasure already keeps it, so the call can be repeated.
Result<ErasureReply> begin_erasure(ErasureService& service, const ErasureCall& call, const GoesOn& goes_on) {
  const control::ImagePtr image = service.image();
  std::vector<Erasure> stored = erasure::read_erasures(*image);
  std::vector<ErasureSelector> selectors;
  ErasurePeers::Changes changes;
  for (ErasureSelector selector : call.selectors) {
    const auto is_it = [&](const Erasure& one) {
      return one.id == call.erasure.id && one.topic == selector.topic;
    };
    if (std::ranges::any_of(stored, is_it)) continue;
    TRIBUTARY_TRY(erasure::compile_filter(selector.filter));
    selector.id = call.erasure.id;
    Erasure begun = call.erasure;
    std::tie(begun.topic, begun.scope) = std::tie(selector.topic, selector.scope);
    changes.emplace_back(erasure::erasure_key(begun), erasure::to_setting(begun));
    selectors.push_back(std::move(selector));
  }
  if (changes.empty()) return ErasureReply();
  const size_t running =
      std::erase_if(stored, [](const Erasure& one) { return one.step != Erasure::kEnded; });
  if (running >= kMostRunningErasures)
    return fail(Errc::kTooLarge, fmt::format("{} erasures are still pending", running));
  std::ranges::sort(stored, std::greater(), &Erasure::ended_ms);
  for (const Erasure& old : stored | std::views::drop(kMostEndedErasures))
    changes.emplace_back(erasure::erasure_key(old), std::nullopt);
  TRIBUTARY_TRY(spread_selectors(service, std::move(selectors), goes_on));
  TRIBUTARY_TRY(service.peers->store(*image, changes));
  return ErasureReply();
}

// The coordinator may store its progress at the same moment.
Result<ErasureReply> cancel_erasure(ErasureService& service, const ErasureCall& call, const GoesOn&) {
  constexpr int kMostAttempts = 5;
  for (int attempt = 1;; ++attempt) {
    const control::ImagePtr image = service.image();
    ErasurePeers::Changes changes;
    for (Erasure& one : erasure::read_erasures(*image, call.erasure.id)) {
      if (one.step == Erasure::kEnded || one.is_cancelled) continue;
      one.step = Erasure::kClosing;
      one.is_cancelled = true;
      changes.emplace_back(erasure::erasure_key(one), erasure::to_setting(one));
    }
    const Status stored = changes.empty() ? Status() : service.peers->store(*image, changes);
    if (stored) return ErasureReply{.erasures = erasure::read_erasures(*service.image(), call.erasure.id)};
    if (attempt == kMostAttempts || !service.pause(attempt)) return tl::unexpected(stored.error());
  }
}

// ---- for brokers

Result<ErasureReply> search_disks(ErasureService& service, const ErasureCall& call, const GoesOn& goes_on) {
  TRIBUTARY_ASSIGN(auto survey, service.disks->search(call.selectors.front(), goes_on));
  return ErasureReply{{}, std::move(survey)};
}

// A full disk must not keep the erasure from the logs, and other brokers have the selector too.
Result<ErasureReply> erase_disks(ErasureService& service, const ErasureCall& call, const GoesOn& goes_on) {
  const ErasureSelector& selector = call.selectors.front();
  const auto is_it = [&](const Erasure& one) {
    return one.topic == selector.topic && one.step == Erasure::kErasing;
  };
  for (int round = 0; std::ranges::none_of(erasure::read_erasures(*service.image(), selector.id), is_it);
       ++round) {
    if (round == 8 || !service.pause(round))
      return fail(Errc::kBusy, "its metadata does not have the erasure yet");
  }
  std::ignore = service.selectors->keep(selector);
  service.rounds->wake();
  TRIBUTARY_ASSIGN(auto survey, service.disks->erase(selector, goes_on));
  return ErasureReply{{}, std::move(survey)};
}

// ---- calls

class ErasureCaller {
 public:
  ErasureCaller(ErasureService& service, const security::Caller& caller, const control::Image& image,
                std::string client_id)
      : service_(service),
        caller_(caller),
        image_(image),
        client_id_(std::move(client_id)),
        access_(service.node.has_authorizer
                    ? Access(*service.node.access_control, &image, caller, wire::ApiKey::kDescribeConfigs)
                    : Access()) {}

  Result<ErasureReply> answer(std::string_view text) {
    if (service_.is_stopping()) return fail(Errc::kBusy, "the broker is stopping");
    if (!reports::Reader().read(text, call_)) return fail(Errc::kInvalidArgument, "the call is malformed");
    const std::string_view ask = call_.ask;
    if (ask == ErasureCall::kPoll) return poll();
    if (ask == ErasureCall::kStatus) return status();
    if (ask == ErasureCall::kTopics)
      return check_names().and_then([this] { return run(*service_.for_clients, list_topics_of); });
    if (ask == ErasureCall::kSearch)
      return check_selectors().and_then([this] { return run(*service_.for_clients, search_topic); });
    if (ask == ErasureCall::kBegin) return begin();
    if (ask == ErasureCall::kCancel) return cancel();
    if (!access_.authorize(AclOperation::kClusterAction, AclResource::cluster()))
      return fail(Errc::kDenied, access_.lack_of(AclOperation::kClusterAction));
    return answer_broker();
  }

 private:
  Result<ErasureReply> run(Errands& errands,
                           Result<ErasureReply> (*work)(ErasureService&, const ErasureCall&, const GoesOn&)) {
    const int64_t token = call_.token;
    return errands.begin(token, std::bind_front(work, std::ref(service_), std::move(call_)));
  }

  // Only the caller knows the token.
  Result<ErasureReply> poll() {
    for (Errands* errands : {service_.for_clients.get(), service_.for_brokers.get()})
      if (auto reply = errands->poll(call_.token)) return std::move(*reply);
    return fail(Errc::kBusy, "the broker has restarted");
  }

  bool is_hidden(const Erasure& one) const {
    return !access_.allows(AclOperation::kDescribe, AclResource::topic(one.topic));
  }

  Result<ErasureReply> status() const {
    ErasureReply reply{.erasures = erasure::read_erasures(image_, call_.erasure.id),
                       .cluster_id = service_.node.cluster_id};
    // A part of a proof must not pass for the whole.
    for (Erasure& one : reply.erasures) {
      if (!is_hidden(one)) continue;
      one = {.id = one.id,
             .topic = "(hidden)",
             .begun_ms = one.begun_ms,
             .ended_ms = one.ended_ms,
             .step = one.step};
      one.places.emplace_back("all places").give_up("to see this topic's erasure, you need DESCRIBE on it");
    }
    return reply;
  }

  Status check_names() const {
    for (const std::string& name : call_.erasure.names) TRIBUTARY_TRY(check_erasable(access_, name));
    return {};
  }

  Status check_selectors() const {
    if (call_.selectors.empty()) return fail(Errc::kInvalidArgument, "the call names no topic");
    for (const ErasureSelector& one : call_.selectors) TRIBUTARY_TRY(check_erasable(access_, one.topic));
    return check_names();
  }

  Status check_id(const std::string& id) const {
    return erasure::is_erasure_id(id)
               ? Status()
               : fail(Errc::kInvalidArgument, "the ID of an erasure has 12 hexadecimal digits");
  }

  Result<ErasureReply> begin() {
    TRIBUTARY_TRY(check_selectors());
    TRIBUTARY_TRY(check_id(call_.erasure.id));
    const Erasure asked = std::move(call_.erasure);
    call_.erasure = {.id = asked.id,
                     .topic = {},
                     .principal = caller_.principal.text,
                     .begun_ms = service_.node.clock.wall_ms(),
                     .names = asked.names,
                     .follows_links = asked.follows_links,
                     .links = asked.links,
                     .is_forced = asked.is_forced};
    std::vector<std::string> changes;
    changes.reserve(call_.selectors.size());
    for (const ErasureSelector& one : call_.selectors)
      changes.push_back(fmt::format("ordered erasure {} of topic {}", asked.id, one.topic));
    AuditLog::note_changes(&caller_, client_id_, changes);
    return run(*service_.for_clients, begin_erasure);
  }

  Result<ErasureReply> cancel() {
    TRIBUTARY_TRY(check_id(call_.erasure.id));
    const std::vector<Erasure> parts = erasure::read_erasures(image_, call_.erasure.id);
    for (const Erasure& one : parts) {
      if (is_hidden(one)) return fail(Errc::kDenied, "you need DESCRIBE on all topics of this erasure");
      TRIBUTARY_TRY(check_erasable(access_, one.topic));
    }
    const auto has_ended = [](const Erasure& one) { return one.step == Erasure::kEnded; };
    if (std::ranges::all_of(parts, has_ended)) return ErasureReply{.erasures = parts};
    AuditLog::note_changes(&caller_, client_id_, {"cancelled erasure " + call_.erasure.id});
    return run(*service_.for_clients, cancel_erasure);
  }

  Result<ErasureReply> answer_broker() {
    const std::string_view ask = call_.ask;
    const Erasure& named = call_.erasure;
    if (ask == ErasureCall::kRecall) {
      TRIBUTARY_TRY(check_id(named.id));
      TRIBUTARY_ASSIGN(const auto selector, service_.selectors->recall(named.id, named.topic));
      return selector ? ErasureReply{{*selector}} : ErasureReply();
    }
    if (ask == ErasureCall::kForget) {
      TRIBUTARY_TRY(check_id(named.id));
      // An outside catalog needs the new snapshot, even of a stopped table.
      if (service_.tables.writers) service_.tables.writers->wake(named.topic);
      return service_.selectors->forget(named.id, named.topic, erasure::read_erasures(image_)).map([] {
        return ErasureReply();
      });
    }
    if (call_.selectors.empty()) return fail(Errc::kUnsupported, std::string(reports::kUnknownQuestion));
    if (ask == ErasureCall::kSearchDisks) return run(*service_.for_brokers, search_disks);
    for (const ErasureSelector& one : call_.selectors) TRIBUTARY_TRY(check_id(one.id));
    if (ask == ErasureCall::kEraseDisks) return run(*service_.for_brokers, erase_disks);
    if (ask != ErasureCall::kKeep) return fail(Errc::kUnsupported, std::string(reports::kUnknownQuestion));
    for (const ErasureSelector& one : call_.selectors) TRIBUTARY_TRY(service_.selectors->keep(one));
    service_.rounds->wake();
    return ErasureReply();
  }

  ErasureService& service_;
  const security::Caller& caller_;
  const control::Image& image_;
  const std::string client_id_;
  const Access access_;
  ErasureCall call_;
};

}  // namespace

bool answer_erasure_call(ErasureService& service, const RequestPtr& request, const wire::UnknownTags& tags) {
  const auto tag = wire::find_own_tag(tags, wire::kErasureCallTag);
  if (!tag) return false;
  // The request must be released on its own shard, so the task passes it on without keeping it.
  service.calls.add([&service, request = request, &home = request->shard(), caller = request->caller(),
                     client_id = std::string(request->client_id()), image = request->shard().image(),
                     text = as_text(*tag)]() mutable {
    std::string reply =
        to_reply_text(ErasureCaller(service, caller, *image, std::move(client_id)).answer(text));
    home.post([request = std::move(request), reply = std::move(reply)] {
      wire::DescribeConfigsResponse response;
      response.unknown_tags.add(wire::kErasureCallTag, as_bytes(reply));
      request->respond(response);
    });
  });
  return true;
}

}  // namespace tributary::broker
