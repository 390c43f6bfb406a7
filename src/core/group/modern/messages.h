// The fields that requests, responses and records of consumer groups and streams groups have in common.
#pragma once
#include "modern/modern_group.h"

namespace tributary::group {

inline bool is_blank(const std::optional<std::string_view>& text) {
  return text && std::ranges::all_of(*text, [](unsigned char c) { return c <= ' '; });
}

template <typename Request>
Checked<void> check_heartbeat(const Request& request, bool needs_member_id) {
  if (needs_member_id && is_blank(request.member_id)) return invalid_request("The member id is empty.");
  if (is_blank(request.group_id)) return invalid_request("The group id is empty.");
  if (is_blank(request.instance_id)) return invalid_request("The instance id is empty.");
  if (is_blank(request.rack_id)) return invalid_request("The rack is empty.");
  if (request.member_epoch < kAwayEpoch) return invalid_request("The member epoch is below -2.");
  if (request.member_epoch == kAwayEpoch && !request.instance_id)
    return invalid_request("Only a member with an instance id can leave with epoch -2.");
  if (request.member_epoch == kJoinEpoch && request.rebalance_timeout_ms == -1)
    return invalid_request("A member that joins must send its rebalance timeout.");
  return {};
}

// A heartbeat may leave out what has not changed.
template <typename Request>
bool changes_client(const Profile& profile, const RequestInfo& info, const Request& request) {
  return profile.client_id != info.client_id || profile.client_host != info.client_host ||
         (request.rack_id && request.rack_id != profile.rack_id) ||
         (request.rebalance_timeout_ms != -1 && request.rebalance_timeout_ms != profile.rebalance_timeout_ms);
}

template <typename Request>
void update_client(Profile& profile, const RequestInfo& info, const Request& request) {
  profile.client_id = info.client_id;
  profile.client_host = info.client_host;
  if (request.instance_id) profile.instance_id = request.instance_id;
  if (request.rack_id) profile.rack_id = request.rack_id;
  if (request.rebalance_timeout_ms != -1) profile.rebalance_timeout_ms = request.rebalance_timeout_ms;
}

// Copies between a Profile and a record or a described member.
template <typename To, typename From>
To with_client(const From& from) {
  To to;
  to.instance_id = from.instance_id;
  to.rack_id = from.rack_id;
  to.client_id = from.client_id;
  to.client_host = from.client_host;
  if constexpr (requires { to.rebalance_timeout_ms; }) to.rebalance_timeout_ms = from.rebalance_timeout_ms;
  return to;
}

template <typename Message>
std::vector<uint8_t> value_of(const Message& message) {
  return coordinator::prefixed(0, message, 0);
}

// The caller checks the reader.
template <typename Message>
Message read_value(wire::Reader& in) {
  Message message;
  message.decode(in, 0);
  return message;
}

}  // namespace tributary::group
