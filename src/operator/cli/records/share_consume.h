// `tributary consume --share`. It speaks the protocol itself, because librdkafka has no share consumer.
#pragma once
#include "records/format.h"
#include "records/record_verbs.h"
#include "tributary/ops/topics.h"

namespace tributary::cli {

// Accepts a record only when it has been written to the output, and releases the others.
Status consume_as_share_member(Session& session, const ConsumeOptions& options, const Metadata& topics,
                               Format format);

}  // namespace tributary::cli
