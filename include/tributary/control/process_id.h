// The incarnation id of a broker's process is a UUID of version 7 (RFC 9562), which begins with the time of
// its start. Apache Kafka and earlier versions use version 4.
#pragma once
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::control {

Uuid make_process_id(Random& random, TimestampMs started);
// Returns false unless both ids have a time.
bool has_started_before(const Uuid& process, const Uuid& other);

}  // namespace tributary::control
