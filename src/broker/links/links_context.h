// The part of the shared context that this folder adds: the links to other clusters.
#pragma once
#include "activity/activity_context.h"

namespace tributary::broker {

class Links;

struct LinksContext : ActivityContext {
  std::unique_ptr<Links> links;  // control thread

  explicit LinksContext(const ContextOptions& options);
  ~LinksContext();
};

}  // namespace tributary::broker
