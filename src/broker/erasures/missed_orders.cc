#include "erasures/missed_orders.h"

#include <spdlog/spdlog.h>

namespace tributary::broker {
namespace {

using reports::ErasureCall;
using reports::ErasureReply;
using reports::ErasureSelector;

Result<bool> order_at_source(ErasureService& service, const std::string& link, ErasureCall call,
                             const std::string& filter, const GoesOn& goes_on) {
  const auto ask = [&](std::string_view what, std::vector<ErasureSelector> selectors) {
    call.ask = what;
    call.selectors = std::move(selectors);
    return service.peers->ask_source(link, call, goes_on);
  };
  TRIBUTARY_ASSIGN(ErasureReply found, ask(ErasureCall::kTopics, {}));
  call.elsewhere.append_range(found.topics());
  std::erase_if(found.selectors, [](const ErasureSelector& one) { return one.is_gone; });
  for (ErasureSelector& selector : found.selectors) {
    if (!selector.objection.empty()) return fail(Errc::kDenied, selector.objection);
    selector.filter = filter;
    TRIBUTARY_ASSIGN(ErasureReply searched, ask(ErasureCall::kSearch, {selector}));
    if (searched.selectors.empty()) return fail(Errc::kBusy, "the reply to a search is malformed");
    selector = std::move(searched.selectors.front());
    const std::string surprise = reports::surprise_in(selector, searched.survey, "");
    if (!surprise.empty() && !call.erasure.is_forced) return fail(Errc::kDenied, surprise);
  }
  if (found.selectors.empty()) return false;
  TRIBUTARY_TRY(ask(ErasureCall::kBegin, std::move(found.selectors)));
  spdlog::info("the source of link {} had missed erasure {}, and has got it now", link, call.erasure.id);
  return true;
}

}  // namespace

Result<bool> pass_on_order(ErasureService& service, const std::string& link, const reports::Erasure& erasure,
                           const std::string& filter, const GoesOn& goes_on) {
  const ErasureReply own{.erasures = erasure::read_erasures(*service.image(), erasure.id),
                         .cluster_id = service.node.cluster_id};
  auto ordered = order_at_source(service, link, {.ask = {}, .erasure = erasure, .elsewhere = own.topics()},
                                 filter, goes_on);
  if (ordered || ordered.error().code != Errc::kDenied) return ordered;
  return fail(
      Errc::kDenied,
      fmt::format("its cluster has missed this erasure, and the link may not begin it there: {}. Repeat "
                  "'tributary platform erase'",
                  ordered.error().message));
}

}  // namespace tributary::broker
