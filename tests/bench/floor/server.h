// What the floor does with requests. It understands only those of the load generator, and checks nothing. A
// turn takes all that has arrived, and then makes one system call for each file and each socket that gets
// something. Sockets block.
//
// A leader passes produce requests on to its followers as they are, and answers when both have answered.
#pragma once
#include <deque>
#include <functional>
#include <map>

#include "partition.h"

namespace tributary::bench {

class Server {
 public:
  using Send = std::function<void(int socket, std::span<iovec> pieces)>;

  Server(std::string directory, const std::vector<int>& followers);

  // Takes the whole frames at the beginning of `bytes`, and returns their size. They must stay until
  // end_turn() has returned.
  size_t take(int socket, MutableBytes bytes);
  void end_turn(const Send& send);
  void close(int socket);

 private:
  using Topic = std::deque<Partition>;
  struct Peer {
    Encoder out;
    size_t held = 0;  // the end of `out` waits for the followers
  };
  struct Follower {
    int socket;
    uint64_t answers = 0;
  };
  struct Held {
    int socket;
    size_t size;
  };
  struct Wanted {
    int32_t index;
    Partition* partition;
    int64_t offset;
    size_t most;
  };
  struct Fetch {
    int32_t correlation_id = 0;
    bool waits = false;
    size_t most = 0;
    std::string topic;
    std::vector<Wanted> wanted;
  };

  void handle(int socket, MutableBytes frame);
  void produce(Decoder& in, Encoder& out);
  void commit(MutableBytes frame, Decoder& in, Encoder& out);
  void fetch(int socket, int32_t correlation_id, Decoder& in);
  bool answer(int socket, const Fetch& fetch);
  void release();
  Topic& topic(std::string_view name);
  Partition& partition(Topic& topic, std::string_view name, int32_t index);
  void will_write(Partition& partition);

  const std::string directory_;
  std::map<std::string, Topic, std::less<>> topics_;
  Partition commits_;
  std::vector<Peer> peers_;     // by socket
  std::vector<Fetch> fetches_;  // by socket
  std::vector<int> fetching_, answered_;
  std::vector<Partition*> written_;
  std::vector<Follower> followers_;
  std::vector<iovec> passed_on_;
  std::deque<Held> held_;
  uint64_t released_ = 0;
};

// Each serves the listening socket and those to the followers, for ever.
[[noreturn]] void serve_with_epoll(Server& server, int listener, const std::vector<int>& followers);
// Returns the reason if the kernel refuses.
std::string serve_with_uring(Server& server, int listener, const std::vector<int>& followers);

}  // namespace tributary::bench
