// The values that settings have now. Pure functions of an image and the static configuration, for any thread.
#pragma once
#include <string>
#include <string_view>

#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/storage/log_config.h"

namespace tributary::control {

// A value is taken from the topic, else the broker's dynamic configuration, the cluster-wide dynamic default,
// the static configuration, or Kafka's default.
storage::LogConfig resolve_log_config(const Image& image, const config::Values& values, NodeId node,
                                      std::string_view topic);
// The log cleaner's settings on one broker.
struct CleanerConfig {
  bool enabled = true;
  int threads = 1;
  int64_t dedupe_buffer_bytes = 128 << 20;  // shared by all threads, like io_buffer_bytes
  int64_t io_buffer_bytes = 512 << 10;
  double load_factor = 0.9;
  double io_bytes_per_second = 0;  // shared by all threads
  int64_t backoff_ms = 15'000;
  bool operator==(const CleanerConfig&) const = default;
};
CleanerConfig resolve_cleaner_config(const Image& image, const config::Values& values, NodeId node);
// Return the broker's current value of a setting; dynamic values come before static ones.
std::string broker_text(const Image& image, const config::Values& values, NodeId node, std::string_view name);
int64_t broker_number(const Image& image, const config::Values& values, NodeId node, std::string_view name);

}  // namespace tributary::control
