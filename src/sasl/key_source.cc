#include "key_source.h"

#include <condition_variable>

#include "settings.h"

namespace tributary::sasl {
namespace {

// Keeps the last good keys, and warns of each fault once. Not synchronized.
class LastKeys {
 public:
  LastKeys(KeySource& source, std::string name, const ServerOptions& options)
      : source_(source), name_(std::move(name)), warn_(options.on_warning) {}

  Status parse(const Result<std::string>& text) {
    if (!text) return tl::unexpected(text.error());
    if (*text == text_ && !text_.empty()) return {};
    auto parsed = parse_key_set(*text);
    if (!parsed) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", name_, parsed.error().message));
    if (parsed->empty())
      warn_(fmt::format(
          "the JWKS {} has no key for signatures (RSA keys need 2048 bits), so all tokens are refused",
          name_));
    text_ = *text;
    source_.key_count.set(static_cast<int64_t>(parsed->size()));
    keys = std::make_shared<const KeySet>(std::move(*parsed));
    return {};
  }

  bool update(const Result<std::string>& text) {
    const Status parsed = parse(text);
    if (!parsed) source_.faults.add();
    if (!parsed && !is_failing_)
      warn_(fmt::format("cannot read the keys for OAUTHBEARER; {} keys from before stay in use: {}",
                        keys->size(), parsed.error().message));
    is_failing_ = !parsed;
    return !is_failing_;
  }

  std::shared_ptr<const KeySet> keys = std::make_shared<const KeySet>();

 private:
  KeySource& source_;
  const std::string name_;
  const std::function<void(const std::string&)> warn_;
  std::string text_;
  bool is_failing_ = false;
};

// Reads the file for each login, which costs less than checking a signature, and parses it if it has changed.
class FileKeys final : public KeySource {
 public:
  FileKeys(ProviderAddress address, const ServerOptions& options)
      : address_(std::move(address)), last_(*this, address_.name(), options) {}

  Status open() { return last_.parse(address_.read_file()); }
  std::shared_ptr<const KeySet> keys() override {
    const std::lock_guard lock(mutex_);
    last_.update(address_.read_file());
    return last_.keys;
  }
  std::shared_ptr<const KeySet> keys_after_miss() override {
    const std::lock_guard lock(mutex_);
    return last_.keys;
  }

 private:
  const ProviderAddress address_;
  std::mutex mutex_;
  LastKeys last_;
};

// A thread fetches the keys at intervals, and when a token has an unknown one.
class FetchedKeys final : public KeySource {
 public:
  FetchedKeys(ProviderAddress address, const config::SecuritySettings& settings, const ServerOptions& options)
      : address_(std::move(address)),
        interval_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.refresh.ms")),
        first_backoff_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms")),
        last_backoff_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms")),
        last_(*this, address_.name(), options) {
    if (!options.only_checks) thread_ = std::thread([this] { run(); });
  }
  ~FetchedKeys() override {
    {
      const std::lock_guard lock(mutex_);
      stops_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  std::shared_ptr<const KeySet> keys() override {
    const std::lock_guard lock(mutex_);
    return last_.keys;
  }

  // Strangers can make up key ids. So they cause one fetch in kMissPause, and hold threads for kPatience of
  // it.
  std::shared_ptr<const KeySet> keys_after_miss() override {
    std::unique_lock lock(mutex_);
    const Time now = Steady::now();
    if (now >= next_miss_) {
      next_miss_ = now + kMissPause;
      wait_end_ = now + kPatience;
      due_ = now;
      awaited_ = begun_ + 1;
      changed_.notify_all();
    }
    changed_.wait_until(lock, Time(wait_end_), [&] { return finished_ >= awaited_; });
    return last_.keys;
  }

 private:
  using Steady = std::chrono::steady_clock;
  using Time = Steady::time_point;
  using Pause = std::chrono::milliseconds;
  static constexpr Pause kMissPause{5000}, kPatience{500};

  static Pause pause_of(const config::SecuritySettings& settings, std::string_view key) {
    return Pause(std::clamp<int64_t>(number_of(settings, key), 100, INT32_MAX));
  }

  void run() {
    Pause backoff = first_backoff_;
    for (std::unique_lock lock(mutex_); !stops_;) {
      if (Steady::now() < due_) {
        changed_.wait_until(lock, Time(due_));
        continue;
      }
      due_ = Time::max();
      ++begun_;
      lock.unlock();
      const auto text = address_.get(stops_);
      lock.lock();
      if (stops_) return;
      const bool is_good = last_.update(text);
      due_ = std::min(due_, Steady::now() + (is_good ? interval_ : backoff));
      backoff = is_good ? first_backoff_ : std::min(2 * backoff, last_backoff_);
      ++finished_;
      changed_.notify_all();
    }
  }

  const ProviderAddress address_;
  const Pause interval_, first_backoff_, last_backoff_;
  std::atomic<bool> stops_ = false;
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  LastKeys last_;
  Time due_, next_miss_, wait_end_;
  uint64_t begun_ = 0, finished_ = 0, awaited_ = 0;  // numbers of fetches
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<KeySource>> open_key_source(ProviderAddress address,
                                                   const config::SecuritySettings& settings,
                                                   const ServerOptions& options) {
  if (!address.is_file()) return std::make_unique<FetchedKeys>(std::move(address), settings, options);
  auto source = std::make_unique<FileKeys>(std::move(address), options);
  TRIBUTARY_TRY(source->open());
  return source;
}

}  // namespace tributary::sasl
