#include "tributary/ops/erasures.h"

#include <fmt/format.h>

#include <set>

#include "tributary/base/random.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/wait_notes.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {
namespace {

using reports::Erasure;
using reports::ErasureCall;
using reports::ErasurePlace;
using reports::ErasureReply;

Result<ErasureReply> send_erasure_call(Cluster& cluster, int32_t broker, const ErasureCall& call) {
  const std::string text = to_text(call);
  wire::DescribeConfigsRequest request;
  request.unknown_tags.add(wire::kErasureCallTag, as_bytes(text));
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeConfigsResponse>(broker, request));
  const auto tag = wire::find_own_tag(answer->unknown_tags, wire::kErasureCallTag);
  if (!tag)
    return fail(Errc::kUnsupported,
                "the broker runs Apache Kafka, or a version of Tributary that cannot erase records");
  return reports::read_erasure_reply(as_text(*tag));
}

Result<ErasureReply> await_erasure_call(Cluster& cluster, int32_t broker, ErasureCall call,
                                        const std::function<void()>& on_wait) {
  call.token = static_cast<int64_t>(Random::from_system().next() >> 1);
  auto reply = send_erasure_call(cluster, broker, call);
  while (reply && !reply->is_ready) {
    if (!Cluster::pause(Deadline::max())) return fail(Errc::kCancelled, "interrupted");
    on_wait();
    reply = send_erasure_call(cluster, broker, {.ask = std::string(ErasureCall::kPoll), .token = call.token});
  }
  return reply;
}

// Any broker can take a call, so it goes to the next one if a broker dies or cannot do it now.
Result<ErasureReply> call_any_broker(
    Cluster& cluster, const ErasureCall& call, const std::function<void()>& on_wait = [] {}) {
  const Deadline end = cluster.deadline();
  for (size_t attempt = 0;; ++attempt) {
    TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::vector<std::string>{}));
    auto reply = metadata.brokers.empty()
                     ? fail(Errc::kBusy, "no broker is running")
                     : await_erasure_call(cluster, metadata.brokers[attempt % metadata.brokers.size()].id,
                                          call, on_wait);
    if (reply || (reply.error().code != Errc::kIo && reply.error().code != Errc::kBusy)) return reply;
    if (!Cluster::pause(attempt == 0 ? Deadline::max() : end)) return reply;
  }
}

// One cluster of a platform may be down. Other errors end the run.
Result<std::optional<ErasureReply>> call_site(
    ErasureSite& site, const ErasureCall& call, const std::function<void()>& on_wait = [] {}) {
  if (site.fault) return std::nullopt;
  auto reply = call_any_broker(site.cluster, call, on_wait);
  if (reply) return std::move(*reply);
  if (site.name.empty()) return tl::unexpected(reply.error());
  if (reply.error().code != Errc::kIo && reply.error().code != Errc::kBusy)
    return fail(reply.error().code, fmt::format("cluster {}: {}", site.name, reply.error().message));
  site.fault = reply.error();
  return std::nullopt;
}

ErasureCall call_about(std::string_view ask, const ErasureSite& site, const ErasurePlan& plan) {
  return {.ask = std::string(ask),
          .erasure = {.id = {},
                      .topic = {},
                      .names = plan.names,
                      .follows_links = !site.name.empty(),
                      .links = site.links},
          .elsewhere = plan.reached};
}

// Returns whether that changes anything.
bool add_reached(ErasurePlan& plan, const reports::ErasedTopic& topic) {
  for (reports::ErasedTopic& known : plan.reached)
    if (known.cluster_id == topic.cluster_id && known.topic == topic.topic)
      return known.scope.widen(topic.scope);
  plan.reached.push_back(topic);
  return true;
}

// A copy in one cluster can be the source of a link in another one, so this repeats until nothing is added.
Status find_erased_topics(std::vector<ErasureSite>& sites, ErasurePlan& plan) {
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    plan.topics.clear();
    for (size_t site = 0; site < sites.size(); ++site) {
      TRIBUTARY_ASSIGN(const auto reply,
                       call_site(sites[site], call_about(ErasureCall::kTopics, sites[site], plan)));
      if (!reply) continue;
      for (const reports::ErasureSelector& one : reply->selectors)
        if (!one.is_gone) plan.topics.push_back({site, one, {}});
      for (const reports::ErasedTopic& one : reply->topics())
        has_grown |= add_reached(plan, one) && sites.size() > 1;
    }
  }
  for (const ErasurePlan::Topic& one : plan.topics)
    if (!one.selector.objection.empty()) return fail(Errc::kInvalidArgument, one.selector.objection);
  return {};
}

