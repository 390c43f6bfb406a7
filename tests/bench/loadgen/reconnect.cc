#include "reconnect.h"

#include "tributary/client/channel.h"

namespace tributary::bench {
namespace {

class Storm {
 public:
  explicit Storm(const Options& options)
      : options_(options),
        channel_options_{"loadgen", options.broker.security},
        end_(options.seconds > 0 ? now_ns() + uint64_t(options.seconds * 1e9) : UINT64_MAX),
        channels_(size_t(options.connections)) {}

  uint64_t run() {
    for (size_t i = 0; i < channels_.size(); ++i) begin(i);
    while (finished_ < begun_) {
      std::array<epoll_event, 64> events;
      const int count = epoll_wait(epoll_.get(), events.data(), int(events.size()), 60'000);
      if (count == 0) die("the broker has not answered for a minute");
      for (int i = 0; i < count; ++i) advance(events[size_t(i)].data.u64);
    }
    return finished_;
  }

 private:
  void begin(size_t index) {
    channels_[index].reset();
    if (begun_ >= options_.pace.requests || now_ns() >= end_) return;
    ++begun_;
    channels_[index].emplace(connect_to(options_.broker), options_.broker.host, channel_options_);
    watch(index, EPOLL_CTL_ADD, EPOLLOUT);
  }

  void advance(size_t index) {
    const Result<transport::Wait> wait = channels_[index]->advance(int64_t(now_ns() / 1'000'000));
    if (!wait) die(wait.error().message);
    if (*wait != transport::Wait::kNothing)
      return watch(index, EPOLL_CTL_MOD, *wait == transport::Wait::kReadable ? EPOLLIN : EPOLLOUT);
    ++finished_;
    begin(index);
  }

  void watch(size_t index, int how, uint32_t events) {
    epoll_event event{events, {.u64 = index}};
    epoll_ctl(epoll_.get(), how, channels_[index]->descriptor(), &event);
  }

  const Options& options_;
  const client::ChannelOptions channel_options_;
  const uint64_t end_;
  const Descriptor epoll_{epoll_create1(EPOLL_CLOEXEC)};
  std::vector<std::optional<client::Channel>> channels_;
  uint64_t begun_ = 0;
  uint64_t finished_ = 0;
};

}  // namespace

uint64_t reconnect(const Options& options) { return Storm(options).run(); }

}  // namespace tributary::bench
