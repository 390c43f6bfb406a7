#include "platform/described_brokers.h"

#include <fmt/format.h>

#include "tributary/base/parse_number.h"
#include "tributary/base/text.h"
#include "tributary/reports/node.h"

namespace tributary::ops {
namespace {

using Weight = Deviation::Weight;

constexpr int8_t kSetForBroker = 2, kSetForAllBrokers = 3;

std::string version_in(const ConfigEntries& settings) {
  for (const ConfigEntry& entry : settings) {
    if (entry.name != reports::kHealth) continue;
    const auto told = reports::understood<reports::HealthEntry>(entry.value.value_or(""));
    if (!told.version.empty()) return told.version;
  }
  return {};
}

void compare_version(const BrokerFacts& broker, const std::string& version, BrokerDeviations& found) {
  if (broker.version == version) return;
  found.add(broker.id,
            {Weight::kRemark, "brokers", "", "version", broker.version.empty() ? "unknown" : broker.version,
             version, std::string(kDeployFiles)});
}

std::string remedy_for(const BrokerFacts& broker, const ConfigEntry* entry) {
  if (entry == nullptr || (entry->source != kSetForBroker && entry->source != kSetForAllBrokers))
    return std::string(kDeployFiles);
  return fmt::format(
      "it was set at run time; add it to the platform file, or run 'tributary config unset {} {}'",
      entry->source == kSetForBroker ? fmt::format("--broker {}", broker.id) : "--broker-defaults",
      entry->name);
}

void compare_settings(const BrokerFacts& broker, const platform::Expected& expected,
                      BrokerDeviations& found) {
  for (const auto& [name, setting] : expected.settings) {
    const auto at = std::ranges::find(broker.settings, name, &ConfigEntry::name);
    const ConfigEntry* entry = at == broker.settings.end() ? nullptr : &*at;
    const std::string actual = entry != nullptr ? entry->value.value_or("") : "";
    // Defaults differ between versions, and an entry has the source of its synonym.
    const bool is_set =
        entry != nullptr && std::ranges::any_of(entry->synonyms, [&](const ConfigSynonym& one) {
          return one.name == entry->name && source_name(one.source) != "DEFAULT_CONFIG";
        });
    const bool is_of_new_clusters = name == "balance.mode" && actual == "heal";  // the controller has set it
    if (actual == setting.value.value_or("") || (!setting.is_described && (!is_set || is_of_new_clusters)))
      continue;
    found.add(broker.id,
              {setting.is_described ? Weight::kDiffers : Weight::kRemark, "setting", name, "", actual,
               setting.is_described ? setting.value.value_or("") : "", remedy_for(broker, entry)});
  }
}

}  // namespace

Result<std::vector<BrokerFacts>> read_broker_facts(Session& session, const platform::Expected& expected) {
  std::vector<std::string> keys = {std::string(reports::kHealth)};
  for (const auto& [name, setting] : expected.settings) keys.push_back(name);
  for (const platform::ExpectedLink& link : expected.links) keys.push_back(link_key(link.definition.name));
  TRIBUTARY_ASSIGN(const auto resources, every_broker(session));
  TRIBUTARY_ASSIGN(auto lists, describe_configs(session, resources, keys));
  if (lists.empty()) return fail(Errc::kBusy, "the cluster lists no broker");
  std::vector<BrokerFacts> brokers;
  for (size_t i = 0; i < resources.size(); ++i) {
    if (lists[i].empty())
      return fail(Errc::kBusy, fmt::format("the settings of {} cannot be read", resources[i].to_string()));
    brokers.push_back(
        {parse_number<int32_t>(resources[i].name).value_or(-1), version_in(lists[i]), std::move(lists[i])});
  }
  std::ranges::sort(brokers, {}, &BrokerFacts::id);
  return brokers;
}

void BrokerDeviations::add(int32_t broker, Deviation deviation) {
  const auto same =
      std::ranges::find(found_, deviation, [](const auto& known) -> auto& { return known.first; });
  (same != found_.end() ? *same : found_.emplace_back(std::move(deviation), std::vector<int32_t>()))
      .second.push_back(broker);
}

std::vector<Deviation> BrokerDeviations::merged() const {
  std::vector<Deviation> all;
  for (const auto& [deviation, ids] : found_) {
    Deviation& one = all.emplace_back(deviation);
    if (ids.size() == brokers_) continue;
    one.actual = fmt::format("{} on broker{} {}", one.actual.empty() ? "missing" : one.actual,
                             ids.size() == 1 ? "" : "s", join(ids, ", "));
    if (one.remedy == kDeployFiles) one.remedy = "a rolling restart or reload is unfinished; " + one.remedy;
  }
  return all;
}

std::vector<Deviation> compare_brokers(const std::vector<BrokerFacts>& brokers,
                                       const platform::Expected& expected) {
  BrokerDeviations found(brokers.size());
  // A tag such as "stable" says nothing, so the brokers are compared with each other.
  std::string version = expected.version;
  for (const BrokerFacts& broker : brokers) version = version.empty() ? broker.version : version;
  for (const BrokerFacts& broker : brokers) {
    compare_version(broker, version, found);
    compare_settings(broker, expected, found);
  }
  return found.merged();
}

}  // namespace tributary::ops
