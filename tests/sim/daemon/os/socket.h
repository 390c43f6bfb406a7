// TCP as programs see it: delays, full buffers, refusals, resets, and a kernel that repeats lost packets ever
// more rarely. It has no packets of a fixed size, and no IPv6.
#pragma once
#include "descriptors.h"

namespace tributary::sim::os {

struct Endpoint {
  uint32_t address = 0;
  uint16_t port = 0;
};

class Socket final : public Resource, public std::enable_shared_from_this<Socket> {
 public:
  explicit Socket(Machine& machine) : machine_(machine) {}

  uint32_t events() const override;
  ssize_t read(Pieces into) override;
  ssize_t write(Pieces pieces) override;
  void close() override;

  int bind(Endpoint wanted);
  int listen();
  std::shared_ptr<Socket> accept();  // null if nobody waits
  int connect(Endpoint to);
  int shut_down(bool reading, bool writing);
  bool is_connected() const { return state_ == State::kConnected; }
  int take_error() { return std::exchange(error_, 0); }
  // As a firewall or a load balancer does: both ends get a reset.
  void break_off();

  Endpoint local, remote;
  size_t low_water = 1;
  Nanos user_timeout = 0;
  bool keeps_alive = false;
  Nanos keep_alive_idle = 2 * kHour;

 private:
  enum class State { kNew, kListening, kConnecting, kConnected, kDead };
  struct Segment {
    std::string bytes;  // none: the end of the stream, or a probe
    bool is_end = false;
    Nanos due = 0;
    bool is_on_line = false;
  };

  void later(Nanos time, void (Socket::*action)());
  void knock();
  void establish();
  void probe();
  void send(Segment segment);
  void transmit();
  bool has_arrived();
  bool deliver_due();
  void repeat_later(void (Socket::*action)(), Nanos first_pause, Nanos usual_timeout);
  void reset_peer();
  void die(int error);

  Machine& machine_;
  State state_ = State::kNew;
  std::shared_ptr<Socket> peer_;
  std::deque<std::shared_ptr<Socket>> backlog_;
  std::deque<Segment> unsent_;
  size_t unsent_bytes_ = 0;
  ByteQueue received_;
  const size_t buffer_bytes_ = size_t{16} << (10 + chance().below(9));
  bool is_transmitting_ = false;  // a timer is set
  bool is_unacknowledged_ = false;
  bool has_sent_end_ = false, has_received_end_ = false, is_closed_ = false;
  std::optional<Nanos> unheard_since_;
  int error_ = 0;
};

}  // namespace tributary::sim::os
