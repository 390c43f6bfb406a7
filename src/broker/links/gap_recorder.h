// Stores the gaps of the mirrors that this broker leads in their link's accounts (link/account.h). A mirror
// goes on when the metadata shows its gap, and asks again until then. Control thread.
#pragma once
#include <map>
#include <string>

#include "links/link_coordinator.h"
#include "tributary/link/account.h"

namespace tributary::broker {

class GapRecorder {
 public:
  GapRecorder(LinkService& service, const std::string& link) : writer_(service, link, [this] { write(); }) {}

  void follow(control::ImagePtr image) { image_ = std::move(image); }
  void record(std::string key, const link::OffsetSpan& gap);

 private:
  void write();

  control::ImagePtr image_;
  std::map<std::string, link::OffsetSpan> waiting_;  // by the key of the partition
  LinkCoordinator writer_;
};

}  // namespace tributary::broker
