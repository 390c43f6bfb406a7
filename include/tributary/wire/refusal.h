// The response to a request that is refused as a whole, in the form that Kafka gives it for each API: the
// error stands at the top, on every item, or at both places. Pure functions.
#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/wire/api_key.h"
#include "tributary/wire/error_code.h"

namespace tributary::wire {

struct WholeRefusal {
  ErrorCode code;
  std::string_view message{};
  bool is_for_node = false;  // the message also goes into kRefusalTag
  // A long message on each of many items would make a huge response to a small request.
  size_t most_messages = 100;
};

// Returns the encoded body. Returns null if the request is malformed, or gets no response.
std::optional<std::vector<uint8_t>> error_response(ApiKey key, int16_t version, ByteView request,
                                                   const WholeRefusal& refusal);
bool has_error_response(ApiKey key);

// The same before it is encoded, for the APIs that refusal.cc lists. It has views of both arguments' texts.
// With kNone, it has a successful item for each item of the request.
template <typename Response, typename Message>
Response response_with(const Message& request, const WholeRefusal& refusal);

}  // namespace tributary::wire
