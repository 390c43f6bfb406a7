// The table of all broker and topic settings. The loader, the checks of dynamic configuration,
// DescribeConfigs, --print-defaults and docs/reference/configuration.md use it.
//
// Settings that Kafka has, have the names, types, defaults and ranges of Apache Kafka 4.4. The table is
// constant: any thread may read it.
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace tributary::config {

// The values are those in DescribeConfigs (KIP-569).
enum class ValueType : int8_t {
  kBoolean = 1,
  kString = 2,
  kInt = 3,
  kShort = 4,
  kLong = 5,
  kDouble = 6,
  kList = 7,
  kClass = 8,
  kPassword = 9,
};

enum class Unit : uint8_t { kNone, kBytes, kBytesPerSecond, kMilliseconds, kSeconds, kMinutes, kHours };

// Where a setting can be changed while the broker runs (KIP-226).
enum class Scope : uint8_t { kReadOnly, kPerBroker, kClusterWide };

enum class Standing : uint8_t {
  kActive,    // works
  kIgnored,   // has no meaning in this broker; the start warns if it is set
  kUnbuilt,   // has no effect yet; the start warns if it is set
  kSecurity,  // protection that does not exist yet; the start fails unless it has its default
  kInternal,  // for Kafka's own tests; accepted and hidden
};

struct Setting {
  std::string_view name;
  ValueType type;
  Unit unit = Unit::kNone;
  std::optional<std::string_view> default_value = {};  // nullopt appears as null in DescribeConfigs
  // The allowed values: "" all, "[1,]" or "[0,1]" a range, "a|b|c" these (in a list: for each element),
  // "~a|b" these in any case, "@replicas" pairs partition:broker or "*", "@patterns" regular expressions. A
  // "+" in front excludes the empty value.
  std::string_view allowed = {};
  Scope scope = Scope::kReadOnly;
  Standing standing = Standing::kActive;
  bool reloadable = false;  // SIGHUP applies a new value
  // Has a scope because Kafka lets it be changed, but brokers read it from their files, when they start.
  bool only_at_start = false;
  bool own = false;    // Kafka does not have it; hidden from Kafka clients
  bool listed = true;  // DescribeConfigs returns it even if it is not set
  std::string_view doc;

  bool secret() const { return type == ValueType::kPassword; }
};

// A broker setting that is the default of a topic setting. Its number is multiplied by `factor`.
struct Synonym {
  std::string_view broker_name;
  int64_t factor = 1;
};

struct TopicSetting {
  std::string_view name;
  ValueType type;
  Unit unit = Unit::kNone;
  std::optional<std::string_view> default_value = {};
  std::string_view allowed = {};
  // The first one that is set gives the default. If there are none, the default cannot be changed.
  std::span<const Synonym> synonyms = {};
  bool listed = true;  // DescribeConfigs returns it even if it is not set
  std::string_view doc;
};

// The prefix of links' settings. The row tributary.link.NAME stands for all of them.
inline constexpr std::string_view kLinkPrefix = "tributary.link.";
// The prefix of the credentials for links. A name follows it, and then a key of Kafka's clients.
inline constexpr std::string_view kCredentialsPrefix = "tributary.credentials.";

std::span<const Setting> broker_settings();  // sorted by name
const Setting* find_setting(std::string_view name);

std::span<const TopicSetting> topic_settings();  // sorted by name
const TopicSetting* find_topic_setting(std::string_view name);

std::span<const Setting> subscription_settings();  // of a subscription to client metrics

// Returns the names of the same setting in order of precedence, such as log.retention.ms, .minutes and
// .hours. DescribeConfigs lists them as synonyms. For `listener.name.<l>.<key>` these are the name itself and
// `key`.
std::vector<std::string_view> broker_synonyms(std::string_view name);

// Returns "ssl.keystore.type" for "listener.name.internal.ssl.keystore.type", and an empty text for names
// without that prefix. Also removes a SASL mechanism in front of settings that can have one, such as
// sasl.jaas.config.
std::string_view listener_override_base(std::string_view name);

std::string_view type_name(ValueType type);
std::string_view unit_name(Unit unit);

}  // namespace tributary::config
