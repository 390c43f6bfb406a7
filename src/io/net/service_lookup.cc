#include "tributary/net/service_lookup.h"

#include <arpa/nameser.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>

#include <algorithm>
#include <map>
#include <optional>

namespace tributary::net {
namespace {

constexpr size_t kLargestDnsAnswer = 64 << 10;
constexpr int kLookupSeconds = 1;  // for each server and attempt
constexpr int kAttempts = 2;

struct Resolver {
  Resolver() : usable(res_ninit(&state) == 0) {
    state.retrans = kLookupSeconds;
    state.retry = kAttempts;
  }
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;
  ~Resolver() { res_nclose(&state); }

  struct __res_state state{};
  const bool usable;
};

constexpr size_t kBeforeTarget = 6;  // priority, weight, port

// Returns nothing if the record is malformed, or says that there is no such service.
std::optional<Endpoint> server_in(const ns_msg& message, const ns_rr& record) {
  const uint8_t* data = ns_rr_rdata(record);
  char host[NS_MAXDNAME];
  if (ns_rr_rdlen(record) <= kBeforeTarget ||
      dn_expand(ns_msg_base(message), ns_msg_end(message), data + kBeforeTarget, host, sizeof host) <= 0)
    return std::nullopt;
  const auto port = static_cast<uint16_t>(ns_get16(data + 4));
  if (host[0] == '\0' || port == 0) return std::nullopt;
  return Endpoint{{}, host, port};
}

}  // namespace

Result<std::vector<Endpoint>> servers_in_answer(ByteView answer) {
  ns_msg message;
  if (ns_initparse(answer.data(), static_cast<int>(answer.size()), &message) != 0)
    return fail(Errc::kCorruption, "the DNS server's answer is malformed");
  std::multimap<unsigned, Endpoint> by_priority;
  for (int i = 0; i < ns_msg_count(message, ns_s_an); ++i) {
    ns_rr record;
    if (ns_parserr(&message, ns_s_an, i, &record) != 0)
      return fail(Errc::kCorruption, "the DNS server's answer is malformed");
    if (ns_rr_type(record) != ns_t_srv) continue;
    if (auto server = server_in(message, record))
      by_priority.emplace(ns_get16(ns_rr_rdata(record)), std::move(*server));
  }
  std::vector<Endpoint> servers;
  for (auto& [priority, server] : by_priority) servers.push_back(std::move(server));
  return servers;
}

Result<std::vector<Endpoint>> look_up_service(const std::string& name) {
  Resolver resolver;
  if (!resolver.usable) return fail(Errc::kIo, "cannot read /etc/resolv.conf");
  std::vector<uint8_t> answer(kLargestDnsAnswer);
  const int size = res_nsearch(&resolver.state, name.c_str(), ns_c_in, ns_t_srv, answer.data(),
                               static_cast<int>(answer.size()));
  if (size < 0)
    return fail(Errc::kNotFound, fmt::format("{}: {}", name, hstrerror(resolver.state.res_h_errno)));
  return servers_in_answer(
      ByteView(answer).first(std::min<size_t>(static_cast<size_t>(size), answer.size())));
}

}  // namespace tributary::net