ErasureRow row_of_fault(const ErasureSite& site) {
  ErasureRow row{site.name, "", {"all places"}};
  row.place.hold("the cluster does not answer: " + site.fault->message);
  return row;
}

std::string subject_of(const ErasureRow& row) {
  std::vector<std::string_view> parts{row.cluster, row.topic, row.place.name};
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, ", "));
}

void note_surprises(const std::vector<ErasureSite>& sites, ErasurePlan& plan) {
  int64_t found = 0;
  for (const auto& [site, selector, survey] : plan.topics) {
    for (const ErasurePlace& place : survey.places) found += place.found;
    const std::string where = sites[site].name.empty() ? "" : " in " + sites[site].name;
    if (std::string why = reports::surprise_in(selector, survey, where); !why.empty())
      plan.surprises.push_back(std::move(why));
  }
  if (found == 0)
    plan.surprises.emplace_back(
        "the filter matches no record; check the names of its fields, and whether they are numbers or texts");
}

void add_erasure(ErasureProof& proof, const std::string& cluster, const Erasure& erasure) {
  constexpr std::array<std::string_view, 5> kRanks{"", "done", "incomplete", "cancelled", "pending"};
  if (std::ranges::find(kRanks, erasure.state()) > std::ranges::find(kRanks, proof.state))
    proof.state = erasure.state();
  proof.id = erasure.id;
  // A cluster that has got the order from a link knows only the link's user.
  if (proof.principal.empty() || erasure.begun_ms < proof.begun_ms)
    proof.principal = erasure.principal, proof.begun_ms = erasure.begun_ms;
  proof.ended_ms = proof.state == ErasurePlace::kPending ? 0 : std::max(proof.ended_ms, erasure.ended_ms);
  for (const ErasurePlace& place : erasure.places) proof.rows.push_back({cluster, erasure.topic, place});
  const bool shows_why = std::ranges::contains(erasure.places, ErasurePlace::kPending, &ErasurePlace::state);
  if (erasure.places.empty()) {
    proof.rows.emplace_back(cluster, erasure.topic, ErasurePlace{"all places"})
        .place.hold("the first round has not ended");
  } else if (erasure.state() == ErasurePlace::kPending && !shows_why) {
    proof.rows.emplace_back(cluster, erasure.topic, ErasurePlace{"filter"})
        .place.hold("the brokers are deleting it");
  }
}

// A cluster of a platform has no part in an erasure only if it has none of its topics. It can still get the
// order from a cluster that has not finished.
Status check_left_out(ErasureSite& site, const ErasurePlan& plan, ErasureProof& proof) {
  TRIBUTARY_ASSIGN(const auto reply, call_site(site, call_about(ErasureCall::kTopics, site, plan)));
  for (const reports::ErasureSelector& one : reply.value_or(ErasureReply()).selectors) {
    if (one.is_gone) continue;
    ErasurePlace& place = proof.rows.emplace_back(site.name, one.topic, ErasurePlace{"all places"}).place;
    proof.state == ErasurePlace::kPending
        ? place.hold("its cluster has not got this erasure yet")
        : place.give_up("its cluster has not got this erasure; repeat 'tributary platform erase'");
    if (proof.state == ErasurePlace::kDone) proof.state = "incomplete";
  }
  return {};
}

Result<ErasureProof> read_proof(std::vector<ErasureSite>& sites, const std::string& id) {
  ErasureProof proof{id, "", "", 0, 0, {}};
  ErasurePlan plan;
  std::vector<ErasureSite*> left_out;
  for (ErasureSite& site : sites) {
    site.fault.reset();
    TRIBUTARY_ASSIGN(auto reply, call_site(site, {std::string(ErasureCall::kStatus), {id, {}}}));
    if (!reply) continue;
    std::erase_if(reply->erasures, [&](const Erasure& one) { return one.id != id; });
    for (const Erasure& one : reply->erasures) {
      add_erasure(proof, site.name, one);
      if (!one.names.empty()) plan.names = one.names;
    }
    plan.reached.append_range(reply->topics());
    if (reply->erasures.empty()) left_out.push_back(&site);
  }
  for (ErasureSite* site : left_out)
    if (!plan.names.empty()) TRIBUTARY_TRY(check_left_out(*site, plan, proof));
  for (const ErasureSite& site : sites)
    if (site.fault) proof.rows.push_back(row_of_fault(site));
  // No link passes a cancelled erasure on.
  if (proof.state != "cancelled" &&
      std::ranges::any_of(sites, [](const ErasureSite& one) { return one.fault.has_value(); }))
    proof.state = ErasurePlace::kPending;
  if (proof.state == ErasurePlace::kPending) proof.ended_ms = 0;
  return proof;
}

