#include "tributary/net/connection.h"

#include <netinet/tcp.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>

#include "tributary/base/endpoint.h"
#include "tributary/net/io_thread.h"

namespace tributary::net {
namespace {

// Frames up to this size are accepted even when the memory budget is used up. Otherwise we could deadlock: an
// acks=all produce may hold that memory while it waits for a follower's small fetch.
constexpr size_t kSmall = 16 * 1024;
constexpr size_t kPartialGrowth = 16;
constexpr size_t kMaxPieces = 64;
// The most bytes of a file that are sent at once, after a check that they are in the page cache.
constexpr size_t kFileWindow = 1 << 20;
constexpr size_t kBytesPerTurn = 256 * 1024;  // after these, the other connections get their turn
// A follower has to get what many producers bring in a turn.
constexpr size_t kUrgentBytesPerTurn = 16 * kBytesPerTurn;
constexpr int64_t kStallNs = 10'000'000;  // sending from the page cache takes far less
constexpr std::chrono::seconds kTimeToReadLastResponses{60};

// What the first four bytes look like when the peer does not speak Kafka at all.
std::string_view guess_protocol(ByteView bytes, bool has_logged_in) {
  if (bytes.size() >= 3 && bytes[0] == 0x16 && bytes[1] == 0x03)
    return "a TLS handshake on a plaintext listener; set security.protocol to PLAINTEXT or SASL_PLAINTEXT";
  const std::string_view text = as_text(bytes.first(std::min<size_t>(bytes.size(), kFrameLengthSize)));
  for (std::string_view verb : {"GET ", "POST", "HEAD", "PUT ", "OPTI", "DELE", "CONN"}) {
    if (text == verb) return "an HTTP request";
  }
  return has_logged_in ? "a request larger than socket.request.max.bytes"
                       : "a request larger than sasl.server.max.receive.size before authentication";
}

std::string host_of(const boost::asio::ip::address& address) {
  return address.is_v4() ? security::host_text(address.to_v4().to_bytes())
                         : security::host_text(address.to_v6().to_bytes());
}

// The last close of a deleted segment frees its blocks, which can take long.
void release(FilePart& part, WorkerPool& disk_pool) {
  auto file = std::move(part.file);
  if (file.use_count() == 1) post(disk_pool, [file = std::move(file)] {});
}

}  // namespace

Connection::Connection(IoThread& thread, Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
                       const BoundListener& listener, ConnectionCounts::Place place)
    : thread_(thread),
      place_(std::move(place)),
      socket_(socket.get()),
      transport_(listener.tls ? listener.tls->accept(std::move(socket))
                              : transport::plaintext(std::move(socket))),
      listener_(listener),
      host_("/" + peer.address().to_string()),
      last_active_ns_(thread.now_ns()),
      caller_{{}, host_of(peer.address())} {
  peer_ = join_address(std::string_view(host_).substr(1), peer.port());
  is_of_crowd_ = listener.workers && !listener.for_controllers &&
                 !thread.net_context().node_addresses.contains(peer.address()) &&
                 listener.workers->is_of_crowd(last_active_ns_);
}

Connection::~Connection() { thread_.net_probe().connections.add(-1); }

void Connection::start() {
  self_ = shared_from_this();
  const int on = 1;
  ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  thread_.net_probe().connections.add(1);
  thread_.touch(*this);
  wanted_ = EPOLLIN;
  if (const Status watched = thread_.loop().watch(socket_, wanted_, *this); !watched)
    return close_loudly(watched.error().message);
  if (listener_.for_controllers) put_before_clients();
  if (listener_.protocol != config::SecurityProtocol::kPlaintext) begin_login();
}

void Connection::put_before_clients() { thread_.loop().make_urgent(*this); }

void Connection::close(std::string_view why) {
  if (closed_) return;
  closed_ = true;
  spdlog::debug("connection {} closed: {}", peer_, why);
  thread_.loop().forget(*this);
  transport_.reset();
  counted_as_anonymous.reset();
  last_fetch.reset();
  if (after_close) std::exchange(after_close, nullptr)();
  login_deadline_.cancel();
  pause_.cancel();
  stop_waiting_for_stranger();
  if (is_linked()) unlink();
  for (Slot& slot : std::exchange(slots_, {})) {
    if (slot.cancel) slot.cancel();
  }
  for (Unsent& unsent : outbox_) {
    for (FilePart& part : unsent.answer->files) release(part, thread_.net_context().disk_pool);
  }
  outbox_.clear();
  partial_.reset();
  backlog_.reset();
  release_incoming();
  thread_.retire(std::move(self_));
}

void Connection::reject(std::string_view why) {
  thread_.net_probe().rejected_frames.add_unshared();
  close_loudly(why);
}

void Connection::close_loudly(std::string_view why) {
  if (closed_) return;
  if (thread_.net_context().reject_log.allow(thread_.now_ns())) {
    spdlog::warn("closing connection from {} on listener {}: {}", peer_, listener_.name, why);
  }
  close(why);
}

void Connection::mute_for(std::chrono::nanoseconds time) {
  const auto until = TimerQueue::Clock::now() + time;
  if (closed_ || input_ended_ || until <= muted_until_) return;
  muted_ = true;
  muted_until_ = until;
  pause_ = thread_.timers().after(time, [this] {
    muted_ = false;
    resume();
  });
}

void Connection::close_after(std::chrono::nanoseconds time, std::string why) {
  if (closed_) return;
  muted_ = true;
  muted_until_ = TimerQueue::TimePoint::max();  // no quota replaces this timer
  want(0);
  pause_ = thread_.timers().after(time, [this, why = std::move(why)] { close_loudly(why); });
}

void Connection::drain() {
  if (closed_) return;
  draining_ = muted_ = true;
  muted_until_ = TimerQueue::TimePoint::max();
  pause_.cancel();
  schedule_flush();
}

bool Connection::can_read() const {
  return !closed_ && !input_ended_ && !paused() && !backlog_ && !partial_is_full();
}

void Connection::on_ready(uint32_t events) {
  if (!transport_) return;
  if (stage_ == Stage::kHandshake) return muted_ ? close("the client has disconnected") : shake_hands();
  if (!closed_ && (events & EPOLLOUT) != 0) {
    want(wanted_ & ~uint32_t{EPOLLOUT});
    flush();
  }
  if (closed_ || (events & ~uint32_t{EPOLLOUT}) == 0) return;
  // All connections share the response memory, so a pause may have ended without a call to resume().
  if (!input_ended_) resume();
  if (closed_) return;
  if (can_read()) return on_readable();
  // The client can no longer receive a response.
  if ((events & (EPOLLHUP | EPOLLERR)) != 0) return close("the client has disconnected");
  want(wanted_ & ~uint32_t{EPOLLIN});
}

void Connection::want(uint32_t events) {
  if (closed_ || events == wanted_) return;
  wanted_ = events;
  thread_.loop().change(*this, events);
}

// What TLS has decrypted already does not make the socket readable, so flush() reads it.
void Connection::want_input() {
  if (input_ended_) return;
  want(wanted_ | EPOLLIN);
  if (transport_->has_input()) schedule_flush();
}

void Connection::on_readable() {
  if (closed_) return;
  InputSpace& input = thread_.input_space();
  const MutableBytes unused = input.unused();
  size_t in_chunk = 0;  // bytes at the start of `unused` that belong to this input
  iovec pieces[2];
  size_t count = 0;
  size_t room = 0;
  if (partial_ && partial_filled_ >= kSmall) {
    room = std::min(partial_->size(), partial_wanted_) - partial_filled_;
    pieces[count++] = {partial_->data() + partial_filled_, room};
  } else if (partial_) {  // a short beginning moves to the chunk, so that one call reads all that follows
    in_chunk = partial_filled_;
    std::memcpy(unused.data(), partial_->data(), in_chunk);
    partial_.reset();
  }
  if (!partial_ || partial_->size() >= partial_wanted_) {
    pieces[count++] = {unused.data() + in_chunk, unused.size() - in_chunk};
  }
  const auto result = transport_->receive({pieces, count});
  if (!result) return close(result.error().message);
  if (!*result) return on_end_of_input();
  const size_t received = **result;
  thread_.net_probe().bytes_received.add_unshared(received);
  const size_t to_partial = std::min(room, received);
  in_chunk += received - to_partial;
  input.use(in_chunk);
  take_input(to_partial, input.chunk(), unused.first(in_chunk));
  if (!closed_) await_rest_of_frame();
  if (can_read() && transport_->has_input()) schedule_flush();
}

// Otherwise the kernel would wake this thread for each packet of a large request.
void Connection::await_rest_of_frame() {
  constexpr size_t kLeastWorthIt = 8 * 1024, kMost = ChunkPool::kChunkSize / 2;
  const size_t wanted = partial_ && partial_wanted_ != 0 ? partial_wanted_ - partial_filled_ : 0;
  const size_t missing = wanted < kLeastWorthIt ? 0 : transport_->missing_for(wanted);
  const int bytes = missing < kLeastWorthIt ? 1 : static_cast<int>(std::min(missing, kMost));
  if (std::exchange(low_water_, bytes) != bytes)
    ::setsockopt(socket_, SOL_SOCKET, SO_RCVLOWAT, &bytes, sizeof bytes);
}

// A client may stop sending but still read, so its requests are answered. Those that only wait end at once.
void Connection::on_end_of_input() {
  input_ended_ = true;
  want(wanted_ & ~uint32_t{EPOLLIN});
  std::vector<std::function<void()>> waiting;
  for (const Slot& slot : slots_) {
    if (slot.cancel) waiting.push_back(slot.cancel);
  }
  for (const auto& hurry : waiting) hurry();
  close_if_finished();
}

void Connection::close_if_finished() {
  if (closed_ || !slots_.empty() || !outbox_.empty()) return;
  if (input_ended_) return close("the client has disconnected");
  if (!std::exchange(draining_, false)) return;
  // To close a socket with unread requests would reset it, and the client could lose the responses.
  ::shutdown(socket_, SHUT_WR);
  close_after(kTimeToReadLastResponses, "the client has not closed its end");
}

void Connection::take_input(size_t to_partial, const BufferPtr& chunk, ByteView bytes) {
  partial_filled_ += to_partial;
  const bool completed = partial_ && partial_wanted_ != 0 && partial_filled_ == partial_wanted_;
  if (completed) {
    BufferPtr frame = std::move(partial_);
    consume(frame, {frame->data(), partial_wanted_});
  } else if (partial_is_full()) {
    grow_partial();
  }
  if (bytes.empty() || closed_ || input_ended_) return;
  if (backlog_) return append_to_backlog(bytes);  // the frame before still waits, so these bytes do, too
  consume(chunk, bytes);
}

void Connection::consume(const BufferPtr& owner, ByteView bytes) {
  const bool is_open = stage_ == Stage::kOpen;
  const size_t largest =
      is_open ? thread_.net_context().limits.max_frame_bytes : listener_.sasl->max_frame_bytes();
  while (!closed_ && !input_ended_ && bytes.size() >= kFrameLengthSize) {
    if (!is_open && !slots_.empty())
      return keep_waiting(owner, bytes);  // the login may end before this frame
    const auto size = load_be<int32_t>(bytes.data());
    if (size < 0 || static_cast<size_t>(size) > largest) return reject(guess_protocol(bytes, is_open));
    const size_t whole = kFrameLengthSize + static_cast<size_t>(size);
    if (bytes.size() < whole) return keep_partial(owner, bytes, whole);
    if (paused() || must_wait_its_turn(bytes.subspan(kFrameLengthSize, whole - kFrameLengthSize)) ||
        !reserve_memory(whole)) {
      return keep_waiting(owner, bytes);
    }
    dispatch(bytes.subspan(kFrameLengthSize, whole - kFrameLengthSize), owner);
    bytes = bytes.subspan(whole);
  }
  if (!closed_ && !input_ended_ && !bytes.empty()) keep_partial(owner, bytes, 0);
}

// Copies small input to a buffer of its own. It may wait long, and would keep the whole chunk in memory.
void Connection::keep_waiting(const BufferPtr& owner, ByteView bytes) {
  backlog_ = owner;
  backlog_bytes_ = bytes;
  if (bytes.size() > kSmall || owner->size() <= kSmall || !hold_incoming(bytes.size())) return;
  backlog_ = make_buffer(bytes.size());
  std::memcpy(backlog_->data(), bytes.data(), bytes.size());
  backlog_bytes_ = backlog_->bytes();
}

bool Connection::reserve_memory(size_t bytes) {
  MemoryBudget& budget = thread_.net_context().request_memory;
  if (bytes <= kSmall) {
    budget.take_anyway(bytes);
  } else if (!budget.try_take(bytes)) {
    budget.ask_for_call();
    if (!budget.try_take(bytes)) {
      wait_for_memory();
      return false;
    }
  }
  reserved_ = MemoryShare(budget, bytes);
  return true;
}

void Connection::wait_for_memory() {
  if (!std::exchange(waits_for_memory_, true)) thread_.wait_for_memory(shared_from_this());
}

bool Connection::hold_incoming(size_t capacity) {
  MemoryBudget& budget = incoming_budget();
  const size_t more = capacity - std::min(capacity, incoming_held_);
  if (capacity <= kSmall) {
    budget.take_anyway(more);
  } else if (!budget.try_take_more(more, this)) {
    if (stage_ != Stage::kOpen)
      return refuse_login("too many clients are sending large requests before authentication"), false;
    budget.ask_for_call();
    if (!budget.try_take_more(more, this)) {
      wait_for_memory();
      return false;
    }
  }
  incoming_held_ += more;
  return true;
}

void Connection::release_incoming() {
  if (incoming_held_ == 0) return;
  MemoryBudget& budget = incoming_budget();
  budget.end_overdraft(this);
  budget.give_back(std::exchange(incoming_held_, 0));
}

// The capacity depends on how much has arrived, not on the length that the client claims.
void Connection::keep_partial(const BufferPtr& owner, ByteView rest, size_t whole) {
  const size_t capacity =
      whole == 0 ? rest.size() : std::min(whole, std::max(kSmall, kPartialGrowth * rest.size()));
  if (!hold_incoming(capacity)) {
    if (closed_) return;
    backlog_ = owner;
    backlog_bytes_ = rest;
    return;
  }
  partial_ = make_buffer(capacity);
  std::memcpy(partial_->data(), rest.data(), rest.size());
  partial_filled_ = rest.size();
  partial_wanted_ = whole;
}

bool Connection::grow_partial() {
  const size_t capacity = std::min(partial_wanted_, kPartialGrowth * partial_->size());
  if (!hold_incoming(capacity)) return false;
  BufferPtr larger = make_buffer(capacity);
  std::memcpy(larger->data(), partial_->data(), partial_filled_);
  partial_ = std::move(larger);
  return true;
}

void Connection::append_to_backlog(ByteView more) {
  BufferPtr joined = make_buffer(backlog_bytes_.size() + more.size());
  std::memcpy(joined->data(), backlog_bytes_.data(), backlog_bytes_.size());
  std::memcpy(joined->data() + backlog_bytes_.size(), more.data(), more.size());
  backlog_bytes_ = joined->bytes();
  backlog_ = std::move(joined);
}

void Connection::dispatch(ByteView frame, const BufferPtr& owner) {
  last_active_ns_ = thread_.now_ns();
  thread_.touch(*this);
  const uint64_t sequence = first_sequence_ + slots_.size();
  slots_.emplace_back();
  lane_ = thread_.lane_of(frame);
  release_incoming();
  if (session_ && !passes_login(sequence, frame, owner)) return;
  thread_.dispatch(shared_from_this(), sequence, frame, owner, std::move(reserved_));
}

bool Connection::paused() const {
  const Limits& limits = thread_.net_context().limits;
  if (slots_.size() >= limits.max_requests_per_connection || waits_for_memory_ || muted_) return true;
  if (unsent_bytes_ == 0) return false;
  return unsent_bytes_ > limits.max_unsent_bytes || thread_.net_context().response_memory.available() == 0;
}

// Clients rely on the order of requests: committed() after commitAsync() must return the new offset.
bool Connection::must_wait_its_turn(ByteView frame) const {
  return !slots_.empty() && (lane_ == 0 || thread_.lane_of(frame) != lane_);
}

void Connection::memory_available() {
  waits_for_memory_ = false;
  resume();
}

void Connection::resume() {
  if (closed_ || paused()) return;
  if (partial_is_full() && !grow_partial()) return;
  if (BufferPtr waiting = std::exchange(backlog_, nullptr)) consume(waiting, backlog_bytes_);
  if (!closed_ && !paused() && !backlog_) want_input();
}

void Connection::complete(uint64_t sequence, Outgoing answer) {
  mark_done(sequence, std::make_unique<Outgoing>(std::move(answer)));
}

void Connection::complete_silently(uint64_t sequence) { mark_done(sequence, nullptr); }

void Connection::on_close(uint64_t sequence, std::function<void()> cancel) {
  if (!closed_) slots_[sequence - first_sequence_].cancel = std::move(cancel);
}

void Connection::mark_done(uint64_t sequence, std::unique_ptr<Outgoing> answer) {
  if (closed_) return;
  Slot& slot = slots_[sequence - first_sequence_];
  slot.done = true;
  slot.cancel = nullptr;
  if (answer) unsent_bytes_ += answer->writer.size();
  slot.answer = std::move(answer);
  auto first_open = slots_.begin();
  for (; first_open != slots_.end() && first_open->done; ++first_open) {
    if (!first_open->answer) continue;
    Unsent& unsent = outbox_.emplace_back();
    first_open->answer->writer.pieces(unsent.pieces);
    unsent.answer = std::move(first_open->answer);
  }
  first_sequence_ += static_cast<uint64_t>(first_open - slots_.begin());
  slots_.erase(slots_.begin(), first_open);
  schedule_flush();
}

void Connection::schedule_flush() {
  if (!std::exchange(flush_scheduled_, true)) thread_.schedule_flush(shared_from_this());
}

void Connection::flush() {
  flush_scheduled_ = false;
  if (can_read() && transport_->has_input()) on_readable();
  const size_t before = unsent_bytes_;
  while (!closed_ && !reading_ahead_ && (wanted_ & EPOLLOUT) == 0 && !outbox_.empty()) {
    if (!send_once()) break;
    if (before - unsent_bytes_ < (is_urgent() ? kUrgentBytesPerTurn : kBytesPerTurn)) continue;
    schedule_flush();  // continue after the other connections
    break;
  }
  close_if_finished();
  resume();
}

// Returns false if nothing more can be sent now.
bool Connection::send_once() {
  return wire::are_to_add(outbox_.front().pieces.front()) ? send_from_file() : send_from_memory();
}

// Sends what is ready with one call, up to the next part of a file.
bool Connection::send_from_memory() {
  iovec pieces[kMaxPieces];
  size_t count = 0;
  bool more = false;
  for (auto unsent = outbox_.begin(); unsent != outbox_.end() && !more; ++unsent) {
    for (const ByteView& piece : unsent->pieces) {
      more = count == kMaxPieces || wire::are_to_add(piece);
      if (more) break;
      pieces[count++] = {const_cast<uint8_t*>(piece.data()), piece.size()};
    }
  }
  return note_sent(transport_->send({pieces, count}, more));
}

bool Connection::note_sent(const Result<size_t>& sent) {
  if (!sent) {
    sent.error().code == Errc::kCorruption ? close_loudly(sent.error().message) : close(sent.error().message);
  } else if (*sent == 0) {
    want(wanted_ | EPOLLOUT);
  } else {
    forget_sent(*sent);
  }
  return sent && *sent > 0;
}

bool Connection::send_from_file() {
  Unsent& unsent = outbox_.front();
  FilePart& part = unsent.answer->files[unsent.files_sent];
  const size_t left = unsent.pieces.front().size();
  const bool copies = !transport_->can_send_files();
  const size_t size = std::min(left, copies ? thread_.file_window().size() : kFileWindow);
  const int64_t begun_ns = thread_.now_ns();
  if (!std::exchange(read_ahead_, false) && begun_ns >= part.cached_until_ns &&
      part.file->residency(part.position, size) != storage::Residency::kCached) {
    read_ahead(part, size);
    return false;
  }
  const Result<size_t> sent =
      copies ? send_copy(part, size) : part.file->send_to(socket_, part.position, size);
  if (thread_.now_ns() - begun_ns > kStallNs) thread_.net_probe().sendfile_stalls.add_unshared();
  if (!copies) thread_.net_probe().sendfile_bytes.add_unshared(sent.value_or(0));
  part.position += sent.value_or(0);
  if (sent == left) {
    release(part, thread_.net_context().disk_pool);
    ++unsent.files_sent;
  }
  return note_sent(sent);
}

// TLS needs the bytes in memory. They are read piece by piece, so a large response still holds none.
Result<size_t> Connection::send_copy(const FilePart& part, size_t size) {
  const MutableBytes bytes = thread_.file_window().first(size);
  const auto read = part.file->read_at(part.position, bytes, storage::ReadMode::kBlocking);
  if (!read || *read < bytes.size())
    return fail(Errc::kCorruption,
                read ? "a segment file is shorter than its records" : read.error().message);
  iovec piece{bytes.data(), bytes.size()};
  return transport_->send({&piece, 1}, false);
}

// The data was in the page cache when the response was made, but the client has been slow to read.
void Connection::read_ahead(const FilePart& part, size_t size) {
  reading_ahead_ = true;
  thread_.net_probe().readahead_bytes.add_unshared(size);
  post_at_low_priority(thread_.net_context().read_pool, [self = shared_from_this(), part, size]() mutable {
    std::vector<uint8_t> bytes(size);
    auto read = part.file->read_at(part.position, bytes, storage::ReadMode::kBlocking);
    self->thread_.post([self = std::move(self), read = std::move(read)] {
      self->reading_ahead_ = false;
      if (!read) return self->close_loudly(read.error().message);
      self->read_ahead_ = true;
      self->flush();
    });
  });
}

void Connection::forget_sent(size_t sent) {
  thread_.net_probe().bytes_sent.add_unshared(sent);
  last_active_ns_ = thread_.now_ns();
  thread_.touch(*this);
  unsent_bytes_ -= sent;
  auto unsent = outbox_.begin();
  for (; unsent != outbox_.end(); ++unsent) {
    auto piece = unsent->pieces.begin();
    for (; piece != unsent->pieces.end() && piece->size() <= sent; ++piece) sent -= piece->size();
    unsent->pieces.erase(unsent->pieces.begin(), piece);
    if (unsent->pieces.empty()) continue;
    ByteView& rest = unsent->pieces.front();
    rest = wire::are_to_add(rest) ? wire::bytes_to_add(rest.size() - sent) : rest.subspan(sent);
    break;
  }
  outbox_.erase(outbox_.begin(), unsent);
}

}  // namespace tributary::net
