#include "controller/founding_host.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "controller/introductions.h"
#include "tributary/net/bound_socket.h"
#include "tributary/wire/api_versions_table.h"
#include "tributary/wire/messages/api_versions.h"
#include "tributary/wire/messages/header.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr auto kAcceptPause = std::chrono::milliseconds(100);
constexpr auto kPatience = std::chrono::seconds(1);
// Longer than the pause of a broker that looks for its controllers.
constexpr auto kTimeForBrokers = std::chrono::milliseconds(1200);
constexpr int64_t kAskTimeoutMs = 1000;
constexpr int64_t kFirstPauseMs = 50;
constexpr int kDoublings = 4;  // up to 0.8 s
constexpr size_t kLargestFrame = 64 << 10;

template <typename Response>
std::vector<uint8_t> frame_of(const wire::RequestHeader& header, int16_t version, const Response& response) {
  wire::Writer out;
  out.write_int32(0);
  wire::ResponseHeader head;
  head.correlation_id = header.correlation_id;
  head.encode(out, wire::response_header_version(header.api_key, header.api_version));
  response.encode(out, version);
  out.patch_int32(0, static_cast<int32_t>(out.size() - sizeof(int32_t)));
  return out.to_vector();
}

std::vector<uint8_t> api_versions(const wire::RequestHeader& header) {
  wire::ApiVersionsResponse response;
  const auto add = [&](wire::ApiKey key, int16_t max) {
    auto& row = response.api_keys.emplace_back();
    row.api_key = static_cast<int16_t>(key);
    row.max_version = max;
  };
  add(wire::ApiKey::kApiVersions, wire::ApiVersionsRequest::kMaxVersion);
  add(wire::ApiKey::kFindFounders, wire::FindFoundersRequest::kMaxVersion);
  const bool known = header.api_version <= wire::ApiVersionsRequest::kMaxVersion;
  if (!known) response.error_code = wire::ErrorCode::kUnsupportedVersion;
  return frame_of(header, known ? header.api_version : int16_t{0}, response);
}

}  // namespace

// One connection of another founder.
class FoundingHost::Session : public std::enable_shared_from_this<Session> {
 public:
  Session(FoundingHost& host, asio::ip::tcp::socket socket) : host_(host), socket_(std::move(socket)) {}

  void read() {
    asio::async_read(socket_, asio::buffer(length_),
                     [self = shared_from_this()](const error_code& error, size_t) {
                       if (!error) self->read_frame(load_be<uint32_t>(self->length_.data()));
                     });
  }

 private:
  void read_frame(size_t size) {
    if (size > kLargestFrame) return;
    frame_.resize(size);
    asio::async_read(socket_, asio::buffer(frame_),
                     [self = shared_from_this()](const error_code& error, size_t) {
                       if (!error) self->answer();
                     });
  }

  void answer() {
    response_ = host_.answer(frame_);
    if (response_.empty()) return;
    asio::async_write(socket_, asio::buffer(response_),
                      [self = shared_from_this()](const error_code& error, size_t) {
                        if (!error) self->read();
                      });
  }

  FoundingHost& host_;
  asio::ip::tcp::socket socket_;
  std::array<uint8_t, 4> length_{};
  std::vector<uint8_t> frame_;
  std::vector<uint8_t> response_;
};

Result<quorum::Founding::Outcome> FoundingHost::run(const config::Values& values,
                                                    const config::Listeners& listeners,
                                                    quorum::FoundingOptions options) {
  is_controller_ = config::is_cluster_controller(values);
  if (is_controller_) {
    const config::Listener& advertised = listeners.controller_advertised.front();
    const auto bind = std::ranges::find(listeners.bind, advertised.name, &config::Listener::name);
    bind_ = {bind->name, bind->host, bind->port};
    options.self.endpoints = {{advertised.name, advertised.host, advertised.port}};
    options.size = config::quorum_size(values);
  }
  TRIBUTARY_ASSIGN(Seeds seeds, Seeds::from(values));
  options.seeds = seeds.look_up().servers;
  const std::vector<Endpoint> endpoints = options.seeds;
  search_.emplace(context_, std::move(seeds), [this](const auto& found) { set_seeds(found); });
  TRIBUTARY_ASSIGN(founding_, quorum::Founding::open(std::move(options)));
  had_promised_ = !founding_->introduce().promised.empty();
  if (is_controller_) TRIBUTARY_TRY(serve_founders());
  if (is_controller_ && !had_promised_ && !config::has_role(values, "broker")) wait_for_brokers();
  set_seeds(endpoints);
  context_.run();
  set_waiting(false);
  error_code ignored;
  acceptor_.close(ignored);
  if (founding_->outcome()) return *founding_->outcome();
  return tl::unexpected<Error>(ended_.error());
}

