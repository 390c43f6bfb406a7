// A failback must delete only records that it has counted. So its command first blocks writes to the topic,
// and counts when all leaders have confirmed that. The change that starts the failback also ends the block.
//
// A block is in the cluster's dynamic configuration as tributary.failback.TOPIC. The mirror's first record
// repeats its value in the field "block", and the controller refuses the change if the two differ.
#pragma once
#include <map>
#include <string>
#include <string_view>

#include "tributary/control/image.h"

namespace tributary::link {

inline constexpr std::string_view kWriteBlockPrefix = "tributary.failback.";

std::string write_block_key(std::string_view topic);

// The value names the link and the time. A leader repeats it, so that its report on an earlier block does not
// count for a later one.
std::string write_block_value(std::string_view link, TimestampMs now);
std::string_view link_of_write_block(std::string_view value);

using WriteBlocks = std::map<std::string, std::string, std::less<>>;  // the values, by topic
// `defaults` is the configuration of the default broker, or null.
WriteBlocks read_write_blocks(const control::ConfigMap* defaults);

}  // namespace tributary::link
