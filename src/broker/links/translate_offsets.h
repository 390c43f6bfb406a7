// Translates the committed offsets of the source's consumer groups to the partitions here. Call it on the
// control thread; `done` runs there when every shard has handled or dropped its part. Offsets that cannot be
// translated now remain unknown.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "links/link_service.h"
#include "tributary/link/group_offsets.h"

namespace tributary::broker {

void translate_offsets(LinkService& service, const std::string& link, std::vector<link::GroupOffset> offsets,
                       std::function<void(std::vector<link::GroupOffset>)> done);

// The offsets of one shard, which are translated one after another.
struct OffsetsToTranslate {
  std::shared_ptr<std::vector<link::GroupOffset>> all;
  std::vector<link::SourceOffset*> mine;
  std::vector<link::GroupOffset*> gathered = {};
};

}  // namespace tributary::broker
