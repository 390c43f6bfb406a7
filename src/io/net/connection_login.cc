// The part of a connection before its first request: the TLS handshake and the login, and later logins.
#include "tributary/net/connection.h"

#include <spdlog/spdlog.h>

#include "tributary/net/io_thread.h"

namespace tributary::net {
namespace {

using transport::Wait;

constexpr auto kLoginTime = std::chrono::seconds(30);
// Strangers cost memory. If a thread waits for many, it closes those that have been silent for a while. With
// still more it closes the oldest in any case.
constexpr size_t kManyStrangers = 1024, kMostStrangers = 4096;
constexpr int64_t kStrangerSilenceNs = 1'000'000'000;

}  // namespace

void Connection::begin_login() {
  TRIBUTARY_ASSERT(config::has_tls(listener_.protocol) == (listener_.tls != nullptr) &&
                       config::has_sasl(listener_.protocol) == (listener_.sasl != nullptr),
                   "listener {} lacks the TLS or SASL configuration that its protocol needs", listener_.name);
  stage_ = listener_.tls ? Stage::kHandshake : Stage::kLogin;
  if (listener_.sasl) session_ = listener_.sasl->begin();
  login_deadline_ = thread_.timers().after(kLoginTime, [this] {
    refuse_login(fmt::format("the client has not finished {} within {} s",
                             stage_ == Stage::kHandshake ? "the TLS handshake" : "authentication",
                             kLoginTime.count()));
  });
  wait_for_stranger();
}

template <typename Compute, typename Then>
void Connection::compute(Compute work, Then then) {
  stop_waiting_for_stranger();
  listener_.workers->post(
      is_of_crowd_, [self = shared_from_this(), work = std::move(work), then = std::move(then)]() mutable {
        auto result = self->closed_ ? std::nullopt : std::optional(work());
        IoThread& thread = self->thread_;
        thread.post([self = std::move(self), result = std::move(result), then = std::move(then)]() mutable {
          if (self->closed_) return;
          self->last_active_ns_ = self->thread_.now_ns();
          self->thread_.touch(*self);
          then(std::move(*result));
          if (!self->closed_ && self->stage_ != Stage::kOpen) self->wait_for_stranger();
        });
      });
}

// ---- TLS

void Connection::shake_hands() {
  thread_.loop().forget(*this);
  compute(
      [transport = std::move(transport_)]() mutable {
        auto wait = transport->handshake();
        return std::pair(std::move(transport), std::move(wait));
      },
      [this](auto result) {
        transport_ = std::move(result.first);
        take_handshake(result.second);
      });
}

void Connection::take_handshake(const Result<Wait>& wait) {
  if (!wait)
    return wait.error().code == Errc::kCancelled ? close(wait.error().message)
                                                 : refuse_login(wait.error().message);
  wanted_ = *wait == Wait::kWritable ? EPOLLOUT : EPOLLIN;
  if (const Status watched = thread_.loop().watch(socket_, wanted_, *this); !watched)
    return close_loudly(watched.error().message);
  if (*wait != Wait::kNothing) return;
  thread_.net_probe().tls_handshakes.add_unshared();
  stage_ = Stage::kLogin;
  if (!session_) {
    const auto name = transport_->client_name();
    admit(name ? security::Principal::of_user(*name) : security::Principal{});
  }
  want_input();
}

// ---- SASL

bool Connection::passes_login(uint64_t sequence, ByteView frame, const BufferPtr& owner) {
  using Kind = sasl::ServerSession::Route::Kind;
  const auto route = session_->route(frame, last_active_ns_);
  if (route.kind == Kind::kServe) return true;
  lane_ = 0;
  MemoryShare memory = std::move(reserved_);
  if (route.kind == Kind::kLogin) {
    // A login that has to wait keeps its frame, and leaves the worker to others.
    const auto held = std::make_shared<std::pair<BufferPtr, MemoryShare>>(owner, std::move(memory));
    const auto attempt = [this, sequence, frame, held](const auto& again) -> void {
      compute([session = session_, frame, held,
               &thread = thread_] { return session->take(frame, thread.now_ns()); },
              [this, sequence, again](sasl::ServerSession::Step step) {
                if (!step.failure.empty() || step.delay_ms == 0)
                  return take_login_step(sequence, std::move(step));
                pause_ = thread_.timers().after(std::chrono::milliseconds(step.delay_ms),
                                                [again] { again(again); });
              });
    };
    attempt(attempt);
    return false;
  }
  note_refusal(route.why);
  end_input();
  route.kind == Kind::kRefuse
      ? thread_.refuse(shared_from_this(), sequence, frame, wire::ErrorCode::kIllegalSaslState)
      : complete_silently(sequence);
  return false;
}

void Connection::take_login_step(uint64_t sequence, sasl::ServerSession::Step step) {
  if (step.failure.empty()) {
    if (step.principal && stage_ != Stage::kOpen) admit(*std::move(step.principal));
    return answer_login(sequence, step.response);
  }
  note_refusal(step.failure);
  end_input();
  pause_ = thread_.timers().after(
      std::chrono::milliseconds(step.delay_ms),
      [this, sequence, response = std::move(step.response)] { answer_login(sequence, response); });
}

void Connection::answer_login(uint64_t sequence, const std::optional<std::vector<uint8_t>>& response) {
  if (!response) return complete_silently(sequence);
  Outgoing answer;
  answer.writer.write_int32(static_cast<int32_t>(response->size()));
  answer.writer.write_raw(*response);
  complete(sequence, std::move(answer));
}

// ---- both

void Connection::admit(security::Principal principal) {
  const size_t held = incoming_held_;
  release_incoming();
  stage_ = Stage::kOpen;
  incoming_budget().take_anyway(incoming_held_ = held);
  caller_.principal = std::move(principal);
  login_deadline_.cancel();
  stop_waiting_for_stranger();
}

void Connection::note_refusal(std::string_view why) {
  thread_.net_probe().refused_logins.add_unshared();
  if (thread_.net_context().login_log.allow(thread_.now_ns()))
    spdlog::warn("refusing {} on listener {}: {}", peer_, listener_.name, why);
}

void Connection::refuse_login(std::string_view why) {
  note_refusal(why);
  close(why);
}

// What the client has sent behind the refused frame is dropped. Earlier requests are still answered.
void Connection::end_input() {
  input_ended_ = true;
  want(wanted_ & ~uint32_t{EPOLLIN});
  partial_.reset();
  backlog_.reset();
  release_incoming();
}

void Connection::wait_for_stranger() {
  auto& strangers = thread_.strangers();
  stop_waiting_for_stranger();
  among_strangers_ = strangers.insert(strangers.end(), this);
  const auto is_silent = [this](const Connection& other) {
    return thread_.now_ns() - other.last_active_ns_ > kStrangerSilenceNs;
  };
  while (strangers.size() > kMostStrangers ||
         (strangers.size() > kManyStrangers && is_silent(*strangers.front())))
    strangers.front()->refuse_login("too many connections have not authenticated, and this one is idle");
}

void Connection::stop_waiting_for_stranger() {
  if (among_strangers_) thread_.strangers().erase(*std::exchange(among_strangers_, std::nullopt));
}

MemoryBudget& Connection::incoming_budget() const {
  NetContext& context = thread_.net_context();
  return stage_ == Stage::kOpen ? context.partial_frame_memory : context.login_memory;
}

}  // namespace tributary::net
