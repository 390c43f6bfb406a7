// Declares `tributary topic trim-prefix`, which asks before it deletes.
#pragma once
#include "common/session.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::cli {

struct TrimPrefixOptions : TopicTrimOptions {
  bool no_confirm = false;
  bool dry_run = false;
};
Status topic_trim_prefix(Session& session, const TrimPrefixOptions& options);

}  // namespace tributary::cli
