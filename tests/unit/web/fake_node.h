// The node of the HTTP API in tests. Its rights are texts such as "anna 3 t": user, operation and topic.
#pragma once
#include <fmt/format.h>

#include <set>

#include "tributary/web/http_api.h"

namespace tributary::web {

struct FakeNode : Node {
  Result<client::ClusterOptions> cluster() const override {
    if (!broker) return fail(Errc::kBusy, "the broker is not ready yet");
    return client::ClusterOptions{.bootstrap = {*broker}, .timeout = std::chrono::seconds(30)};
  }
  NodeFacts facts() const override { return {}; }
  bool allows(const admin::HttpRequest& request, security::AclOperation operation, std::string_view topic,
              bool) const override {
    return rights.contains(fmt::format("{} {} {}", request.caller.user, static_cast<int>(operation), topic));
  }

  std::optional<client::Address> broker;
  std::set<std::string> rights;
};

}  // namespace tributary::web
