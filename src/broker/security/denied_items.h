// The checks of the requests that both brokers and controllers answer item by item. Any thread.
#pragma once
#include <algorithm>
#include <iterator>

#include "shard/access.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/create_topics.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::broker {

// These remove the items that the caller may not ask for from the request, and return the response for them.
// Its views point into the request and into `arena`.
wire::CreateTopicsResponse take_denied(const Access& access, wire::CreateTopicsRequest& request,
                                       wire::Arena& arena);
wire::CreatePartitionsResponse take_denied(const Access& access, wire::CreatePartitionsRequest& request,
                                           wire::Arena& arena);
// A topic id that the image lacks has no name to check. It is answered here, as unknown.
wire::DeleteTopicsResponse take_denied(const Access& access, wire::DeleteTopicsRequest& request,
                                       wire::Arena& arena);
wire::DescribeConfigsResponse take_denied(const Access& access, wire::DescribeConfigsRequest& request,
                                          wire::Arena& arena);
wire::AlterConfigsResponse take_denied(const Access& access, wire::AlterConfigsRequest& request,
                                       wire::Arena& arena);
wire::IncrementalAlterConfigsResponse take_denied(const Access& access,
                                                  wire::IncrementalAlterConfigsRequest& request,
                                                  wire::Arena& arena);

// Removes what only DESCRIBE_CONFIGS on a new topic may see.
void hide_settings(const Access& access, wire::CreateTopicsResponse& response);

// Returns the list of items of a request or a response, whatever its name is.
template <typename Message>
auto& items_of(Message& message) {
  if constexpr (requires { message.topics; }) {
    return message.topics;
  } else if constexpr (requires { message.resources; }) {
    return message.resources;
  } else if constexpr (requires { message.upsertions; }) {
    return message.upsertions;
  } else if constexpr (requires { message.results; }) {
    return message.results;
  } else {
    return message.responses;
  }
}

template <typename Message>
bool has_items(const Message& message) {
  if constexpr (requires { message.topic_names; }) {
    if (!message.topic_names.empty()) return true;
  }
  return !items_of(message).empty();
}

template <typename Response>
Response joined(Response all, Response more) {
  std::ranges::move(items_of(more), std::back_inserter(items_of(all)));
  return all;
}

}  // namespace tributary::broker
