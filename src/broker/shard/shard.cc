#include "shard/shard.h"

#include "shard/anonymous_clients.h"
#include "shard/request.h"
#include "tributary/base/assert.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/reader.h"

namespace tributary::broker {

Shard::Shard(Node& node, size_t index)
    : IoThread(node.network),
      node_(node),
      index_(index),
      probe_(node.apis.rows().size(), node.controller_apis.rows().size()),
      values_(node.values) {}

Shard::~Shard() = default;

void Shard::set_parts(ShardParts parts) {
  TRIBUTARY_ASSERT(!parts_.roles && parts.roles, "a shard gets its parts once");
  parts_ = std::move(parts);
  post([this] {
    reap_idle();
    for_each_part([](ShardPart& part) { part.start(); });
  });
}

void Shard::stop() {
  post([this] {
    write_staged();
    run_scheduled();
    flush_connections();
    for_each_part([](ShardPart& part) { part.stop(); });
    close_connections();
    // When responses are sent, new requests may stage batches. A log with staged batches cannot be closed.
    while (!to_write_.empty()) write_partitions();
    loop().stop();
  });
}

void Shard::release() {
  sync_check_.cancel();
  forget_newest_.cancel();
  for_each_part([](ShardPart& part) { part.release(); });
  release_connections();
  ready_.clear();
  awaiting_sync_.clear();
  sole_copies_.clear();
  sole_copies_in_turn_.clear();
  topics_by_name_.clear();
  topics_.clear();
}

// ---- requests

namespace {

// Returns the beginning of the client id for the log, with control characters escaped, because the client
// chooses the text. Its place is the same in all versions of the header but one, which no client sends.
std::string client_id_of(ByteView frame) {
  constexpr size_t kShownLength = 64;
  wire::Reader reader(frame.subspan(8));
  const auto id = reader.read_nullable_string(false);
  return fmt::format("{:?}", (reader.ok() ? id.value_or("") : "").substr(0, kShownLength));
}

}  // namespace

void Shard::reject_unserved(net::Connection& connection, ByteView frame) {
  probe_.unserved_requests.add_unshared();
  const auto key = load_be<int16_t>(frame.data());
  const std::string_view name = wire::api_name(static_cast<wire::ApiKey>(key));
  connection.reject(fmt::format("this broker does not support version {2} of API {0} ({1}); client id {3}",
                                key, name.empty() ? "unknown" : name, load_be<int16_t>(frame.data() + 2),
                                client_id_of(frame)));
}

int Shard::lane_of(ByteView frame) const {
  if (frame.size() < sizeof(int16_t)) return 0;
  const auto key = load_be<int16_t>(frame.data());
  const Api* api = node_.apis.find(key);
  return api != nullptr && api->pipelined ? key + 1 : 0;
}

void Shard::dispatch(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
                     const net::BufferPtr& owner, net::MemoryShare memory) {
  if (frame.size() < 8) return connection->reject("the request is too short to have a header");
  const auto key = load_be<int16_t>(frame.data());
  const auto version = load_be<int16_t>(frame.data() + 2);
  const bool for_controllers = connection->listener().for_controllers;
  const Api* api = (for_controllers ? node_.controller_apis : node_.apis).find(key);
  const bool known = api != nullptr && !(api->in_clusters && node_.is_single_node);
  const bool served = known && version >= api->min_version && version <= api->max_version;
  if (!served && (!known || api->key != wire::ApiKey::kApiVersions))
    return reject_unserved(*connection, frame);

  wire::RequestHeader header;
  ByteView body;
  if (served) {
    wire::Reader reader(frame);
    header.decode(reader, wire::request_header_version(key, version));
    if (!reader.ok())
      return connection->reject(fmt::format("malformed header of a {} request", wire::api_name(api->key)));
    body = frame.last(reader.remaining());
  } else {
    // An ApiVersions request with an unknown, newer version. Only its fixed part can be read, and the
    // response has the layout of version 0 (KIP-511).
    header.api_key = key;
    header.api_version = version;
    header.correlation_id = load_be<int32_t>(frame.data() + 4);
  }
  probe_.of(*api, for_controllers).requests.add_unshared();
  if (!connection->counted_as_anonymous && api->key != wire::ApiKey::kApiVersions &&
      connection->caller().principal.is_anonymous())
    connection->counted_as_anonymous = node_.anonymous_clients->add(
        connection->listener().name, connection->caller().host, header.client_id.value_or(""));
  auto request = std::make_shared<Request>(std::move(connection), sequence, *api, std::move(header), body,
                                           owner, std::move(memory));
  if (!request->quota().applies()) return serve(std::move(request), frame);
  if (api->key == wire::ApiKey::kProduce) request->quota().charge_produce(frame.size());
  serve(request, frame);
  request->quota().charge_time(now_ns() - request->received_ns());
}

void Shard::serve(std::shared_ptr<Request> request, ByteView frame) {
  // A controller checks on its own thread, where its rules are.
  if (!request->connection().listener().for_controllers) {
    if (const auto refusal = request->access().refusal_for(request->api().needs, request->arena()))
      return request->refuse(*refusal);
  }
  const auto handle = request->api().handle;
  handle != nullptr ? handle(std::move(request)) : node_.forward_to_controller(std::move(request), frame);
}

// Its sender has not logged in, and the response to a large request may be much larger.
void Shard::refuse(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
                   wire::ErrorCode error) {
  constexpr size_t kLargestAnswered = 16 * 1024;
  wire::Reader reader(frame);
  const int16_t key = reader.read_int16(), version = reader.read_int16();
  const Api* api = (connection->listener().for_controllers ? node_.controller_apis : node_.apis).find(key);
  wire::RequestHeader header;
  reader = wire::Reader(frame);
  if (frame.size() > kLargestAnswered || api == nullptr || version < api->min_version ||
      version > api->max_version || !header.decode(reader, wire::request_header_version(key, version)))
    return connection->complete_silently(sequence);
  Request(std::move(connection), sequence, *api, std::move(header), frame.last(reader.remaining()), nullptr,
          {})
      .refuse(error);
}

// As in Kafka, the connection is held for a moment, so that the client does not come back at once.
void Shard::accept(Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
                   const net::BoundListener& listener, net::ConnectionCounts::Place place) {
  constexpr int64_t kLongestHoldMs = 1000;
  const auto connection = adopt(std::move(socket), peer, listener, std::move(place));
  const int64_t pause_ms = listener.for_controllers ? 0 : charge_connection(*this, connection->caller().host);
  if (pause_ms > 0)
    connection->close_after(std::chrono::milliseconds(std::min(pause_ms, kLongestHoldMs)),
                            "its IP address has exceeded the connection_creation_rate quota");
}

// ---- partitions

void Shard::set_image(control::ImagePtr image) {
  assert_owner();
  TRIBUTARY_ASSERT(image != nullptr);
  for_each_part([&](ShardPart& part) { part.on_image(image_, image); });
  image_ = std::move(image);
  metadata_cache_.clear();
}

void Shard::add_partition(std::unique_ptr<replica::Partition> partition, const ReplicaRole& role) {
  assert_owner();
  auto& slot = topics_[partition->topic_id()];
  if (!slot) {
    slot = std::make_unique<TopicSlot>();
    slot->name = partition->name().topic;
    slot->id = partition->topic_id();
  }
  topics_by_name_[slot->name] = slot.get();
  const auto index = static_cast<size_t>(partition->name().partition);
  if (slot->partitions.size() <= index) slot->partitions.resize(index + 1);
  TRIBUTARY_ASSERT(!slot->partitions[index], "{} is open twice", partition->log().directory());
  TRIBUTARY_ASSERT(node_.shard_of(slot->id, partition->name().partition) == index_,
                   "requests would not find it here");
  slot->partitions[index] = std::move(partition);
  for_each_part([&](ShardPart& part) { part.on_added(*slot->partitions[index]); });
  ++slot->open;
  ++partition_count_;
  watch_sync(*slot->partitions[index]);
  parts_.roles->set_role(*slot->partitions[index], role);
}

void Shard::set_role(const Uuid& topic, int32_t index, const ReplicaRole& role) {
  if (auto* partition = find_partition(topic, index)) parts_.roles->set_role(*partition, role);
}

std::unique_ptr<replica::Partition> Shard::remove_partition(const Uuid& topic, int32_t index) {
  const auto found = topics_.find(topic);
  if (found == topics_.end() || find_partition(topic, index) == nullptr) return nullptr;
  TopicSlot& slot = *found->second;
  for_each_part([&](ShardPart& part) { part.on_removing(*slot.partitions[static_cast<size_t>(index)]); });
  auto partition = std::move(slot.partitions[static_cast<size_t>(index)]);
  to_write_.remove(partition.get());
  awaiting_sync_.erase(partition.get());
  if (sole_copies_.erase(partition.get()) > 0) std::erase(sole_copies_in_turn_, partition.get());
  std::erase(keeping_newest_, partition.get());
  partition->log().keep_newest(false);
  TRIBUTARY_ASSERT(slot.open > 0 && partition_count_ > 0);
  --partition_count_;
  if (--slot.open == 0) {
    const auto named = topics_by_name_.find(slot.name);
    if (named != topics_by_name_.end() && named->second == &slot) topics_by_name_.erase(named);
    topics_.erase(found);
  }
  return partition;
}

void Shard::set_config(const Uuid& topic, const storage::LogConfig& config) {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  for (auto& partition : found->second->partitions) {
    if (!partition) continue;
    partition->log().set_config(config, node_.clock.wall_ms());
    for_each_part([&](ShardPart& part) { part.on_config(*partition); });
    watch_sync(*partition);
  }
}

replica::Partition* Shard::find_partition(const Uuid& topic, int32_t index) {
  assert_owner();
  const auto found = topics_.find(topic);
  if (found == topics_.end() || index < 0) return nullptr;
  const auto& partitions = found->second->partitions;
  return static_cast<size_t>(index) < partitions.size() ? partitions[static_cast<size_t>(index)].get()
                                                        : nullptr;
}

PartitionLocation Shard::locate(std::string_view topic, int32_t index) {
  assert_owner();
  const auto found = topics_by_name_.find(topic);
  if (found != topics_by_name_.end() && index >= 0) {
    const auto& partitions = found->second->partitions;
    if (static_cast<size_t>(index) < partitions.size() && partitions[static_cast<size_t>(index)]) {
      return {partitions[static_cast<size_t>(index)].get(), index_, wire::ErrorCode::kNone,
              found->second->id};
    }
  }
  return locate_from_image(image_->find_topic(topic), index);
}

PartitionLocation Shard::locate(const Uuid& topic, int32_t index) {
  if (auto* partition = find_partition(topic, index))
    return {partition, index_, wire::ErrorCode::kNone, topic};
  const control::TopicPtr known = image_->find_topic(topic);
  if (!known) return {nullptr, index_, wire::ErrorCode::kUnknownTopicId, topic};
  return locate_from_image(known, index);
}

// The partition is not open here: it is on another shard, is not open yet, or is unknown.
PartitionLocation Shard::locate_from_image(const control::TopicPtr& topic, int32_t index) const {
  if (!topic || index < 0 || static_cast<size_t>(index) >= topic->partitions.size()) {
    return {nullptr, index_, wire::ErrorCode::kUnknownTopicOrPartition, {}};
  }
  const size_t owner = node_.shard_of(topic->id, index);
  if (owner == index_) return {nullptr, index_, why_absent(topic->id, index), topic->id};
  return {nullptr, owner, wire::ErrorCode::kNone, topic->id};
}

void Shard::for_each_partition(const std::function<void(replica::Partition&)>& visit) {
  for (auto& [id, slot] : topics_) {
    for (auto& partition : slot->partitions) {
      if (partition) visit(*partition);
    }
  }
}

void Shard::for_each_partition_of(std::string_view topic,
                                  const std::function<void(replica::Partition&)>& visit) {
  const auto slot = topics_by_name_.find(topic);
  if (slot == topics_by_name_.end()) return;
  for (auto& partition : slot->second->partitions) {
    if (partition) visit(*partition);
  }
}

// ---- turns

void Shard::schedule_write(replica::Partition& partition) {
  if (std::exchange(partition.write_scheduled, true)) return;
  to_write_.add(&partition);
  loop().need_work();
}

void Shard::schedule(std::function<void()> work) {
  ready_.add(std::move(work));
  loop().need_work();
}

void Shard::write_staged() {
  ready_.seal();
  write_partitions();
}

void Shard::run_scheduled() {
  ready_.take_sealed([](const auto& work) { work(); });
}

void Shard::before_move() {
  for_each_part([](ShardPart& part) { part.before_move(); });
}

void Shard::after_move() {
  for_each_part([](ShardPart& part) { part.after_move(); });
}

// Fetches that wait for a partition then get its next records without reading them back from the file.
void Shard::keep_newest(replica::Partition& partition) {
  constexpr size_t kMostLogs = 256;
  if (keeping_newest_.size() == kMostLogs) return;
  partition.log().keep_newest(true);
  keeping_newest_.push_back(&partition);
  if (forget_newest_.armed()) return;
  forget_newest_ = timers().after(std::chrono::seconds(1), [this] {
    forget_newest_.cancel();
    for (replica::Partition* one : std::exchange(keeping_newest_, {})) one->log().keep_newest(false);
  });
}

void Shard::write_partitions() {
  to_write_.take([this](replica::Partition* partition) {
    partition->write_scheduled = false;
    if (partition->is_watched() && !partition->log().keeps_newest()) keep_newest(*partition);
    if (Status written = partition->flush(); !written) {
      if (node_.storage_log.allow(now_ns())) {
        spdlog::error("cannot append to {}-{}: {}", partition->name().topic, partition->name().partition,
                      written.error().message);
      }
    }
    appended(*partition);
  });
}

}  // namespace tributary::broker
