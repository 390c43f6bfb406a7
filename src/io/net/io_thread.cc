#include "tributary/net/io_thread.h"

namespace tributary::net {

IoThread::IoThread(NetContext& context) : context_(context), loop_(*this) {}

IoThread::~IoThread() = default;

std::shared_ptr<Connection> IoThread::adopt(Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
                                            const BoundListener& listener, ConnectionCounts::Place place) {
  probe_.connections_accepted.add_unshared();
  auto connection = std::make_shared<Connection>(*this, std::move(socket), peer, listener, std::move(place));
  connection->start();
  return connection;
}

// It is small enough to stay in the CPU's cache.
MutableBytes IoThread::file_window() {
  if (!file_window_) file_window_ = make_buffer(256 << 10);
  return file_window_->bytes();
}

void IoThread::retire(std::shared_ptr<Connection> connection) {
  retired_.push_back(std::move(connection));
  loop_.need_flush();
}

void IoThread::close_connections() {
  while (!connections_.empty()) connections_.front().shared_from_this()->close("the broker is stopping");
}

void IoThread::touch(Connection& connection) {
  if (connection.is_linked()) connection.unlink();
  connections_.push_back(connection);
}

void IoThread::reap_idle() {
  const int64_t limit = context_.limits.connection_idle_ns;
  int64_t wait = limit;
  while (!connections_.empty()) {
    Connection& oldest = connections_.front();
    const int64_t idle = now_ns() - oldest.last_active_ns();
    if (idle < limit) {
      wait = limit - idle;
      break;
    }
    probe_.idle_closed.add_unshared();
    oldest.shared_from_this()->close("idle for connections.max.idle.ms");
  }
  reaper_ = timers().after(std::chrono::nanoseconds(wait), [this] { reap_idle(); });
}

void IoThread::wait_for_memory(std::shared_ptr<Connection> connection) {
  waiting_for_memory_.push_back(std::move(connection));
}

void IoThread::memory_released() {
  for (auto& connection : std::exchange(waiting_for_memory_, {})) connection->memory_available();
}

void IoThread::schedule_flush(std::shared_ptr<Connection> connection) {
  to_flush_.add(std::move(connection));
  loop_.need_flush();
}

void IoThread::flush_connections() {
  to_flush_.take([](auto& connection) { connection->flush(); });
  retired_.clear();
  input_space_.release();
}

void IoThread::release_connections() {
  reaper_.cancel();
  waiting_for_memory_.clear();
  loop_.drop_handlers();
  to_flush_.clear();
  retired_.clear();
}

}  // namespace tributary::net
