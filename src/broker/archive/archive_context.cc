#include "archive/archive_context.h"

#include "archive/archive_cache.h"
#include "archive/archive_retention.h"
#include "archive/archive_state.h"
#include "archive/archive_verifier.h"
#include "archive/archiver.h"
#include "archive/damaged_objects.h"
#include "archive/departed_topics.h"
#include "archive/hold_watch.h"
#include "archive/hour_marker.h"
#include "archive/hourly_writer.h"
#include "archive/last_uploads.h"
#include "archive/store_watch.h"

namespace tributary::broker {

ArchiveContext::ArchiveContext(const ContextOptions& options) : LinksContext(options) {}
ArchiveContext::~ArchiveContext() = default;

}  // namespace tributary::broker
