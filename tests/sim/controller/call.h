// A request to a controller as a connection would carry it: its views, and those of its response, are gone
// with the bytes.
#pragma once
#include <memory>
#include <vector>

#include "tributary/wire/arena.h"
#include "tributary/wire/error_code.h"
#include "tributary/wire/reader.h"
#include "tributary/wire/writer.h"

namespace tributary::sim {

using Bytes = std::vector<uint8_t>;

template <typename Message>
Bytes encoded(const Message& message) {
  wire::Writer out;
  message.encode(out, Message::kMaxVersion);
  return out.to_vector();
}

// It has views into `bytes`.
template <typename Message>
Message decoded(const Bytes& bytes) {
  Message message;
  wire::Reader in(bytes);
  return message.decode(in, Message::kMaxVersion) ? message : Message{};
}

// What a controller keeps until it has answered.
template <typename Request>
struct ServedRequest {
  explicit ServedRequest(const Bytes& sent) : bytes(sent), message(decoded<Request>(bytes)) {}

  const Bytes bytes;
  const Request message;
  wire::Arena arena;
  int answers = 0;
};

// True if the response, or anything in it, says that something was done.
template <typename Response>
bool has_success(const Response& response) {
  const auto any = [](const auto& items) {
    return std::ranges::any_of(items,
                               [](const auto& item) { return item.error_code == wire::ErrorCode::kNone; });
  };
  if constexpr (requires { response.error_code; }) {
    return response.error_code == wire::ErrorCode::kNone;
  } else if constexpr (requires { response.offered_node_id; }) {
    return response.offered_node_id >= 0;
  } else if constexpr (requires { response.topics; }) {
    return any(response.topics);
  } else if constexpr (requires { response.results; }) {
    return any(response.results);
  } else {
    return any(response.responses);
  }
}

}  // namespace tributary::sim
