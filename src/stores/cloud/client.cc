#include "tributary/cloud/client.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <ranges>

#include "pager.h"
#include "sender.h"

namespace tributary::cloud {

struct Client::Impl {
  const std::unique_ptr<Api> api;
  Sender sender;
  Bookmarks bookmarks;

  Impl(std::unique_ptr<Api> own_api, const TransportOptions& options)
      : api(std::move(own_api)), sender(*api, options) {}

  Status remove_old_versions(const std::string& key);
  void free_space(const std::string& key, const http::Answer& answer);

  std::atomic<bool> has_warned{false}, has_shown_versioning{false};
};

// The oldest goes first, and a deletion last, so that no failure makes an old version the current one.
Status Client::Impl::remove_old_versions(const std::string& key) {
  TRIBUTARY_ASSIGN(const http::Answer answer, sender.send({Verb::kListVersions, key}).answer);
  TRIBUTARY_ASSIGN(const Versions versions, api->parse_versions(answer.body, key));
  for (const Version& version : versions.newest_first | std::views::reverse) {
    if (version.is_current && !(version.is_deletion && versions.is_complete)) continue;
    const auto removed = sender.send({.verb = Verb::kRemove, .key = key, .version = version.id}).answer;
    if (!removed && removed.error().code != Errc::kNotFound) return tl::unexpected(removed.error());
  }
  return {};
}

// Object Lock or the owner's policy may protect the versions on purpose, so a refusal is no failure.
void Client::Impl::free_space(const std::string& key, const http::Answer& answer) {
  if (!api->shows_versioning(answer)) return;
  has_shown_versioning = true;
  const Status removed = remove_old_versions(key);
  if (removed || removed.error().code != Errc::kInvalidArgument) return;
  if (!has_warned.exchange(true))
    spdlog::warn(
        "{} is versioned, and keeps the objects that brokers delete or replace. Let brokers delete versions, "
        "or "
        "add a lifecycle rule that expires noncurrent versions: {}",
        api->bucket_url(), removed.error().message);
}

Client::Client(std::unique_ptr<Api> api, const TransportOptions& options)
    : impl_(std::make_unique<Impl>(std::move(api), options)) {}
Client::Client(Client&&) noexcept = default;
Client::~Client() = default;

Status Client::put(const std::string& key, ByteView content) {
  TRIBUTARY_TRY(impl_->sender.send({Verb::kPut, key, content}).answer);
  return {};
}

Status Client::replace(const std::string& key, ByteView content) {
  TRIBUTARY_ASSIGN(const http::Answer answer, impl_->sender.send({Verb::kPut, key, content}).answer);
  impl_->free_space(key, answer);
  return {};
}

Status Client::put_new(const std::string& key, ByteView content) {
  const auto [answer, was_repeated] = impl_->sender.send({Verb::kPutNew, key, content});
  if (answer) return {};
  if (answer.error().code == Errc::kExists && was_repeated) {
    // An earlier attempt may have arrived although its answer did not.
    TRIBUTARY_ASSIGN(const auto stored, get(key, 0, content.size() + 1));
    if (std::ranges::equal(stored, content)) return {};
  }
  return tl::unexpected(answer.error());
}

Result<std::vector<uint8_t>> Client::get(const std::string& key, uint64_t position, uint64_t size) {
  if (size == 0) return {};
  const Call call{.verb = Verb::kGet, .key = key, .position = position, .size = size};
  auto answer = impl_->sender.send(call).answer;
  if (!answer && answer.error().code == Errc::kOutOfRange) return {};
  if (!answer) return tl::unexpected(answer.error());
  if (position > 0 && !answer->header("content-range").starts_with(fmt::format("bytes {}-", position)))
    return tl::unexpected(
        impl_->sender.named(call, {Errc::kInvalidArgument, "the store does not support range requests"}));
  return std::move(answer->body);
}

Result<Listing> Client::list(const ListRequest& request) {
  return Pager(impl_->sender, impl_->bookmarks, request).run();
}

Status Client::remove(const std::string& key) {
  const auto answer = impl_->sender.send({Verb::kRemove, key}).answer;
  if (answer) impl_->free_space(key, *answer);
  if (answer || answer.error().code == Errc::kNotFound) return {};
  return tl::unexpected(answer.error());
}

// Most buckets are not versioned, and their policies need not allow this listing.
Result<std::vector<std::string>> Client::list_old_versions(const std::string& prefix) {
  constexpr size_t kMostKeys = 100'000;
  std::vector<std::string> keys;
  Call call{Verb::kListVersions, prefix};
  do {
    const auto answer = impl_->sender.send(call).answer;
    auto page =
        answer.and_then([&](const http::Answer& one) { return impl_->api->parse_old_versions(one.body); });
    if (!page && page.error().code == Errc::kInvalidArgument && !impl_->has_shown_versioning) break;
    if (!page) return tl::unexpected(page.error());
    for (StoredObject& version : page->objects)
      if (keys.empty() || keys.back() != version.key) keys.push_back(std::move(version.key));
    call.token = std::move(page->token);
  } while (!call.token.empty() && keys.size() < kMostKeys);
  return keys;
}

Status Client::remove_old_versions(const std::string& key) { return impl_->remove_old_versions(key); }

std::string Client::name(const std::string& prefix) const {
  const std::string endpoint = impl_->api->endpoint();
  return fmt::format("{}/{}{}{}", impl_->api->bucket_url(), prefix, endpoint.empty() ? "" : " at ", endpoint);
}

std::string Client::url(const std::string& key) const { return impl_->api->engine_url() + '/' + key; }

std::string Client::delay() const { return impl_->sender.delays().oldest(); }
const ClientProbe& Client::probe() const { return impl_->sender.probe(); }

}  // namespace tributary::cloud
