#include "key_source.h"

#include "saved_keys.h"
#include "settings.h"
#include "tributary/base/backoff.h"
#include "tributary/base/mutex.h"

namespace tributary::sasl {
namespace {

// Keeps the last good keys, and warns of each fault once. Not synchronized.
class LastKeys {
 public:
  LastKeys(KeySource& source, std::string name, const ServerOptions& options)
      : source_(source), name_(std::move(name)), warn_(options.on_warning) {}

  Status parse(const Result<std::string>& next) {
    if (!next) return tl::unexpected(next.error());
    if (*next == text && !text.empty()) return {};
    auto parsed = parse_key_set(*next);
    if (!parsed) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", name_, parsed.error().message));
    if (parsed->empty()) warn_(lack_of_keys());
    text = *next;
    source_.key_count.set(static_cast<int64_t>(parsed->size()));
    keys = std::make_shared<const KeySet>(std::move(*parsed));
    return {};
  }

  // `fallback` counts if `next` fails, and there never were any keys.
  bool update(const Result<std::string>& next, const Result<std::string>& fallback = std::string()) {
    const Status parsed = parse(next);
    if (!parsed) source_.faults.add();
    if (!parsed && text.empty()) (void)parse(fallback);
    if (!parsed && fault.empty())
      warn_(fmt::format("cannot read the keys for OAUTHBEARER; {} previously loaded keys remain in use: {}",
                        keys->size(), parsed.error().message));
    fault = parsed ? "" : parsed.error().message;
    return fault.empty();
  }

  // Returns null if there are keys.
  std::optional<Trouble> emptiness() const {
    if (!keys->empty()) return std::nullopt;
    const std::string why = !fault.empty()
                                ? fault + "; check the provider, and sasl.oauthbearer.jwks.endpoint.url"
                            : text.empty() ? "it is waiting for " + name_
                                           : lack_of_keys();
    return Trouble{Trouble::Kind::kAdmitsNobody, "it has no keys from the identity provider: " + why};
  }

  std::shared_ptr<const KeySet> keys = std::make_shared<const KeySet>();
  std::string text;   // of the keys
  std::string fault;  // of the last reading

 private:
  std::string lack_of_keys() const {
    return fmt::format("the JWKS {} has no key for signatures (RSA keys need 2048 bits); add one", name_);
  }

  KeySource& source_;
  const std::string name_;
  const std::function<void(const std::string&)> warn_;
};

// Reads the file for each login, which costs less than checking a signature, and parses it if it has changed.
class FileKeys final : public KeySource {
 public:
  FileKeys(ProviderAddress address, const ServerOptions& options)
      : address_(std::move(address)), last_(*this, address_.name(), options) {}

  Status open() {
    const Lock lock(mutex_);
    return last_.parse(address_.read_file());
  }
  Keys keys(Time) override {
    const Lock lock(mutex_);
    const bool is_fresh = last_.update(address_.read_file());
    return {last_.keys, is_fresh};
  }
  void note_miss(Time) override {}
  std::optional<Trouble> trouble() override {
    const Lock lock(mutex_);
    if (last_.update(address_.read_file()) || last_.keys->empty()) return last_.emptiness();
    return Trouble{Trouble::Kind::kNoRestart, "its keys are only in memory; repair the file: " + last_.fault};
  }

