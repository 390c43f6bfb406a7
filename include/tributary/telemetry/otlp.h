// Reads what a client pushes: MetricsData of OpenTelemetry's protocol, OTLP. The bytes come from a stranger,
// so time is linear in their number, and the result has a fixed bound. Pure functions.
#pragma once
#include <map>
#include <string>

#include "tributary/base/bytes.h"
#include "tributary/telemetry/subscription.h"

namespace tributary::telemetry {

inline constexpr size_t kLongestText = 255;
inline constexpr size_t kMostSeriesOfClient = 1000;

// Returns at most kLongestText bytes of UTF-8 without control characters.
std::string plain_text(std::string_view text);

// All texts are plain.
struct SeriesKey {
  std::string name;
  std::string topic = {};   // the attribute of that name, if it has one
  std::string labels = {};  // the other attributes, such as node_id=1,partition=0
  auto operator<=>(const SeriesKey&) const = default;
};
struct Point {
  enum class Kind : uint8_t { kGauge, kTotal, kIncrease };  // an increase is one since the last push
  Kind kind = Kind::kGauge;
  double value = 0;          // finite
  bool is_added_up = false;  // a total that the broker has made of increases
};
using Series = std::map<SeriesKey, Point>;

// Removes series until there are at most `most`, and returns how many it has removed. Those of single
// partitions go first, and those of the whole client last.
size_t keep_coarsest(Series& series, size_t most);

struct Pushed {
  std::string group;  // of a consumer
  Series series;
  size_t too_many = 0;  // series beyond kMostSeriesOfClient
  size_t unwanted = 0;  // metrics that the client was not asked for, and those that are no gauge and no sum
};
// Leaves out points without a finite value. Fails with kCorruption.
Result<Pushed> read_otlp(ByteView message, const Demand& demand);

}  // namespace tributary::telemetry
