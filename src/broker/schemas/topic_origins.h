// Tells from the metadata where the records of a topic were written, and so which contexts have their
// schemas. Immutable; any thread.
#pragma once
#include "tributary/link/gathered_topics.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/schema/adoption.h"
#include "tributary/schema/choice.h"

namespace tributary::broker {

struct TopicOrigins {
  using Gathered = std::map<std::string, link::GatheredTopics>;  // by the links that copy schemas

  std::string cluster_id;
  std::shared_ptr<const link::MirrorTopics> mirrors = std::make_shared<const link::MirrorTopics>();
  std::shared_ptr<const Gathered> gathered = std::make_shared<const Gathered>();
  // For each topic _schemas.NAME, the cluster that the link NAME copies from; empty if there is no such link.
  std::map<std::string, std::string> contexts = {};

  std::vector<schema::Origin> of(std::string_view topic) const;
  // The promoted and restored topics, and the links that have such topics and no mirror.
  std::vector<schema::Promotion> promotions() const;

 private:
  std::vector<schema::Origin> of_mirror(const link::MirrorTopic& mirror) const;
  std::optional<std::string> context_of_cluster(const std::string& id) const;
  std::vector<std::string> passed_on_by(const std::string& link) const;
};

}  // namespace tributary::broker
