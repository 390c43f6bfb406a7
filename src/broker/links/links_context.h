// The part of the shared context that this folder adds: the links to other clusters.
#pragma once
#include "activity/activity_context.h"
#include "links/hold.h"

namespace tributary::broker {

class Links;

struct LinksContext : ActivityContext {
  std::unique_ptr<Links> links;  // control thread
  Hold hold;
  bool has_archive = false;  // set before any thread runs

  explicit LinksContext(const ContextOptions& options);
  ~LinksContext();
};

}  // namespace tributary::broker
