#include "socket.h"

#include <algorithm>

#include "network.h"

namespace tributary::sim::os {
namespace {

constexpr Nanos kFirstRepeat = 200 * kMillisecond, kLongestRepeat = 2 * kMinute;
constexpr Nanos kConnectTimeout = 127 * kSecond, kSendTimeout = 15 * kMinute;

std::map<std::pair<uint32_t, uint16_t>, Socket*> bound;  // by machine and port

uint16_t free_port() {
  static uint32_t given = 0;
  return static_cast<uint16_t>(32768 + given++ % 28000);
}

}  // namespace

uint32_t Socket::events() const {
  if (state_ == State::kListening) return backlog_.empty() ? 0 : uint32_t{EPOLLIN};
  if (state_ == State::kConnecting) return 0;
  if (state_ == State::kNew) return EPOLLOUT | EPOLLHUP;
  if (state_ == State::kDead)
    return EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLHUP | (error_ != 0 ? uint32_t{EPOLLERR} : 0);
  uint32_t events = unsent_bytes_ < buffer_bytes_ ? uint32_t{EPOLLOUT} : 0;
  if (received_.size() >= std::min(low_water, buffer_bytes_)) events |= EPOLLIN;
  if (has_received_end_) events |= EPOLLIN | EPOLLRDHUP | (has_sent_end_ ? uint32_t{EPOLLHUP} : 0);
  return events;
}

void Socket::later(Nanos time, void (Socket::*action)()) {
  at(time, [self = shared_from_this(), action] { (*self.*action)(); });
}

// Each pause is as long as the silence so far.
void Socket::repeat_later(void (Socket::*action)(), Nanos first_pause, Nanos usual_timeout) {
  if (!unheard_since_) unheard_since_ = now();
  const Nanos end = *unheard_since_ + (user_timeout > 0 ? user_timeout : usual_timeout);
  if (now() >= end) return die(ETIMEDOUT);
  later(std::min(end, after(std::clamp(now() - *unheard_since_, first_pause, kLongestRepeat))), action);
}

void Socket::die(int error) {
  if (std::exchange(state_, State::kDead) == State::kDead) return;
  error_ = error;
  unsent_.clear();
  announce(events());
}

void Socket::reset_peer() {
  if (!reaches(machine_, peer_->machine_)) return;
  at(after(delay_between(machine_, peer_->machine_)), [peer = peer_] { peer->die(ECONNRESET); });
}

void Socket::break_off() {
  if (state_ != State::kConnected) return;
  reset_peer();
  die(ECONNRESET);
}

// ---- connecting

int Socket::bind(Endpoint wanted) {
  if (wanted.address != 0 && wanted.address != kLoopback && wanted.address != machine_.address)
    return -EADDRNOTAVAIL;
  if (wanted.port == 0) wanted.port = free_port();
  if (!bound.emplace(std::pair(machine_.address, wanted.port), this).second) return -EADDRINUSE;
  local = wanted;
  return 0;
}

int Socket::listen() {
  state_ = State::kListening;
  return 0;
}

std::shared_ptr<Socket> Socket::accept() {
  if (backlog_.empty()) return nullptr;
  std::shared_ptr<Socket> first = std::move(backlog_.front());
  backlog_.pop_front();
  return first;
}

int Socket::connect(Endpoint to) {
  if (state_ != State::kNew) return -EISCONN;
  if (to.address == 0) to.address = kLoopback;
  const Machine* target = to.address == kLoopback ? &machine_ : machine_at(to.address);
  if (target == nullptr) return -ENETUNREACH;
  remote = to;
  local = {to.address == kLoopback ? kLoopback : machine_.address, free_port()};
  state_ = State::kConnecting;
  later(after(2 * delay_between(machine_, *target)), &Socket::knock);
  return -EINPROGRESS;
}

void Socket::knock() {
  if (state_ != State::kConnecting) return;
  Machine& target = remote.address == kLoopback ? machine_ : *machine_at(remote.address);
  if (!reaches(machine_, target) || !reaches(target, machine_))
    return repeat_later(&Socket::knock, kSecond, kConnectTimeout);
  const auto found = bound.find({target.address, remote.port});
  Socket* listener = found == bound.end() ? nullptr : found->second;
  if (listener == nullptr || listener->state_ != State::kListening ||
      (listener->local.address != 0 && listener->local.address != remote.address))
    return die(ECONNREFUSED);
  peer_ = std::make_shared<Socket>(target);
  peer_->peer_ = shared_from_this();
  peer_->local = remote;
  peer_->remote = local;
  peer_->establish();
  establish();
  listener->backlog_.push_back(peer_);
  listener->announce(EPOLLIN);
}

void Socket::establish() {
  state_ = State::kConnected;
  unheard_since_.reset();
  announce(EPOLLOUT);
  if (keeps_alive) later(after(keep_alive_idle), &Socket::probe);
}

void Socket::probe() {
  if (state_ != State::kConnected || is_closed_) return;
  if (unsent_.empty()) send({});
  later(after(keep_alive_idle), &Socket::probe);
}

// ---- bytes

ssize_t Socket::write(Pieces pieces) {
  if (error_ != 0) return -take_error();
  if (state_ == State::kConnecting) return -EAGAIN;
  if (state_ != State::kConnected || has_sent_end_) return -EPIPE;
  if (unsent_bytes_ >= buffer_bytes_) return -EAGAIN;
  std::string bytes = gather(pieces, buffer_bytes_ - unsent_bytes_);
  const ssize_t size = std::ssize(bytes);
  trace(bytes);
  if (size > 1 && chance().one_in(32)) {  // so that readers get parts of frames
    const size_t first = 1 + chance().below(bytes.size() - 1);
    send({bytes.substr(0, first)});
    bytes.erase(0, first);
  }
  send({std::move(bytes)});
  return size;
}

void Socket::send(Segment segment) {
  segment.due = after(delay_between(machine_, peer_->machine_));
  unsent_bytes_ += segment.bytes.size();
  unsent_.push_back(std::move(segment));
  if (!std::exchange(is_transmitting_, true)) later(unsent_.front().due, &Socket::transmit);
}

// If only the way back is cut, the first bytes arrive. Then the sender waits for their acknowledgement.
void Socket::transmit() {
  if (state_ != State::kConnected) return;
  const bool arrives = reaches(machine_, peer_->machine_),
             is_answered = arrives && reaches(peer_->machine_, machine_);
  const bool is_welcome = !arrives || (is_unacknowledged_ && !is_answered) || deliver_due();
  is_unacknowledged_ = !is_answered && (arrives || is_unacknowledged_);
  if (!is_answered) return repeat_later(&Socket::transmit, kFirstRepeat, kSendTimeout);
  if (!is_welcome) return peer_->reset_peer();
  unheard_since_.reset();
  is_transmitting_ = !unsent_.empty() && peer_->received_.size() < peer_->buffer_bytes_;
  if (is_transmitting_) later(unsent_.front().due, &Socket::transmit);
}

// For the first segment. On a narrow line, the connections take turns with a packet each.
bool Socket::has_arrived() {
  Segment& first = unsent_.front();
  Line* line = line_between(machine_, peer_->machine_);
  if (first.due > now() || first.is_on_line || line == nullptr) return first.due <= now();
  if (first.bytes.size() > Line::kPacketBytes) {
    Segment packet{first.bytes.substr(0, Line::kPacketBytes)};
    first.bytes.erase(0, Line::kPacketBytes);
    unsent_.push_front(std::move(packet));
  }
  unsent_.front().is_on_line = true;
  unsent_.front().due = line->carry(unsent_.front().bytes.size());
  return false;
}

// Returns false if the other kernel answers with a reset.
bool Socket::deliver_due() {
  Socket& peer = *peer_;
  if (peer.state_ == State::kDead) return false;
  const bool was_full = unsent_bytes_ >= buffer_bytes_;
  for (; !unsent_.empty() && peer.received_.size() < peer.buffer_bytes_ && has_arrived();
       unsent_.pop_front()) {
    const Segment& segment = unsent_.front();
    if (peer.is_closed_ && !segment.bytes.empty()) {
      peer.die(0);
      return false;
    }
    unsent_bytes_ -= segment.bytes.size();
    peer.received_.add(segment.bytes);
    peer.has_received_end_ |= segment.is_end;
    if (segment.is_end || !segment.bytes.empty())
      peer.announce(segment.is_end ? EPOLLIN | EPOLLRDHUP : EPOLLIN);
  }
  if (was_full && unsent_bytes_ < buffer_bytes_) announce(EPOLLOUT);
  return true;
}

ssize_t Socket::read(Pieces into) {
  if (received_.size() == 0) {
    if (error_ != 0) return -take_error();
    return has_received_end_ || state_ == State::kDead ? 0 : -EAGAIN;
  }
  const size_t count = received_.take(into);
  if (!peer_->unsent_.empty() && !std::exchange(peer_->is_transmitting_, true))
    peer_->later(after(delay_between(machine_, peer_->machine_)), &Socket::transmit);
  return static_cast<ssize_t>(count);
}

// ---- ending

int Socket::shut_down(bool reading, bool writing) {
  if (state_ != State::kConnected) return -ENOTCONN;
  has_received_end_ |= reading;
  if (writing && !std::exchange(has_sent_end_, true)) send({{}, true});
  announce(events());
  return 0;
}

// What was written is still sent, unless the machine has lost its power.
void Socket::close() {
  is_closed_ = true;
  if (const auto own = bound.find({machine_.address, local.port}); own != bound.end() && own->second == this)
    bound.erase(own);
  for (const auto& waiting : std::exchange(backlog_, {})) {
    waiting->reset_peer();
    waiting->die(0);
  }
  if (state_ != State::kConnected || !machine_.has_power) return die(0);
  received_.size() > 0 ? break_off() : static_cast<void>(shut_down(false, true));
}

}  // namespace tributary::sim::os
