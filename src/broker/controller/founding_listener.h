// Serves the controllers' port while the node has no cluster yet. Connections take the same way as later,
// with TLS and logins. With access control, only super users are answered, because no rules exist yet.
#pragma once
#include <functional>

#include "tributary/net/listener.h"
#include "tributary/net/shard_threads.h"
#include "tributary/wire/messages/find_founders.h"

namespace tributary::broker {

class FoundingListener final : private net::IoThread {
 public:
  using Respond = std::function<void(const wire::FindFoundersResponse&)>;
  // Runs on the loop that is given, and must call `respond` before it returns.
  using Serve = std::function<void(const wire::FindFoundersRequest&, const Respond& respond)>;

  // `context` outlives the object.
  FoundingListener(net::NetContext& context, const config::Values& values, net::BoundListener listener,
                   boost::asio::io_context& loop, Serve serve);
  ~FoundingListener() override;  // sends the responses that were given, and frees the port

  Status start();

 private:
  int lane_of(ByteView) const override { return 0; }
  void dispatch(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
                const net::BufferPtr& owner, net::MemoryShare memory) override;
  void refuse(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
              wire::ErrorCode error) override;
  bool may_found(const security::Principal& principal) const;

  const config::Values& values_;
  const net::BoundListener listener_;
  boost::asio::io_context& host_loop_;
  const Serve serve_;
  net::Acceptor acceptor_;
  net::ShardThreads thread_{{&loop()}, net::Sharing::kNever};
};

}  // namespace tributary::broker
