#include "tributary/reports/erasures.h"

#include <fmt/format.h>

namespace tributary::reports {

bool ErasureScope::widen(const ErasureScope& other) {
  const ErasureScope before = *this;
  const auto unite = [](auto& own, const auto& more) {
    if (more.empty()) own.clear();
    for (const auto& one : more)
      if (!own.empty() && !std::ranges::contains(own, one)) own.push_back(one);
  };
  unite(letters_of, other.letters_of);
  unite(ids, other.ids);
  gets_records_back |= other.gets_records_back;
  return *this != before;
}

// A side topic has few records, so one customer's share of it says little.
std::string surprise_in(const ErasureSelector& selector, const ErasureSurvey& survey,
                        std::string_view where) {
  constexpr int64_t kSurprisingPercent = 1;
  const bool is_side_topic = !selector.origins.empty() || !selector.scope.letters_of.empty();
  if (is_side_topic || survey.found * 100 <= survey.searched * kSurprisingPercent) return {};
  return fmt::format("the filter matches {} of the {} records of {}{}, which is more than {}%", survey.found,
                     survey.searched, selector.topic, where, kSurprisingPercent);
}

std::vector<ErasedTopic> ErasureReply::topics() const {
  std::vector<ErasedTopic> all;
  all.reserve(selectors.size() + erasures.size());
  for (const ErasureSelector& one : selectors) all.push_back({cluster_id, one.topic, one.scope});
  for (const Erasure& one : erasures) all.push_back({cluster_id, one.topic, one.scope});
  return all;
}

std::string to_reply_text(const Result<ErasureReply>& reply) {
  if (reply) return to_text(*reply);
  return to_text(
      ErasureReply{.fault = reply.error().message, .code = static_cast<int32_t>(reply.error().code)});
}

Result<ErasureReply> read_erasure_reply(const std::optional<std::string_view>& tag) {
  if (!tag)
    return fail(Errc::kUnsupported,
                "it runs Apache Kafka, or a version of Tributary that cannot erase records");
  ErasureReply reply;
  TRIBUTARY_TRY(Reader().read(*tag, reply));
  if (reply.fault.empty()) return reply;
  const bool is_known = reply.code >= 0 && reply.code < static_cast<int32_t>(Errc::kCancelled);
  return fail(is_known ? static_cast<Errc>(reply.code) : Errc::kBusy, std::move(reply.fault));
}

}  // namespace tributary::reports
