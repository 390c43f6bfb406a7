// A topic in an archive in memory, and the writer of its table.
#pragma once
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "table_reader.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/table/verification.h"
#include "tributary/table/writer.h"
#include "tributary/wire/record_batch.h"
#include "unit/archive/memory_store.h"

namespace tributary::table::test {

inline constexpr TimestampMs kHourMs = 3'600'000, kDayMs = 24 * kHourMs;

// `before` sees each change first, and may refuse it, or do other things meanwhile.
class WatchedStore final : public archive::ObjectStore {
 public:
  Status put(const std::string& key, ByteView content) override {
    return change(key, [&] { return memory.put(key, content); });
  }
  Status put_new(const std::string& key, ByteView content) override {
    return change(key, [&] { return memory.put_new(key, content); });
  }
  Status replace(const std::string& key, ByteView content) override {
    return change(key, [&] { return memory.replace(key, content); });
  }
  Status remove(const std::string& key) override {
    return change(key, [&] { return memory.remove(key); });
  }
  Result<std::vector<uint8_t>> get(const std::string& key, uint64_t position, uint64_t size) override {
    return memory.get(key, position, size);
  }
  Result<archive::Listing> list(const archive::ListRequest& request) override { return memory.list(request); }
  Result<std::string> url() override { return root; }

  archive::test::MemoryStore memory;
  std::string root = "store://";
  using Watch = std::function<Status(const std::string& key)>;
  Watch before = [](const std::string&) { return Status(); }, after = before;

 private:
  Status change(const std::string& key, const std::function<Status()>& make) const {
    return before(key).and_then(make).and_then([&] { return after(key); });
  }
};

struct Sent {
  std::optional<std::string> key, value;
  TimestampMs time = 0;
};

class TableTest : public testing::Test {
 protected:
  void create(Kind kind, int32_t partitions = 1, const std::string& origin = "") {
    Uuid id;
    id.bytes[0] = ++topics_;
    demand_ = {id, kind, false,
               std::vector<std::optional<Archived>>(static_cast<size_t>(partitions), Archived{})};
    archive::TopicManifest manifest{partitions, {}, origin};
    EXPECT_TRUE(
        store_.memory.put(archive::manifest_key("c", "t", id, topics_, 0), as_bytes(to_json(manifest))));
  }

  archive::PartitionAddress address(int32_t partition = 0) const {
    return {"c", "t", *demand_.topic_id, partition};
  }
  Archived& archived(int32_t partition = 0) { return *demand_.partitions.at(static_cast<size_t>(partition)); }

  // Returns the key of the object.
  std::string upload(const std::vector<Sent>& records, int32_t partition = 0) {
    Archived& end = archived(partition);
    wire::BatchBuilder builder({.base_offset = end.next, .leader_epoch = end.epoch});
    const auto bytes = [](const auto& text) { return text ? std::optional(as_bytes(*text)) : std::nullopt; };
    for (const Sent& one : records) builder.append(one.time, bytes(one.key), bytes(one.value));
    const std::vector<uint8_t> batch = builder.build();
    const auto object =
        archive::describe(batch, end.next, end.next + std::ssize(records), ++uploads_).value();
    end.expected.until = end.next = object.next;
    std::string key = object.key(address(partition).prefix());
    EXPECT_TRUE(store_.memory.put(key, batch));
    return key;
  }
  std::string upload_values(const std::vector<std::string>& values) {
    std::vector<Sent> records;
    records.reserve(values.size());
    for (const std::string& value : values) records.push_back({std::nullopt, value});
    return upload(records);
  }

  // An unclean election.
  void cut(Offset offset, int32_t partition = 0) {
    Archived& end = archived(partition);
    const LeaderEpoch next{raw(end.epoch) + 1};
    EXPECT_TRUE(archive::store_epochs(store_.memory, address(partition), {{next, {offset, end.epoch}}}));
    end = {{0, offset}, offset, next};
  }

  std::unique_ptr<Writer> new_writer() {
    return std::make_unique<Writer>(place_, options_, Random(++writers_));
  }
  // Takes turns until nothing is left, after `pause`.
  Status settle(TimestampMs pause = 1000) {
    now_ += pause;
    Writer::Outcome outcome{{}, true};
    for (int turn = 0; outcome.has_more && turn < 10'000; ++turn) outcome = writer_->take_turn(demand_, now_);
    EXPECT_FALSE(outcome.has_more);
    return outcome.status;
  }
  void must_settle(TimestampMs pause = 1000) {
    const Status settled = settle(pause);
    ASSERT_TRUE(settled) << settled.error().message;
  }

  TableContent content() const { return {store_.memory.objects(), place_.versions_folder()}; }
  std::vector<Json> column(const std::string& name) const {
    std::vector<Json> values;
    for (const Json& row : content().rows) values.push_back(row.value(name, Json()));
    return values;
  }
  std::vector<std::string> keys_with(std::string_view part) const {
    std::vector<std::string> keys;
    for (const auto& [key, bytes] : store_.memory.objects())
      if (key.contains(part)) keys.push_back(key);
    return keys;
  }
  Verification verify() const {
    return verify_table(place_, 1 << 20, [] { return true; }, 7).value();
  }

  WatchedStore store_;
  const Place place_{store_, "c", "t"};
  WriterOptions options_;
  Demand demand_;
  TimestampMs now_ = 20'000 * kDayMs;
  uint64_t writers_ = 0;
  std::unique_ptr<Writer> writer_ = new_writer();

 private:
  uint8_t topics_ = 0;
  uint64_t uploads_ = 0;
};

}  // namespace tributary::table::test
