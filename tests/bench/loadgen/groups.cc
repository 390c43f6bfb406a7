#include "groups.h"

#include <unistd.h>

#include <thread>

#include "sync.h"

namespace tributary::bench {
namespace {

void pause() { std::this_thread::sleep_for(std::chrono::milliseconds(1)); }

Buffer ask(Socket& socket, ByteView frame) {
  if (!socket.write(frame)) die("the broker hung up");
  std::optional<Buffer> body = socket.read_answer();
  if (!body) die("the broker hung up");
  return std::move(*body);
}

GroupMember take_join(ByteView body, const std::string& group) {
  JoinAnswer answer = read_join_answer(body);
  if (answer.error != 0) die("JoinGroup: error " + std::to_string(answer.error));
  answer.member.group = group;
  return answer.member;
}

GroupMember join_alone(Socket& socket, const std::string& group) {
  GroupMember member = take_join(ask(socket, join_group_request({group, "", -1})), group);
  if (int16_t error = read_first_error(ask(socket, sync_group_request(member, std::span(&member.id, 1)))))
    die("SyncGroup: error " + std::to_string(error));
  return member;
}

// The sockets and the members behind them, in step.
class Gathering {
 public:
  Gathering(const Address& address, int members) {
    for (int i = 0; i < members; ++i) {
      sockets_.push_back(std::make_unique<Socket>(address));
      members_.push_back({group_, "", -1});
    }
  }

  // The first holds the group open until all others are known to it.
  void gather(const Address& address) {
    members_[0] = join_alone(*sockets_[0], group_);
    for (size_t i = 1; i < sockets_.size(); ++i) sockets_[i]->write(join_group_request(members_[i]));
    Socket asking(address);
    while (read_member_count(ask(asking, describe_group_request(group_))) < sockets_.size()) pause();
    sockets_[0]->write(join_group_request(members_[0]));
    take_answers();
  }

  void round() {
    for (size_t i = 0; i < sockets_.size(); ++i) sockets_[i]->write(join_group_request(members_[i]));
    take_answers();
  }

 private:
  void take_answers() {
    std::vector<std::string> assigned;
    size_t leader = 0;
    for (size_t i = 0; i < sockets_.size(); ++i) {
      Buffer body = answer_of(i);
      JoinAnswer answer = read_join_answer(body);
      members_[i] = take_join(body, group_);
      if (!answer.leads) continue;
      leader = i;
      assigned = std::move(answer.members);
    }
    if (assigned.size() != sockets_.size()) die("a rebalance ended without all members");
    for (size_t i = 0; i < sockets_.size(); ++i)
      sockets_[i]->write(
          sync_group_request(members_[i], i == leader ? assigned : std::span<const std::string>{}));
    for (size_t i = 0; i < sockets_.size(); ++i)
      if (int16_t error = read_first_error(answer_of(i))) die("SyncGroup: error " + std::to_string(error));
  }

  Buffer answer_of(size_t i) {
    std::optional<Buffer> body = sockets_[i]->read_answer();
    if (!body) die("the broker hung up on a member");
    return std::move(*body);
  }

  const std::string group_ = group_name(int(getpid()));
  std::vector<std::unique_ptr<Socket>> sockets_;
  std::vector<GroupMember> members_;
};

}  // namespace

void Rotate::answered(ByteView body, Totals& totals) {
  int16_t error = read_error_(body);
  totals.bytes += body.size();
  if (error != 0 && totals.errors++ == 0) totals.first_error = error;
}

std::string group_name(int index) { return "group-" + std::to_string(index); }

void await_coordinator(const Address& address, int groups) {
  while (read_coordinator_error(call(address, find_coordinator_request(group_name(0)))) != 0) pause();
  // Their partitions may still be on their way.
  for (int i = 0; i < groups; ++i)
    while (read_commit_error(
               call(address, offset_commit_request({group_name(i), "", -1}, "bench", 0, 1, 0))) != 0)
      pause();
}

std::unique_ptr<Traffic> commits(const std::string& topic, int32_t partitions, int index) {
  std::vector<Buffer> frames;
  constexpr int64_t kOffsets = 64;  // not the same each time
  for (int64_t offset = 0; offset < kOffsets; ++offset)
    frames.push_back(offset_commit_request({group_name(index), "", -1}, topic, 0, partitions, 1000 + offset));
  return std::make_unique<Rotate>(std::move(frames), read_commit_error);
}

std::unique_ptr<Traffic> offset_fetches(const Address& address, const std::string& topic, int32_t partitions,
                                        int index) {
  const std::string group = group_name(index);
  if (read_commit_error(call(address, offset_commit_request({group, "", -1}, topic, 0, partitions, 1000))) !=
      0)
    die("OffsetCommit is refused");
  std::vector<Buffer> frames{offset_fetch_request(group, topic, partitions)};
  return std::make_unique<Rotate>(std::move(frames), read_offset_fetch_error);
}

std::unique_ptr<Traffic> fill(const std::string& topic, int32_t partitions, int first, int last) {
  std::vector<Buffer> frames;
  for (int i = first; i < last; ++i)
    frames.push_back(offset_commit_request({group_name(i), "", -1}, topic, 0, partitions, 1000 + i));
  return std::make_unique<Rotate>(std::move(frames), read_commit_error);
}

std::unique_ptr<Traffic> heartbeats(const Address& address, int first, int last) {
  std::vector<Buffer> frames;
  Socket socket(address);
  // Not those of an earlier run, whose members are still waited for.
  const std::string run = group_name(int(getpid())) + "-";
  for (int i = first; i < last; ++i)
    frames.push_back(heartbeat_request(join_alone(socket, run + std::to_string(i))));
  return std::make_unique<Rotate>(std::move(frames), read_first_error);
}

RebalanceFacts rebalance(const Address& address, int members, uint64_t rounds) {
  Gathering gathering(address, members);
  gathering.gather(address);
  uint64_t begin = now_ns();
  for (uint64_t i = 0; i < rounds; ++i) gathering.round();
  return {double(now_ns() - begin) / 1e9, rounds};
}

uint64_t first_offset_fetch(const Address& address, const std::string& topic, int32_t partitions, int groups,
                            double seconds) {
  Buffer frame = offset_fetch_request(group_name(groups - 1), topic, partitions);
  uint64_t end = now_ns() + uint64_t(seconds * 1e9);
  for (; now_ns() < end; pause()) {
    auto answer = try_call(address, frame);
    if (answer && read_offset_fetch_error(*answer) == 0) return now_ns();
  }
  die("no offsets were fetched in time");
}

}  // namespace tributary::bench
