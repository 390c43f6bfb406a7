#include "admin_access.h"

#include "tributary/security/host_address.h"

namespace tributary::broker {

void AdminAccess::follow(control::ImagePtr image) {
  const std::lock_guard lock(mutex_);
  image_.swap(image);
}

bool AdminAccess::allows(const security::Principal& principal, std::string_view host, AclOperation operation,
                         std::string_view topic) const {
  std::unique_lock lock(mutex_);
  const control::ImagePtr image = image_;
  lock.unlock();
  // Rules have addresses as Java writes them, and without the scope of an IPv6 address.
  const std::string address(host.substr(0, host.find('%')));
  const security::Caller caller{principal, security::address_text(address).value_or(address)};
  const auto api = operation == AclOperation::kWrite ? wire::ApiKey::kProduce : wire::ApiKey::kFetch;
  return Access(control_, image.get(), caller, api).authorize(operation, AclResource::topic(topic));
}

}  // namespace tributary::broker
