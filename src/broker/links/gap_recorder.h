// Stores what the copies that this broker leads have to tell their link's accounts (link/account.h), and
// creates their default dead letter topics. A mirror goes on when the metadata shows its gap, and asks again
// until then. Control thread.
#pragma once
#include <map>
#include <set>
#include <string>

#include "links/link_coordinator.h"
#include "tributary/link/account.h"

namespace tributary::broker {

class GapRecorder {
 public:
  GapRecorder(LinkService& service, const std::string& link) : writer_(service, link, [this] { write(); }) {}

  void follow(control::ImagePtr image);
  void record(std::string key, const link::OffsetSpan& gap);
  void record_unchecked(std::string key, const link::MirrorGaps::Unchecked& unchecked);
  void create_dead_letter_topic(std::string name);  // the copy asks again until it exists

 private:
  link::MirrorGaps stored(const std::string& key) const;
  void write();

  control::ImagePtr image_;
  std::map<std::string, link::OffsetSpan> waiting_;               // by the key of the partition
  std::map<std::string, link::MirrorGaps::Unchecked> unchecked_;  // the same; until the metadata shows it
  std::set<std::string> topics_;
  LinkCoordinator writer_;
};

}  // namespace tributary::broker