Json erasure_row_json(const ErasureRow& row) {
  const auto or_none = [](const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); };
  return {{"cluster", or_none(row.cluster)},
          {"topic", or_none(row.topic)},
          {"place", row.place.name},
          {"state", row.place.state},
          {"reason", or_none(row.place.why)}};
}

tl::unexpected<Error> no_such_erasure(const std::string& id) {
  return fail(Errc::kNotFound,
              fmt::format("there is no erasure {}; see 'tributary erasure list'", printable(id)));
}

}  // namespace

Json to_json(const ErasurePlan& plan) {
  Json rows = Json::array();
  for (const ErasureRow& row : plan.rows) {
    Json& json = rows.emplace_back(erasure_row_json(row));
    const bool is_known = row.place.state == ErasurePlace::kDone || row.place.searched > 0;
    json["searched"] = is_known ? Json(row.place.searched) : Json(nullptr);
    json["found"] = is_known ? Json(row.place.found) : Json(nullptr);
  }
  return rows;
}

Json to_json(const ErasureProof& proof) {
  Json rows = Json::array();
  for (const ErasureRow& row : proof.rows)
    rows.emplace_back(erasure_row_json(row))["erased"] = row.place.erased;
  const auto time = [](TimestampMs ms) { return ms > 0 ? Json(to_rfc3339(ms)) : Json(nullptr); };
  return {{"id", proof.id},
          {"state", proof.state},
          {"principal", proof.principal},
          {"begun", time(proof.begun_ms)},
          {"ended", time(proof.ended_ms)},
          {"places", std::move(rows)}};
}

Result<ErasurePlan> plan_erasure(Session& session, std::vector<ErasureSite>& sites,
                                 const std::vector<std::string>& topics, const std::string& filter) {
  ErasurePlan plan{topics, {}, {}, {}, {}};
  TRIBUTARY_TRY(find_erased_topics(sites, plan));
  const bool has_all =
      std::ranges::none_of(sites, [](const ErasureSite& site) { return site.fault.has_value(); });
  for (const std::string& name : topics) {
    // The copies of a deleted topic can remain.
    const auto has_it = [&](const ErasurePlan::Topic& one) {
      const bool is_copy =
          one.selector.scope.letters_of.empty() && std::ranges::contains(one.selector.origins, name);
      return one.selector.topic == name || is_copy;
    };
    if (has_all && std::ranges::none_of(plan.topics, has_it))
      return fail(Errc::kNotFound, fmt::format("there is no topic {}, and the archive has none", name));
  }
  WaitNotes notes(session.report);
  for (auto& [index, selector, survey] : plan.topics) {
    ErasureSite& site = sites[index];
    ErasureCall call = call_about(ErasureCall::kSearch, site, plan);
    call.selectors.emplace_back(selector).filter = filter;
    const std::string where = site.name.empty() ? "" : " in " + site.name;
    TRIBUTARY_ASSIGN(auto reply, call_site(site, call, [&] {
                       notes.say(fmt::format("searching {}{}", selector.topic, where));
                     }));
    if (!reply || reply->selectors.empty()) continue;
    selector = std::move(reply->selectors.front());
    survey = std::move(reply->survey);
  }
  std::erase_if(plan.topics,
                [&](const ErasurePlan::Topic& one) { return sites[one.site].fault.has_value(); });
  for (const ErasurePlan::Topic& one : plan.topics)
    for (const ErasurePlace& place : one.survey.places)
      plan.rows.push_back({sites[one.site].name, one.selector.topic, place});
  for (const ErasureSite& site : sites) {
    if (site.fault && plan.topics.empty())
      return fail(site.fault->code, fmt::format("cluster {}: {}", site.name, site.fault->message));
    if (site.fault) plan.rows.push_back(row_of_fault(site));
  }
  note_surprises(sites, plan);
  return plan;
}

