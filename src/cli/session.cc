#include "session.h"

#include "tributary/base/time_text.h"

namespace tributary::cli {

Status Session::open() {
  const std::string& brokers = options.brokers.empty() ? login.brokers : options.brokers;
  TRIBUTARY_ASSIGN(auto bootstrap, parse_addresses(brokers.empty() ? "127.0.0.1:9092" : brokers));
  TRIBUTARY_ASSIGN(const auto timeout, parse_duration(options.timeout));
  if (timeout < std::chrono::milliseconds(1) || timeout > std::chrono::hours(24)) {
    return fail(Errc::kInvalidArgument, "--timeout must be between 1ms and 24h");
  }
  out.set_form(options.output == "json" ? Output::Form::kJson : Output::Form::kTable);
  ClusterOptions cluster{std::move(bootstrap), timeout, options.verbose};
  cluster.security = login.to_brokers;
  cluster.controller_security = login.to_controllers;
  cluster_ = std::make_unique<Cluster>(std::move(cluster));
  return {};
}

TimestampMs Session::now() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace tributary::cli
