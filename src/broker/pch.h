// These headers are precompiled, because nearly all files of this room include them.
#pragma once
#include <spdlog/spdlog.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/intrusive/list.hpp>

#include "partitions/partition_service.h"
#include "shard/request.h"
#include "shard/shard.h"

namespace tributary::broker {

// Makes the compiler instantiate these here, once, instead of in nearly every file that includes them.
inline void instantiate_asio(boost::asio::io_context& io) {
  boost::asio::ip::tcp::resolver resolver(io);
  boost::asio::ip::tcp::socket socket(io);
}

}  // namespace tributary::broker