void report_unsearched(Session& session, const ErasurePlan& plan) {
  for (const ErasureRow& row : plan.rows)
    if (row.place.state != ErasurePlace::kDone)
      session.report.failure(subject_of(row), printable(row.place.why));
}

std::string new_erasure_id() { return fmt::format("{:012x}", Random::from_system().next() >> 16); }

Status begin_erasure(std::vector<ErasureSite>& sites, const ErasurePlan& plan, const std::string& id,
                     bool is_forced) {
  for (size_t index = 0; index < sites.size(); ++index) {
    ErasureCall call = call_about(ErasureCall::kBegin, sites[index], plan);
    call.erasure.id = id;
    call.erasure.is_forced = is_forced;
    for (const ErasurePlan::Topic& one : plan.topics)
      if (one.site == index) call.selectors.push_back(one.selector);
    if (!call.selectors.empty()) TRIBUTARY_TRY(call_site(sites[index], call));
  }
  return {};
}

Result<ErasureProof> prove_erasure(Session& session, std::vector<ErasureSite>& sites, const std::string& id,
                                   std::chrono::milliseconds wait) {
  const Deadline end = std::chrono::steady_clock::now() + wait;
  const Deadline known_by =
      std::chrono::steady_clock::now() + std::chrono::seconds(2);  // a broker's metadata can lag
  WaitNotes notes(session.report);
  ErasureProof proof;
  for (bool waits = true; waits;) {
    TRIBUTARY_ASSIGN(proof, read_proof(sites, id));
    const auto pending = std::ranges::find(proof.rows, ErasurePlace::kPending,
                                           [](const ErasureRow& row) { return row.place.state; });
    waits = proof.state.empty() ? Cluster::pause(known_by)
                                : proof.state == ErasurePlace::kPending && Cluster::pause(end);
    if (waits && pending != proof.rows.end())
      notes.say(printable(fmt::format("{}: {}", subject_of(*pending), pending->place.why)));
  }
  if (proof.state.empty()) return no_such_erasure(id);
  session.report.begin_footnotes();
  for (const ErasureRow& row : proof.rows)
    if (row.place.state != ErasurePlace::kDone)
      session.report.failure(subject_of(row), printable(row.place.why));
  if (proof.state != ErasurePlace::kDone)
    session.report.failure(fmt::format("erasure {}", id), proof.state == ErasurePlace::kPending
                                                              ? "it is pending; the brokers continue"
                                                              : "it is " + proof.state);
  return proof;
}

Result<std::vector<ErasureProof>> erasure_list(Session& session, const ErasureListOptions&) {
  TRIBUTARY_ASSIGN(const ErasureReply reply,
                   call_any_broker(session.cluster(), {std::string(ErasureCall::kStatus)}));
  std::vector<ErasureProof> proofs;
  for (const Erasure& one : reply.erasures) {
    if (proofs.empty() || proofs.back().id != one.id) proofs.emplace_back();
    add_erasure(proofs.back(), "", one);
  }
  std::ranges::stable_sort(proofs, std::greater(), &ErasureProof::begun_ms);
  if (proofs.empty()) session.report.footnote("there are no erasures");
  return proofs;
}

Result<ErasureProof> erasure_status(Session& session, const ErasureOptions& options) {
  TRIBUTARY_ASSIGN(const auto wait, parse_duration(options.wait));
  std::vector<ErasureSite> sites;
  sites.push_back({"", Cluster(session.cluster().options())});
  return prove_erasure(session, sites, options.id, wait);
}

Result<ErasureProof> erasure_cancel(Session& session, const ErasureOptions& options) {
  TRIBUTARY_ASSIGN(const ErasureReply reply,
                   call_any_broker(session.cluster(), {std::string(ErasureCall::kCancel), {options.id, {}}}));
  if (reply.erasures.empty()) return no_such_erasure(options.id);
  ErasureProof proof;
  for (const Erasure& one : reply.erasures) add_erasure(proof, "", one);
  if (proof.state != "cancelled")
    return fail(Errc::kInvalidArgument, fmt::format("erasure {} has ended already", options.id));
  session.report.footnote(
      "the records that were erased so far do not come back, and other copies may still have them");
  return proof;
}

}  // namespace tributary::ops
