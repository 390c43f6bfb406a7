// The erasures that a cluster has stored, and the topics that belong to one.
//
//   tributary.erasure.ID/TOPIC   a reports::Erasure, in the cluster's dynamic configuration
#pragma once
#include <set>

#include "tributary/control/image.h"
#include "tributary/link/account.h"
#include "tributary/link/definition.h"
#include "tributary/reports/erasures.h"

namespace tributary::erasure {

inline constexpr std::string_view kErasurePrefix = "tributary.erasure.";

bool is_erasure_id(std::string_view text);
std::string erasure_key(const reports::Erasure& erasure);
// Returns all whose ID begins with `id`, in the order of their keys.
std::vector<reports::Erasure> read_erasures(const control::Image& image, std::string_view id = {});
// Shortens the reasons, and joins the brokers that are done, until it fits into a setting.
std::string to_setting(reports::Erasure erasure);

struct ClusterTopics {
  const control::Image& image;
  std::string cluster_id;
  std::set<std::string> names = {};          // of the topics that exist, or that the store has
  std::set<std::string> letter_topics = {};  // of share groups
  std::vector<link::LinkDefinition> links = {};
};

// Returns selectors without a filter for those of the erasure's `names` that the cluster has, and for the
// topics that have copies of their records. An origin comes before the topics that get its records. Fails if
// that takes in an aggregate topic with the records of other topics.
Result<std::vector<reports::ErasureSelector>> find_topics(const ClusterTopics& cluster,
                                                          const reports::Erasure& erasure);

// A topic of another cluster whose records a link copies into a topic.
struct Source {
  link::AccountName name;
  bool is_gone = false;
};
std::vector<Source> sources_of(const ClusterTopics& cluster, const reports::Erasure& erasure);

}  // namespace tributary::erasure
