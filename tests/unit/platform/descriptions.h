// Descriptions for the tests of this folder.
#pragma once
#include <gmock/gmock.h>

#include <filesystem>
#include <stdexcept>

#include "tributary/platform/render.h"

namespace tributary::platform {

inline const std::filesystem::path kTree = std::filesystem::path(TRIBUTARY_TEST_DATA).parent_path();

inline constexpr std::string_view kSmall = R"(name: stream
image: registry.example/tributary
version: 0.2.0
artifacts: https://artifacts.example
kinds:
  edge:
    zones: [a, b, c]
    hosts: broker-{n}.{cluster}.example
    settings: {log: {retention.ms: 3d}}
    topics:
      bids: {partitions: 6}
      orders: {config: {retention.ms: 7d}}
    users: [bidder]
    acls: [{principal: 'User:bidder', operations: [write], topic: bids}]
clusters:
  eu-west: {kind: edge, region: aws/eu-west-1}
  us-east: {kind: edge, size: {brokers: 6, memory: 2GiB}}
  central: {zones: [x, y, z], hosts: [10.0.0.1, 10.0.0.2, 10.0.0.3]}
links:
  - from: edge
    to: central
    flows:
      - {name: wins, topics: bids, mode: gather, into: bids, filter: 'key == "win"'}
      - {name: whole, topics: orders, into: '{link}.{topic}'}
secrets:
  folder: stream/{cluster}
  keystore: keystore
  truststore: truststore
  passwords: {node: node-password, admin: admin-password, monitor: monitor-password, link: link-password, bidder: bidder-password}
)";

// Replaces the first `old`, which must be there.
inline std::string edited(std::string_view text, std::string_view old, std::string_view now) {
  return std::string(text).replace(text.find(old), old.size(), now);
}

inline Description parsed(std::string_view text) {
  auto description = parse_description("platform.yaml", text);
  if (!description) throw std::runtime_error(config::describe(description.error()));
  return *std::move(description);
}

inline std::string text_of_file(const std::filesystem::path& path) {
  return config::real_surroundings().read_file(path).value_or("");
}

inline Description shipped_description() { return parsed(text_of_file(kTree / "config/platform.yaml")); }

}  // namespace tributary::platform
