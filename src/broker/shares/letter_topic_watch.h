// Warns in the health of the cluster while a topic for dead letters is compacted. Control thread.
#pragma once
#include <set>
#include <string>

#include "shard/node.h"
#include "tributary/control/image.h"

namespace tributary::broker {

class LetterTopicWatch {
 public:
  explicit LetterTopicWatch(Node& node) : node_(node) {}
  void follow(const control::ImagePtr& image);

 private:
  Node& node_;
  control::ImagePtr image_ = std::make_shared<const control::Image>();
  std::set<std::string> topics_;  // these take dead letters
};

}  // namespace tributary::broker