void FoundingHost::cancel() { context_.stop(); }

void FoundingHost::set_waiting(bool waiting) {
  const std::lock_guard lock(mutex_);
  waiting_ = waiting;
}

bool FoundingHost::waiting() const {
  const std::lock_guard lock(mutex_);
  return waiting_ && joining_.empty();
}

std::optional<std::string> FoundingHost::describe() const {
  const std::lock_guard lock(mutex_);
  if (!waiting_) return std::nullopt;
  return joining_.empty() ? "waiting for other nodes to form a cluster; the log names them" : joining_;
}

Status FoundingHost::serve_founders() {
  TRIBUTARY_TRY(listen());
  accept();
  patience_.expires_after(kPatience);
  patience_.async_wait([this](const error_code& error) {
    if (error) return;
    set_waiting(true);
    on_waiting_();
  });
  return {};
}

// If all controllers have lost their disks, only the brokers can tell that the cluster exists.
void FoundingHost::wait_for_brokers() {
  waits_for_brokers_ = true;
  brokers_.expires_after(kTimeForBrokers);
  brokers_.async_wait([this](const error_code& error) {
    if (error) return;
    waits_for_brokers_ = false;
    for (const SeedPtr& seed : seeds_) ask(seed);
  });
}

Status FoundingHost::listen() {
  const auto complain = [&](Errc code, const std::string& why) {
    return fail(code, fmt::format("cannot listen on {}: {}", join_address(bind_.host, bind_.port), why));
  };
  auto bound = net::bind_socket(bind_.host, bind_.port);
  if (!bound) return complain(bound.error().code, bound.error().message);
  error_code error;
  acceptor_.assign(bound->address.protocol(), bound->socket.release(), error);
  if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
  return error ? complain(Errc::kIo, error.message()) : Status{};
}

void FoundingHost::accept() {
  acceptor_.async_accept([this](const error_code& error, asio::ip::tcp::socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (!error) {
      std::make_shared<Session>(*this, std::move(socket))->read();
      return accept();
    }
    // There may be too many open files. The next attempt succeeds when a connection has ended.
    accept_again_.expires_after(kAcceptPause);
    accept_again_.async_wait([this](const error_code& cancelled) {
      if (!cancelled) accept();
    });
  });
}

std::vector<uint8_t> FoundingHost::answer(ByteView frame) {
  if (frame.size() < 8) return {};
  wire::Reader in(frame);
  wire::RequestHeader header;
  const auto key = load_be<int16_t>(frame.data());
  const auto version = load_be<int16_t>(frame.data() + 2);
  if (!header.decode(in, wire::request_header_version(key, version))) return {};
  if (key == static_cast<int16_t>(wire::ApiKey::kApiVersions)) return api_versions(header);
  wire::FindFoundersRequest request;
  if (key != static_cast<int16_t>(wire::ApiKey::kFindFounders) || !request.decode(in, version)) return {};
  const bool knew_cluster = founding_->knows_cluster();
  Status taken = founding_->take(introduction_from(request, bind_.name));
  if (!knew_cluster && founding_->knows_cluster()) {
    spdlog::warn(
        "broker {} looks here for the controllers of cluster {:.64}, so this node forms no new cluster. If "
        "all "
        "controllers have lost their disks, rebuild the quorum on a broker; see docs/recovery.md",
        request.node_id, request.cluster_id.value_or(""));
  }
  const quorum::Introduction own = founding_->introduce();
  std::vector<uint8_t> response = frame_of(header, version, message_of<wire::FindFoundersResponse>(own));
  // Runs later, so that the response is sent first.
  asio::post(context_, [this, taken = std::move(taken)] { settle(taken); });
  return response;
}

