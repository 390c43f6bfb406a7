#include "tributary/telemetry/otlp.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>

#include "tributary/base/protobuf.h"
#include "tributary/base/text.h"

namespace tributary::telemetry {
namespace {

using proto::Wire;
using proto::WireValue;

// The numbers of fields, by message.
constexpr int32_t kDataResources = 1;
constexpr int32_t kResourcesResource = 1, kResourcesScopes = 2;
constexpr int32_t kResourceAttributes = 1;
constexpr int32_t kScopeMetrics = 2;
constexpr int32_t kMetricName = 1, kMetricGauge = 5, kMetricSum = 7;
constexpr int32_t kNumbersPoints = 1, kSumTemporality = 2, kSumIsMonotonic = 3;
constexpr int32_t kPointDouble = 4, kPointInteger = 6, kPointAttributes = 7;
constexpr int32_t kAttributeKey = 1, kAttributeValue = 2;
constexpr int32_t kValueText = 1, kValueBool = 2, kValueInteger = 3;

constexpr uint64_t kDeltaTemporality = 1;
constexpr size_t kMostAttributes = 16;

class OtlpReader {
 public:
  explicit OtlpReader(const Demand& demand) : demand_(demand) {}

  Result<Pushed> read(ByteView data) && {
    each_message(data, kDataResources, [this](ByteView resources) {
      read_resource(bytes_of(resources, kResourcesResource));
      each_message(resources, kResourcesScopes, [this](ByteView scope) {
        each_message(scope, kScopeMetrics, [this](ByteView metric) { read_metric(metric); });
      });
    });
    if (is_malformed_) return fail(Errc::kCorruption, "they are not MetricsData of OTLP");
    pushed_.too_many += keep_coarsest(pushed_.series, kMostSeriesOfClient);
    return std::move(pushed_);
  }

 private:
  template <typename Visit>
  void each_field(ByteView message, int32_t number, Wire wire, Visit visit) {
    for (proto::WireField field; !message.empty() && !is_malformed_;) {
      if (!proto::take_field(message, field)) {
        is_malformed_ = true;
      } else if (field.number == number && field.value.wire == wire) {
        visit(field.value);
      }
    }
  }
  template <typename Visit>
  void each_message(ByteView message, int32_t number, Visit visit) {
    each_field(message, number, Wire::kBytes, [&](const WireValue& value) { visit(value.bytes); });
  }
  std::optional<WireValue> last_field(ByteView message, int32_t number, Wire wire) {
    std::optional<WireValue> last;
    each_field(message, number, wire, [&](const WireValue& value) { last = value; });
    return last;
  }
  ByteView bytes_of(ByteView message, int32_t number) {
    return last_field(message, number, Wire::kBytes).value_or(WireValue{}).bytes;
  }
  uint64_t number_of(ByteView message, int32_t number) {
    return last_field(message, number, Wire::kVarint).value_or(WireValue{}).number;
  }

  std::string text_of(ByteView attribute) {
    const ByteView value = bytes_of(attribute, kAttributeValue);
    if (const auto flag = last_field(value, kValueBool, Wire::kVarint))
      return flag->number != 0 ? "true" : "false";
    if (const auto integer = last_field(value, kValueInteger, Wire::kVarint))
      return std::to_string(static_cast<int64_t>(integer->number));
    return plain_text(as_text(bytes_of(value, kValueText)));
  }

  void read_resource(ByteView resource) {
    each_message(resource, kResourceAttributes, [this](ByteView attribute) {
      if (as_text(bytes_of(attribute, kAttributeKey)) == "group_id") pushed_.group = text_of(attribute);
    });
  }

  void read_metric(ByteView metric) {
    const std::string name = plain_text(as_text(bytes_of(metric, kMetricName)));
    const auto sum = last_field(metric, kMetricSum, Wire::kBytes);
    const auto numbers = sum ? sum : last_field(metric, kMetricGauge, Wire::kBytes);
    if (!numbers || !demand_.covers(name)) {
      ++pushed_.unwanted;
      return;
    }
    Point::Kind kind = Point::Kind::kGauge;
    if (sum && number_of(sum->bytes, kSumIsMonotonic) != 0)
      kind = number_of(sum->bytes, kSumTemporality) == kDeltaTemporality ? Point::Kind::kIncrease
                                                                         : Point::Kind::kTotal;
    each_message(numbers->bytes, kNumbersPoints, [&](ByteView point) { read_point(name, kind, point); });
  }

  void read_point(const std::string& name, Point::Kind kind, ByteView point) {
    double value = NAN;
    if (const auto real = last_field(point, kPointDouble, Wire::kFixed64))
      value = std::bit_cast<double>(real->number);
    if (const auto integer = last_field(point, kPointInteger, Wire::kFixed64))
      value = static_cast<double>(static_cast<int64_t>(integer->number));
    if (!std::isfinite(value)) return;
    pushed_.series.insert_or_assign(key_of(name, point), Point{kind, value});
    if (pushed_.series.size() >= 2 * kMostSeriesOfClient)
      pushed_.too_many += keep_coarsest(pushed_.series, kMostSeriesOfClient);
  }

  // Clients send attributes in any order.
  SeriesKey key_of(const std::string& name, ByteView point) {
    SeriesKey key{name};
    std::map<std::string, std::string> others;
    each_message(point, kPointAttributes, [&](ByteView attribute) {
      const std::string_view label = as_text(bytes_of(attribute, kAttributeKey));
      if (label == "topic") {
        key.topic = text_of(attribute);
      } else if (others.size() < kMostAttributes) {
        others[plain_text(label)] = text_of(attribute);
      }
    });
    std::string labels;
    for (const auto& [label, text] : others)
      labels += fmt::format("{}{}={}", labels.empty() ? "" : ",", label, text);
    key.labels = plain_text(labels);
    return key;
  }

  const Demand& demand_;
  Pushed pushed_;
  bool is_malformed_ = false;
};

}  // namespace

size_t keep_coarsest(Series& series, size_t most) {
  const auto detail_of = [](const SeriesKey& key) {
    return (key.topic.empty() ? 0 : 1) + (key.labels.empty() ? 0 : 1);
  };
  const size_t before = series.size();
  for (int detail = 2; series.size() > most; --detail) {
    for (auto at = series.end(); at != series.begin() && series.size() > most;) {
      if (detail_of((--at)->first) == detail) at = series.erase(at);
    }
  }
  return before - series.size();
}

std::string plain_text(std::string_view text) {
  size_t size = std::min(text.size(), kLongestText);
  const auto is_inside_character = [&] { return size < text.size() && (text[size] & 0xc0) == 0x80; };
  for (int back = 0; back < 3 && is_inside_character(); ++back) --size;
  return printable(std::string(text.substr(0, size)));
}

Result<Pushed> read_otlp(ByteView message, const Demand& demand) { return OtlpReader(demand).read(message); }

}  // namespace tributary::telemetry
