#include "links/links_context.h"

#include "links/links.h"

namespace tributary::broker {

LinksContext::LinksContext(const ContextOptions& options) : ActivityContext(options) {}
LinksContext::~LinksContext() = default;

}  // namespace tributary::broker
