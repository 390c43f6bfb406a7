// Which metrics a client is asked for, and how often (KIP-714). Pure functions.
#pragma once
#include <array>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "tributary/base/name_patterns.h"
#include "tributary/base/uuid.h"

namespace tributary::telemetry {

inline constexpr std::string_view kMetrics = "metrics", kInterval = "interval.ms", kMatch = "match";
inline constexpr int32_t kDefaultIntervalMs = 300'000, kLeastIntervalMs = 100, kMostIntervalMs = 3'600'000;

// What a subscription can match. The views belong to the caller.
struct Identity {
  Uuid instance = {};
  std::string_view client_id = {}, software_name = {}, software_version = {}, address = {}, port = {};
};

struct Subscription {
  // Takes the settings of a config resource, and ignores unknown ones. Fails with kInvalidArgument.
  static Result<Subscription> parse(const std::map<std::string, std::string, std::less<>>& settings);
  bool matches(const Identity& client) const;

  std::vector<std::string> prefixes;  // of the names of metrics; * stands for all
  int32_t interval_ms = kDefaultIntervalMs;
  std::map<size_t, NamePatterns> patterns;  // by the place of what they match
};

// All subscriptions that match one client, together.
struct Demand {
  std::vector<std::string> prefixes;  // sorted; or only *
  int32_t interval_ms = kDefaultIntervalMs;
  int32_t id = 0;  // the same on each broker, as long as the rest is

  static Demand of(const Identity& client, std::span<const Subscription> subscriptions);
  bool covers(std::string_view metric) const;
};

}  // namespace tributary::telemetry
