#include "common/session.h"

#include "tributary/base/streams.h"
#include "tributary/base/text.h"
#include "tributary/base/time_text.h"

namespace tributary::cli {

Session::Session() {
  report.pass_to([this](std::string_view line) {
    out.flush();
    std::string shown = "tributary: ";
    for (const std::string& part : split(line, '\n')) shown += printable(part) + '\n';
    print_error(shown);
  });
}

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
  ops::Session::open(std::move(cluster), login.registry);
  return {};
}

}  // namespace tributary::cli
