// What the scenarios of erasures share: one customer among others, and the search for traces.
#pragma once
#include "scenarios/archived.h"

namespace tributary::sim::daemon::erased {

inline constexpr const char* kCustomer = R"(--filter 'json("/customer") == "secret"')";

// Every tenth record is the customer's.
inline Words orders(int from, int until, bool with_customer = true) {
  Words values;
  for (int n = from; n < until; ++n) {
    if (n % 10 != 3 || with_customer)
      values.push_back(fmt::format(R"({{"customer":"{}","n":{}}})", n % 10 == 3 ? "secret" : "other", n));
  }
  return values;
}

inline void produce_plain(const Operator& site, const std::string& topic, const Words& values,
                          int partition = 0) {
  site.feed(fmt::format("{}\n", fmt::join(values, "\n"))).tool("produce {} -p {} -z none", topic, partition);
}

inline void write_letter(const Operator& site, const char* topic, const char* origin,
                         const std::string& value) {
  site.feed(value + "\n").tool("produce {} -z none -H __dlq.errors.topic={}", topic, origin);
}

inline std::string erase(const Site& site, const std::string& topic = "orders", const char* options = "") {
  return site
      .attempt("topic erase {} {} --no-confirm --force --wait 0s --output json {}", topic, kCustomer, options)
      .json()["id"];
}

inline void expect_state(const Site& site, const std::string& id, std::string_view state) {
  WITHIN(3 * kMinute, site.json("erasure status {}", id)["state"] == state);
  EXPECT((site.attempt("erasure status {}", id).code == 0) == (state == "done"));
}

inline Words files_with(const Site& site, int node, std::string_view text) {
  Words paths = site[node].disk("/disk0").find("/disk0");
  EXPECT(!paths.empty());
  std::erase_if(paths, [&](const std::string& path) { return !site[node].read(path).contains(text); });
  return paths;
}

inline void expect_no_trace(Site& site, const Ids& nodes = {1, 2, 3}) {
  for (const auto& [key, content] : bucket().objects.objects())
    if (as_text(content).contains("secret")) found("exposed", "the object {} has the customer", key);
  for (const int node : nodes) {
    for (const std::string& path : files_with(site, node, "secret"))
      found("exposed", "{} of node {} has the customer", path, node);
    EXPECT(!has(site.log(node), "secret"));
  }
}

}  // namespace tributary::sim::daemon::erased
