// What a broker answers itself to requests about settings. Pure functions, for any thread. Views in a
// response point into the request, the image or `arena`.
#pragma once
#include <optional>
#include <vector>

#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/alter_configs.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/messages/incremental_alter_configs.h"

namespace tributary::control {

// Returns Kafka's complete DescribeConfigs response, with sources, synonyms, types, docs, read-only and
// sensitive.
wire::DescribeConfigsResponse describe_configs(const Image& image, const config::Values& values, NodeId node,
                                               const wire::DescribeConfigsRequest& request, int16_t version,
                                               wire::Arena& arena);
// A broker passes most changes on to the controller. This returns what it must answer itself, one element for
// each resource of the request, in order: an error if it can tell that the change is invalid, and success for
// a change to its loggers, which the caller still has to make. Null: the controller answers.
std::vector<std::optional<wire::AlterConfigsResponse::AlterConfigsResourceResponse>> check_own_configs(
    const Image& image, const config::Values& values, NodeId node, const wire::AlterConfigsRequest& request,
    wire::Arena& arena);
std::vector<std::optional<wire::IncrementalAlterConfigsResponse::AlterConfigsResourceResponse>>
check_own_configs(const Image& image, const config::Values& values, NodeId node,
                  const wire::IncrementalAlterConfigsRequest& request, wire::Arena& arena);

}  // namespace tributary::control
