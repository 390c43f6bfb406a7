// The configuration as one broker sees it. Dynamic values override static ones, which override the defaults,
// in Kafka's order of precedence. Refers to the image and the values, which must outlive it.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/config/setting.h"
#include "tributary/config/values.h"
#include "tributary/control/image.h"

namespace tributary::control {

// The numbers are those in DescribeConfigs.
enum class ConfigSource : int8_t {
  kTopic = 1,
  kDynamicBroker = 2,
  kDynamicDefaultBroker = 3,
  kStaticBroker = 4,
  kDefault = 5,
  kClientMetrics = 7,
  kGroup = 8,
};

struct ResolvedConfig {
  std::optional<std::string> value;
  ConfigSource source = ConfigSource::kDefault;
};

struct ConfigSynonym {
  std::string name;
  std::string value;
  ConfigSource source;
};

class ConfigView {
 public:
  ConfigView(const Image& image, const config::Values& values, NodeId node);

  ResolvedConfig topic_setting(const config::TopicSetting& setting, const ConfigMap* topic) const;
  // Returns what topic_setting() finds for the topic setting `name`, or null if there is no such setting.
  std::optional<std::string> topic_value(std::string_view name, const ConfigMap* topic) const;
  ResolvedConfig broker_setting(std::string_view name) const;

  // Returns the values of `names` at every level, defaults included, highest level first. Values before the
  // first one of `front` are left out.
  std::vector<ConfigSynonym> synonyms(const std::vector<std::string_view>& names,
                                      std::string_view front) const;

  const ConfigMap* broker() const { return broker_; }    // null if it has no dynamic configuration
  const ConfigMap* cluster() const { return cluster_; }  // the cluster-wide default; may be null

 private:
  const ConfigMap* broker_;
  const ConfigMap* cluster_;
  const config::Values& values_;
};

const std::string* find_value(const ConfigMap* map, std::string_view name);

}  // namespace tributary::control