 private:
  const ProviderAddress address_;
  Mutex mutex_;
  LastKeys last_ GUARDED_BY(mutex_);
};

// A thread fetches the keys at intervals, and when a token has an unknown one. Saved keys count only after a
// fetch has failed, because the provider may have withdrawn some of them.
class FetchedKeys final : public KeySource {
 public:
  FetchedKeys(ProviderAddress address, const config::SecuritySettings& settings, const ServerOptions& options)
      : address_(std::move(address)),
        interval_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.refresh.ms")),
        first_backoff_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms")),
        last_backoff_(pause_of(settings, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms")),
        on_change_(options.on_change),
        saved_(options.key_folder, address_),
        last_(*this, address_.name(), options) {
    if (!options.only_checks) thread_ = std::thread([this] { run(); });
  }
  ~FetchedKeys() override {
    {
      const Lock lock(mutex_);
      stops_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  Keys keys(Time since) override {
    const Lock lock(mutex_);
    return {last_.keys, fresh_at_ >= since};
  }

  // Strangers can make up key ids. So they cause one fetch in kMissPause.
  void note_miss(Time since) override {
    const Lock lock(mutex_);
    const bool is_first_fetch = last_.text.empty() && last_.fault.empty();
    if (is_first_fetch || (is_fetching_ && begun_at_ >= since) || fresh_at_ >= since) return;
    has_miss_ = true;
    changed_.notify_all();
  }

  std::optional<Trouble> trouble() override {
    Lock lock(mutex_);
    if (last_.keys->empty()) return last_.emptiness();
    const std::string fault = last_.fault, text = last_.text;
    lock.unlock();
    const Status saved = saved_.save(text);  // somebody may have deleted the file
    if (fault.empty()) return std::nullopt;
    if (saved)
      return Trouble{Trouble::Kind::kOldKeys,
                     "it uses saved keys, and cannot fetch new ones; check the identity provider: " + fault};
    return Trouble{Trouble::Kind::kNoRestart, fmt::format("{}, and the identity provider is unavailable: {}",
                                                          saved.error().message, fault)};
  }

 private:
  using Steady = std::chrono::steady_clock;
  using Pause = std::chrono::milliseconds;
  // Without saved keys, a restart needs the provider. Then health must soon know if that fails.
  static constexpr Pause kMissPause{5000}, kUnsavedInterval{10'000};

  static Pause pause_of(const config::SecuritySettings& settings, std::string_view key) {
    return Pause(std::clamp<int64_t>(number_of(settings, key), 100, INT32_MAX));
  }

  void run() {
    Pause backoff = first_backoff_;
    Time due, next_miss;
    for (Lock lock(mutex_); !stops_;) {
      if (const Time next = has_miss_ ? std::min(due, next_miss) : due; Steady::now() < next) {
        changed_.wait_until(lock, next);
        continue;
      }
      begun_at_ = Steady::now();
      if (std::exchange(has_miss_, false)) next_miss = begun_at_ + kMissPause;
      is_fetching_ = true;
      lock.unlock();
      const std::optional<Pause> interval = fetch();
      lock.lock();
      due = Steady::now() + interval.value_or(backoff);
      backoff = interval ? first_backoff_ : next_pause(backoff, first_backoff_, last_backoff_);
    }
  }

  // Returns for how long the keys are good enough, or null if it fails.
  std::optional<Pause> fetch() {
    const auto text = address_.get(stops_), before = saved_.load();
    Lock lock(mutex_);
    if (stops_) return std::nullopt;
    const bool is_good = last_.update(text, before), has_keys = !last_.keys->empty();
    if (is_good) fresh_at_ = begun_at_;
    is_fetching_ = false;
    lock.unlock();
    const bool is_saved = is_good && saved_.save(*text);
    if (on_change_) on_change_();
    if (!is_good || !has_keys) return std::nullopt;
    return is_saved ? interval_ : std::min(interval_, kUnsavedInterval);
  }

  const ProviderAddress address_;
  const Pause interval_, first_backoff_, last_backoff_;
  const std::function<void()> on_change_;
  SavedKeys saved_;
  std::atomic<bool> stops_ = false;
  Mutex mutex_;
  ConditionVariable changed_;
  LastKeys last_ GUARDED_BY(mutex_);
  Time begun_at_ GUARDED_BY(mutex_);                // the last fetch
  Time fresh_at_ GUARDED_BY(mutex_) = Time::min();  // when the last good one began
  bool is_fetching_ GUARDED_BY(mutex_) = false, has_miss_ GUARDED_BY(mutex_) = false;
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
