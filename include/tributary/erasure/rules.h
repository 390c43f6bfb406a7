// The erasures that a cluster has stored.
//
//   tributary.erasure.ID/TOPIC   a reports::Erasure, in the cluster's dynamic configuration
#pragma once
#include "tributary/control/image.h"
#include "tributary/reports/erasures.h"

namespace tributary::erasure {

inline constexpr std::string_view kErasurePrefix = "tributary.erasure.";

bool is_erasure_id(std::string_view text);
std::string erasure_key(const reports::Erasure& erasure);
// Returns all whose ID begins with `id`, in the order of their keys.
std::vector<reports::Erasure> read_erasures(const control::Image& image, std::string_view id = {});
// Shortens the reasons, and joins the brokers that are done, until it fits into a setting.
std::string to_setting(reports::Erasure erasure);

}  // namespace tributary::erasure
