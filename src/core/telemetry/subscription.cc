#include "tributary/telemetry/subscription.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "tributary/base/crc32c.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"

namespace tributary::telemetry {
namespace {

constexpr std::string_view kAllMetrics = "*";
constexpr std::array<std::string_view, 6> kSelectors = {"client_instance_id",    "client_id",
                                                        "client_software_name",  "client_software_version",
                                                        "client_source_address", "client_source_port"};

std::vector<std::string> items_of(std::string_view list) {
  std::vector<std::string> items;
  for (const std::string& item : split(list, ',')) {
    if (!trim(item).empty()) items.emplace_back(trim(item));
  }
  return items;
}

Status add_pattern(std::string_view text, Subscription& to) {
  const auto illegal = [&](std::string_view why) {
    return fail(Errc::kInvalidArgument, fmt::format("Illegal client matching pattern: {}. {}", text, why));
  };
  const size_t equals = text.find('=');
  const auto selector = std::ranges::find(kSelectors, trim(text.substr(0, equals)));
  if (selector == kSelectors.end() || std::ranges::count(text, '=') != 1 || text.ends_with('='))
    return illegal(fmt::format("Write NAME=REGEX, where NAME is one of {}", fmt::join(kSelectors, ", ")));
  auto pattern = NamePatterns::compile({std::string(trim(text.substr(equals + 1)))});
  if (!pattern) return illegal(pattern.error().message);
  to.patterns.insert_or_assign(static_cast<size_t>(selector - kSelectors.begin()), std::move(*pattern));
  return {};
}

}  // namespace

Result<Subscription> Subscription::parse(const std::map<std::string, std::string, std::less<>>& settings) {
  Subscription made;
  for (const auto& [name, value] : settings) {
    if (name == kMetrics) {
      made.prefixes = items_of(value);
    } else if (name == kMatch) {
      for (const std::string& pattern : items_of(value)) TRIBUTARY_TRY(add_pattern(pattern, made));
    } else if (name == kInterval) {
      const auto number = parse_number<int32_t>(trim(value));
      if (!number)
        return fail(Errc::kInvalidArgument, fmt::format("{} must be a number, not '{}'.", name, value));
      made.interval_ms = *number;
    }
  }
  return made;
}

bool Subscription::matches(const Identity& client) const {
  const std::string instance = client.instance.to_string();
  const std::array<std::string_view, kSelectors.size()> selected = {
      instance, client.client_id, client.software_name, client.software_version, client.address, client.port};
  return std::ranges::all_of(patterns,
                             [&](const auto& one) { return one.second.match(selected[one.first]); });
}

Demand Demand::of(const Identity& client, std::span<const Subscription> subscriptions) {
  Demand demand;
  std::set<std::string_view> prefixes;
  for (const Subscription& subscription : subscriptions) {
    if (!subscription.matches(client)) continue;
    prefixes.insert(subscription.prefixes.begin(), subscription.prefixes.end());
    demand.interval_ms = std::min(demand.interval_ms, subscription.interval_ms);
  }
  if (prefixes.contains(kAllMetrics)) prefixes = {kAllMetrics};
  demand.prefixes.assign(prefixes.begin(), prefixes.end());
  // Kafka's brokers come to the same id if they have the prefixes in the same order. Otherwise a client that
  // changes over to one of them is told to ask again.
  uint32_t id = crc32c(as_bytes(fmt::format("[{}]{}", fmt::join(prefixes, ", "), demand.interval_ms)));
  for (size_t at = 0; at < client.instance.bytes.size(); at += sizeof(id))
    id ^= load_be<uint32_t>(&client.instance.bytes[at]);
  demand.id = static_cast<int32_t>(id);
  return demand;
}

bool Demand::covers(std::string_view metric) const {
  return std::ranges::any_of(
      prefixes, [&](std::string_view prefix) { return prefix == kAllMetrics || metric.starts_with(prefix); });
}

}  // namespace tributary::telemetry
