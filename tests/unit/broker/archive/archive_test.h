// A broker with an archive in memory.
#pragma once
#include "running_broker.h"
#include "tributary/archive/progress.h"
#include "tributary/archive/segment_object.h"
#include "unit/archive/memory_store.h"

namespace tributary::broker::test {

using archive::test::MemoryStore;

// What a broker closes when it stops is not the store itself.
class Door : public archive::ObjectStore {
 public:
  explicit Door(MemoryStore& store) : store_(store) {}
  Status put(const std::string& key, ByteView content) override { return store_.put(key, content); }
  Status put_new(const std::string& key, ByteView content) override { return store_.put_new(key, content); }
  Status replace(const std::string& key, ByteView content) override { return store_.replace(key, content); }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    return store_.get(key, position, size);
  }
  Result<archive::Listing> list(const archive::ListRequest& request) override { return store_.list(request); }
  Status remove(const std::string& key) override { return store_.remove(key); }

 private:
  MemoryStore& store_;
};

class ArchiveTest : public BrokerTest {
 protected:
  RunningBroker::Overrides settings(const std::string& topics = ".*") const {
    return with({"tributary.archive.s3.bucket=memory", "tributary.archive.interval.ms=100",
                 "tributary.archive.topics=" + topics});
  }
  RunningBroker::Adjust archive() {
    return [this](BrokerOptions& options) {
      options.open_archive = [this](const auto&) { return std::make_unique<Door>(store_); };
    };
  }
  // All that is stored of a topic's partition, in the order of the log.
  std::vector<archive::SegmentObject> stored(const std::string& topic, int32_t partition = 0) const {
    std::vector<archive::SegmentObject> found;
    for (const auto& [key, content] : store_.objects()) {
      const std::string_view name = std::string_view(key).substr(key.rfind('/') + 1);
      const bool matches = key.find("/" + topic + "/") != std::string::npos &&
                           key.find(fmt::format("/{}/{}", partition, name)) != std::string::npos;
      if (matches && name.ends_with(".log")) found.push_back(*archive::SegmentObject::parse(name));
    }
    return found;
  }
  // Without the manifests.
  std::vector<std::vector<uint8_t>> segments() const {
    std::vector<std::vector<uint8_t>> found;
    for (const auto& [key, content] : store_.objects())
      if (key.ends_with(".log")) found.push_back(content);
    return found;
  }
  Offset archived(const std::string& topic, int32_t partition = 0) const {
    const auto objects = stored(topic, partition);
    return objects.empty() ? 0 : objects.back().next;
  }
  // The keys that have `part` in them.
  std::vector<std::string> keys_with(std::string_view part) const {
    std::vector<std::string> found;
    for (const auto& [key, content] : store_.objects())
      if (key.find(part) != std::string::npos) found.push_back(key);
    return found;
  }
  // Of the only broker.
  archive::Progress progress() {
    const auto keys = keys_with("/progress-");
    if (keys.empty()) return {};
    const NodeId broker{std::stoi(keys[0].substr(keys[0].rfind('-') + 1))};
    return archive::read_progress(store_, keys[0].substr(0, keys[0].find('/')), broker)
        .value_or(archive::Progress{});
  }
  bool reaches(Offset end, const std::string& topic = "t", int32_t partition = 0) const {
    return eventually([&] { return archived(topic, partition) == end; });
  }
  static std::string cluster_of(Client& client) {
    wire::MetadataRequest request;
    return std::string(client.call<wire::MetadataResponse>(request, 12)->cluster_id.value_or(""));
  }
  // Restores `t` into `copy` as the command does it: a promotion does not wait for a topic that does not
  // exist.
  static Topic restore_copy(Client& client, const std::string& cluster_id, const Uuid& topic_id,
                            const std::string& span = "", const Configs& configs = {}) {
    const auto note = [&](std::string_view state, const std::string& more) {
      const std::string record = fmt::format(
          R"({{"link": "@archive", "cluster_id": "{}", "topic": "t", "topic_id": "{}", "state": "{}"{}}})",
          cluster_id, topic_id.to_string(), state, more);
      set_configs(client, kBrokerConfigs, "", {{"tributary.mirror.copy", record}});
    };
    note("paused", span);
    Topic copy = create_topic(client, "copy", 2, configs);
    note("promoting", fmt::format(R"({}, "restored_id": "{}")", span, copy.id.to_string()));
    return copy;
  }

  MemoryStore store_;
};
}  // namespace tributary::broker::test
