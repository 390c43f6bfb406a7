#include "tributary/transport/reloadable_tls.h"

#include "certificate.h"
#include "context.h"
#include "store_checks.h"
#include "tributary/base/assert.h"
#include "tributary/transport/tls_context.h"

namespace tributary::transport {
namespace {

// A failed reload may succeed with the same files: a certificate becomes valid, or descriptors become free.
constexpr TimestampMs kRetryMs = 10'000;

}  // namespace

ReloadableTls::ReloadableTls(std::shared_ptr<const Context> context, NodeUse use, std::string advertised_host,
                             std::string stamp)
    : use_(use),
      advertised_host_(std::move(advertised_host)),
      context_(std::move(context)),
      wanted_(std::make_shared<const config::SecuritySettings>(context_->settings)),
      files_(files_of(context_->settings)),
      seen_stamp_(stamp),
      tried_stamp_(std::move(stamp)) {}

Result<std::shared_ptr<ReloadableTls>> ReloadableTls::open(Side side,
                                                           const config::SecuritySettings& settings,
                                                           NodeUse use, std::string advertised_host) {
  std::string stamp = stamp_of_files(files_of(settings));
  TRIBUTARY_ASSIGN(auto context, make_context(side, settings));
  return std::shared_ptr<ReloadableTls>(
      new ReloadableTls(std::move(context), use, std::move(advertised_host), std::move(stamp)));
}

std::shared_ptr<const Context> ReloadableTls::current() const {
  const Lock lock(mutex_);
  return context_;
}

std::unique_ptr<Transport> ReloadableTls::accept(Descriptor socket) const {
  auto context = current();
  TRIBUTARY_ASSERT(context->side == Side::kServer, "a client cannot accept");
  return make_tls_transport(std::move(context), std::move(socket), {});
}

std::unique_ptr<Transport> ReloadableTls::connect(Descriptor socket, const std::string& host) const {
  auto context = current();
  TRIBUTARY_ASSERT(context->side == Side::kClient, "a server cannot connect");
  return make_tls_transport(std::move(context), std::move(socket), host);
}

bool ReloadableTls::change_settings(const config::SecuritySettings& settings) {
  const auto of_tls = [](const config::SecuritySettings& all) {
    auto entries = all.entries();
    std::erase_if(entries, [](const auto& entry) { return !entry.first.starts_with("ssl."); });
    return entries;
  };
  const Lock lock(mutex_);
  if (of_tls(settings) == of_tls(*wanted_)) return false;
  wanted_ = std::make_shared<const config::SecuritySettings>(settings);
  return settings_changed_ = true;
}

Result<std::shared_ptr<const Context>> ReloadableTls::load_next(const config::SecuritySettings& settings,
                                                                TimestampMs now) const {
  const auto old = current();
  TRIBUTARY_ASSIGN(auto next, make_context(old->side, settings));
  // If the old stores are no better, they must not stand in the way of the new ones.
  if (Status usable = check_usable(*next, use_, now); !usable && check_usable(*old, use_, now))
    return tl::unexpected(std::move(usable).error());
  TRIBUTARY_TRY(check_keeps_name(*old, *next, kept_names_));
  if (!advertised_host_.empty()) TRIBUTARY_TRY(check_keeps_host(*old, *next, advertised_host_));
  return next;
}

Result<bool> ReloadableTls::refresh(TimestampMs now) {
  Lock lock(mutex_);
  const auto settings = wanted_;
  const bool settings_changed = std::exchange(settings_changed_, false);
  const bool retry = failure_ && std::abs(now - tried_at_) >= kRetryMs;
  lock.unlock();
  if (settings_changed) files_ = files_of(*settings);
  const std::string stamp = stamp_of_files(files_);
  const bool is_at_rest = std::exchange(seen_stamp_, stamp) == stamp;
  const bool is_new = settings_changed || stamp != tried_stamp_;
  if (!settings_changed && !(is_at_rest && (is_new || retry))) return false;
  auto next = load_next(*settings, now);
  const bool was_written_meanwhile = stamp_of_files(files_) != stamp;
  lock.lock();
  if (was_written_meanwhile) return false;
  tried_stamp_ = stamp;
  tried_at_ = now;
  if (!next) {
    failure_ = next.error().message;
    if (!is_new) return false;
    return tl::unexpected(std::move(next).error());
  }
  failure_.reset();
  context_.swap(*next);
  lock.unlock();
  return true;
}

Status ReloadableTls::check_change(const config::SecuritySettings& settings, TimestampMs now) const {
  TRIBUTARY_ASSIGN(const auto next, load_next(settings, now));
  return check_same_names(*current(), *next);
}

Status ReloadableTls::check_server(std::string_view chain, const std::string& host) const {
  return check_server_chain(*current(), chain, host);
}

std::string ReloadableTls::why_closed(TimestampMs now) const {
  const auto context = current();
  const Stores& stores = context->stores;
  const auto has_expired = [now](const Certificate& one) { return valid_until(one.get()) <= now; };
  if (stores.key && has_expired(stores.chain.front()))
    return fmt::format("its certificate in {} has expired; renew it", stores.chain_source);
  if (context->settings.get("ssl.client.auth") == "required" && !stores.trusted.empty() &&
      std::ranges::all_of(stores.trusted, has_expired))
    return fmt::format("all CA certificates in {} have expired; add a valid one", stores.trust_source);
  return "";
}

std::optional<std::string> ReloadableTls::failure() const {
  const Lock lock(mutex_);
  return failure_;
}

std::vector<CertificateInUse> ReloadableTls::certificates() const { return current()->certificates; }

std::string ReloadableTls::name() const {
  std::string prefix = current()->settings.name_of("");
  if (prefix.ends_with('.')) prefix.pop_back();
  return prefix;
}

Result<std::shared_ptr<const TlsServer>> make_tls_server(const config::SecuritySettings& settings) {
  return ReloadableTls::open(Side::kServer, settings);
}

Result<std::shared_ptr<const TlsClient>> make_tls_client(const config::SecuritySettings& settings) {
  return ReloadableTls::open(Side::kClient, settings);
}

}  // namespace tributary::transport
