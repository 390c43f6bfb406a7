// The racks of an image's brokers.
#pragma once
#include "tributary/control/image.h"
#include "tributary/placement/racks.h"

namespace tributary::control {

inline placement::Racks racks_of(const Image& image) {
  placement::Racks racks;
  for (const auto& [id, broker] : image.brokers()) racks.add(raw(id), broker->rack.value_or(""));
  return racks;
}

}  // namespace tributary::control