// ---- asking the others

FoundingHost::SeedPtr FoundingHost::make_seed(const Endpoint& endpoint) {
  auto seed = std::make_shared<Seed>(context_, endpoint);
  seed->channel->on_greeting([this, endpoint](const net::PeerChannel::Served& apis) {
    if (apis.contains(static_cast<int16_t>(wire::ApiKey::kFindFounders))) return;
    const std::string_view advice =
        is_controller_
            ? "To join its controllers, remove controller.quorum.voters from the configuration and format "
              "the directory with kafka-storage.sh format --no-initial-controllers"
            : "To join it, set cluster.id and node.id, or format the log directory with them";
    settle(fail(Errc::kUnsupported, fmt::format("{} belongs to an existing cluster of Apache Kafka. {}",
                                                join_address(endpoint.host, endpoint.port), advice)));
  });
  return seed;
}

void FoundingHost::set_seeds(const std::vector<Endpoint>& endpoints) {
  std::vector<SeedPtr> before = std::exchange(seeds_, {});
  for (const Endpoint& endpoint : endpoints) {
    const auto known =
        std::ranges::find_if(before, [&](const SeedPtr& seed) { return seed && seed->endpoint == endpoint; });
    seeds_.push_back(known != before.end() ? std::move(*known) : make_seed(endpoint));
  }
  for (const SeedPtr& seed : before) {
    if (!seed) continue;
    seed->gone = true;
    seed->channel->close();
  }
  founding_->set_seeds(endpoints);
  for (const SeedPtr& seed : seeds_) {
    if (seed->failures == 0) ask(seed);
  }
}

void FoundingHost::ask(const SeedPtr& seed) {
  if (waits_for_brokers_ || std::exchange(seed->asking, true)) return;
  seed->timer.cancel();
  seed->told = founding_->introduce();
  seed->request = message_of<wire::FindFoundersRequest>(seed->told);
  // The seed owns the channel, so the call must not own the seed: the founding can end before the response.
  seed->channel->call<wire::FindFoundersResponse>(
      seed->endpoint, seed->request, kAskTimeoutMs,
      [this, asked = std::weak_ptr(seed)](const wire::FindFoundersResponse* response) {
        if (const SeedPtr alive = asked.lock()) take(alive, response);
      });
}

void FoundingHost::ask_later(const SeedPtr& seed) {
  seed->timer.expires_after(
      std::chrono::milliseconds(kFirstPauseMs << std::min(seed->failures++, kDoublings)));
  seed->timer.async_wait([this, seed](const error_code& error) {
    if (!error && !seed->gone) ask(seed);
  });
}

void FoundingHost::take(const SeedPtr& seed, const wire::FindFoundersResponse* response) {
  seed->asking = false;
  if (seed->gone) return;
  ask_later(seed);
  search_->search();
  if (response != nullptr && response->is_member) {
    const auto lost = wire::find_own_tag(response->unknown_tags, wire::kNoMajorityTag);
    lost_majority_ = lost ? as_text(*lost) : "";
  }
  settle(response != nullptr ? founding_->take(seed->endpoint, introduction_from(*response, bind_.name))
                             : founding_->miss(seed->endpoint));
}

void FoundingHost::settle(Status taken) {
  if (!taken) ended_ = std::move(taken);
  if (founding_->outcome() || ended_.error().code != Errc::kCancelled) return context_.stop();
  const bool promised = !founding_->introduce().promised.empty();
  if (promised != std::exchange(had_promised_, promised)) {
    for (const SeedPtr& seed : seeds_) {
      seed->failures = 0;
      ask(seed);
    }
  }
  log_progress();
}

void FoundingHost::log_progress() {
  std::string now = lost_majority_.empty() ? founding_->describe() : lost_majority_;
  if (now == logged_) return;
  if (founding_->knows_cluster()) {
    const std::lock_guard lock(mutex_);
    joining_ = now;
  }
  spdlog::info("{}", now);
  logged_ = std::move(now);
}

}  // namespace tributary::broker
