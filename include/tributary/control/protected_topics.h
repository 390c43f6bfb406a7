// Which topics no client may delete: those with tributary.protected, and those that the cluster needs.
#pragma once
#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/delete_topics.h"

namespace tributary::control {

inline constexpr std::string_view kProtectedSetting = "tributary.protected";

// `configs` are the topic's own, or null. An internal topic is protected unless they say otherwise.
bool is_protected(std::string_view topic, const ConfigMap* configs);

// Returns an empty text if the topic may be deleted. The text is valid for clients.
std::string why_undeletable(const Image& image, const config::Values& values, const std::string& topic);

// For Apache Kafka's controllers, which know nothing of this. Takes such topics out of the request, and
// returns the answers for them.
wire::DeleteTopicsResponse refuse_undeletable(const Image& image, const config::Values& values,
                                              wire::DeleteTopicsRequest& request, wire::Arena& arena);

}  // namespace tributary::control
