#include "tributary/cloud/client.h"

#include <fmt/format.h>

#include "pager.h"
#include "sender.h"

namespace tributary::cloud {

struct Client::Impl {
  const std::unique_ptr<Api> api;
  Sender sender;
  Bookmarks bookmarks;

  Impl(std::unique_ptr<Api> own_api, const TransportOptions& options)
      : api(std::move(own_api)), sender(*api, options) {}
};

Client::Client(std::unique_ptr<Api> api, const TransportOptions& options)
    : impl_(std::make_unique<Impl>(std::move(api), options)) {}
Client::Client(Client&&) noexcept = default;
Client::~Client() = default;

Status Client::put(const std::string& key, ByteView content) {
  TRIBUTARY_TRY(impl_->sender.send({Verb::kPut, key, content}).answer);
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
  if (answer || answer.error().code == Errc::kNotFound) return {};
  return tl::unexpected(answer.error());
}

std::string Client::name(const std::string& prefix) const {
  const std::string endpoint = impl_->api->endpoint();
  return fmt::format("{}/{}{}{}", impl_->api->bucket_url(), prefix, endpoint.empty() ? "" : " at ", endpoint);
}

std::string Client::delay() const { return impl_->sender.delays().oldest(); }
const ClientProbe& Client::probe() const { return impl_->sender.probe(); }

}  // namespace tributary::cloud
