// Reads the topics of a consumer's subscription, the only part of the consumers' data that the coordinator
// needs (Kafka's ConsumerProtocolSubscription; every later version begins like version 0).
#pragma once
#include <set>
#include <string>

#include "tributary/base/bytes.h"

namespace tributary::group {

// Returns false if the bytes are not a subscription.
bool add_subscribed_topics(ByteView metadata, std::set<std::string, std::less<>>& topics);

}  // namespace tributary::group
