// These headers are precompiled for this room and the broker, because nearly all of their files include them.
#pragma once
#include <spdlog/spdlog.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/intrusive/list.hpp>

namespace tributary::net {

// Makes the compiler instantiate these here, once, instead of in nearly every file that includes them.
inline void instantiate(boost::asio::io_context& io, boost::asio::thread_pool& pool) {
  boost::asio::ip::tcp::resolver resolver(io);
  boost::asio::ip::tcp::socket socket(io);
  boost::asio::steady_timer timer(io, std::chrono::seconds(1)), pool_timer(pool, std::chrono::seconds(1));
}

}  // namespace tributary::net
