// Tells the groups of a shard when the metadata has changed in a way that may concern them, which a change of
// leaders or in-sync replicas does not. Keeps the hashes of their topics. Runs on the shard's thread.
#pragma once
#include <unordered_map>

#include "tributary/control/image.h"
#include "tributary/group/environment.h"

namespace tributary::broker {

class ClusterWatch {
 public:
  void follow(const control::Image& before, const control::Image& now);
  group::Revisions revisions() const { return revisions_; }
  int64_t hash_of(const control::Image& image, const control::TopicImage& topic);

 private:
  group::Revisions revisions_;
  std::unordered_map<Uuid, int64_t, UuidHash> hashes_;
};

}  // namespace tributary::broker
