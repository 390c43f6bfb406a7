#include "server.h"

#include <sys/sendfile.h>
#include <sys/socket.h>

#include <algorithm>

namespace tributary::bench {
namespace {

constexpr int16_t kProduce = 0, kFetch = 1, kOffsetCommit = 8, kFindCoordinator = 10, kCreateTopics = 19;

// Sends what is in `out`, and then the range without copying it.
void send_file(int socket, Encoder& out, Partition::Range range) {
  send(socket, out.buffer().data(), out.size(), MSG_MORE);
  out.buffer().clear();
  auto position = off_t(range.position);
  for (ssize_t sent = 1; range.size > 0 && sent > 0; range.size -= size_t(sent))
    sent = sendfile(socket, range.file, &position, range.size);
}

}  // namespace

Server::Server(std::string directory, const std::vector<int>& followers)
    : directory_(std::move(directory)), commits_(directory_ + "/commits") {
  for (const int socket : followers) followers_.push_back({socket});
}

size_t Server::take(int socket, MutableBytes bytes) {
  if (size_t(socket) >= peers_.size()) peers_.resize(size_t(socket) + 1), fetches_.resize(peers_.size());
  const auto follower = std::ranges::find(followers_, socket, &Follower::socket);
  size_t used = 0;
  while (bytes.size() - used >= 4) {
    const size_t size = size_t(load_be<int32_t>(bytes.data() + used)) + 4;
    if (size > bytes.size() - used) break;
    if (follower == followers_.end())
      handle(socket, bytes.subspan(used, size));
    else
      ++follower->answers;
    used += size;
  }
  return used;
}

void Server::handle(int socket, MutableBytes frame) {
  Decoder in(frame.subspan(4));
  const int16_t key = in.i16();
  in.i16();
  const int32_t correlation_id = in.i32();
  in.string();
  if (key == kFetch) return fetch(socket, correlation_id, in);
  Peer& peer = peers_[size_t(socket)];
  const size_t begin = peer.out.size();
  peer.out.i32(0).i32(correlation_id);
  switch (key) {
    case kProduce:
      produce(in, peer.out);
      break;
    case kOffsetCommit:
      commit(frame, in, peer.out);
      break;
    case kFindCoordinator:
    case kCreateTopics:
      peer.out.i32(0).i32(0);
      break;  // no error; a partition is made when it is first named
    default:
      die("the floor does not serve requests with the key " + std::to_string(key));
  }
  const size_t size = peer.out.size() - begin;
  store_be<int32_t>(peer.out.buffer().data() + begin, int32_t(size - 4));
  if (key != kProduce || followers_.empty()) return answered_.push_back(socket);
  passed_on_.push_back({frame.data(), frame.size()});
  held_.push_back({socket, size});
  peer.held += size;
}

void Server::produce(Decoder& in, Encoder& out) {
  in.string(), in.i16(), in.i32(), in.i32();
  const std::string_view name = in.string();
  Topic& partitions = topic(name);
  int32_t count = in.i32();
  for (out.i32(1).string(name).i32(count); count > 0; --count) {
    const int32_t index = in.i32();
    Partition& target = partition(partitions, name, index);
    will_write(target);
    out.i32(index)
        .i16(0)
        .i64(target.append_batch(mutable_bytes(in.bytes())))
        .i64(-1)
        .i64(0)
        .i32(0)
        .null_string();
  }
  out.i32(0);
}

void Server::commit(MutableBytes frame, Decoder& in, Encoder& out) {
  will_write(commits_);
  commits_.append(frame);
  in.string(), in.i32(), in.string(), in.i64(), in.i32();
  out.i32(1).string(in.string());
  int32_t count = in.i32();
  for (out.i32(count); count > 0; --count) {
    out.i32(in.i32()).i16(0);
    in.i64(), in.string();
  }
}

void Server::fetch(int socket, int32_t correlation_id, Decoder& in) {
  Fetch& asked = fetches_[size_t(socket)];
  asked.correlation_id = correlation_id;
  in.i32(), in.i32();
  asked.waits = in.i32() > 0;
  asked.most = size_t(in.i32());
  in.i8(), in.i32(), in.i32(), in.i32();
  asked.topic = in.string();
  Topic& partitions = topic(asked.topic);
  asked.wanted.resize(size_t(in.i32()));
  for (Wanted& wanted : asked.wanted) {
    wanted.index = in.i32();
    wanted.partition = &partition(partitions, asked.topic, wanted.index);
    in.i32();
    wanted.offset = in.i64();
    in.i64();
    wanted.most = size_t(in.i32());
    if (asked.waits && wanted.offset == wanted.partition->end()) wanted.partition->follow();
  }
  fetching_.push_back(socket);
}

// Returns false if the fetch goes on waiting, which it does without a time limit.
bool Server::answer(int socket, const Fetch& fetch) {
  constexpr size_t kFixed = 24, kEachPartition = 42;
  size_t records = 0;
  for (const Wanted& wanted : fetch.wanted)
    records += wanted.partition->read(wanted.offset, std::min(wanted.most, fetch.most - records)).size;
  if (records == 0 && fetch.waits) return false;
  Encoder& out = peers_[size_t(socket)].out;
  out.i32(int32_t(kFixed + fetch.topic.size() + kEachPartition * fetch.wanted.size() + records))
      .i32(fetch.correlation_id);
  out.i32(0).i16(0).i32(0).i32(1).string(fetch.topic).i32(int32_t(fetch.wanted.size()));
  for (const Wanted& wanted : fetch.wanted) {
    const Partition::Range range = wanted.partition->read(wanted.offset, std::min(wanted.most, records));
    records -= range.size;
    const int64_t end = wanted.partition->end();
    out.i32(wanted.index).i16(0).i64(end).i64(end).i64(0).i32(0).i32(-1).i32(int32_t(range.size));
    if (range.memory != nullptr)
      out.raw({range.memory, range.size});
    else if (range.size > 0)
      send_file(socket, out, range);
  }
  answered_.push_back(socket);
  return true;
}

void Server::release() {
  if (followers_.empty()) return;
  const uint64_t replicated = std::ranges::min(followers_, {}, &Follower::answers).answers;
  for (; released_ < replicated; ++released_, held_.pop_front()) {
    const auto [socket, size] = held_.front();
    if (socket < 0) continue;
    peers_[size_t(socket)].held -= size;
    answered_.push_back(socket);
  }
}

void Server::end_turn(const Send& send) {
  if (!passed_on_.empty()) {
    for (const Follower& follower : followers_) {
      std::vector<iovec> pieces = passed_on_;
      send(follower.socket, pieces);
    }
    passed_on_.clear();
  }
  for (Partition* one : written_) one->write();
  written_.clear();
  release();
  std::erase_if(fetching_, [&](int socket) { return answer(socket, fetches_[size_t(socket)]); });
  for (const int socket : answered_) {
    Peer& peer = peers_[size_t(socket)];
    Buffer& out = peer.out.buffer();
    const size_t size = out.size() - peer.held;
    if (size == 0) continue;
    iovec piece{out.data(), size};
    send(socket, {&piece, 1});
    out.erase(out.begin(), out.begin() + ptrdiff_t(size));
  }
  answered_.clear();
}

void Server::close(int socket) {
  if (std::ranges::count(followers_, socket, &Follower::socket) > 0) die("a follower has gone");
  if (size_t(socket) < peers_.size()) peers_[size_t(socket)] = {};
  std::erase(fetching_, socket);
  for (Held& held : held_)
    if (held.socket == socket) held.socket = -1;
  ::close(socket);
}

Server::Topic& Server::topic(std::string_view name) {
  const auto found = topics_.find(name);
  return found != topics_.end() ? found->second : topics_[std::string(name)];
}

Partition& Server::partition(Topic& topic, std::string_view name, int32_t index) {
  while (topic.size() <= size_t(index))
    topic.emplace_back(directory_ + "/" + std::string(name) + "-" + std::to_string(topic.size()));
  return topic[size_t(index)];
}

void Server::will_write(Partition& partition) {
  if (!partition.has_unwritten()) written_.push_back(&partition);
}

}  // namespace tributary::bench
