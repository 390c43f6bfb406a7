// A new cluster creates its declared topics at once. A restore takes their place while they are unused.
#pragma once
#include "tributary/ops/topics.h"

namespace tributary::ops {

// Returns whether the brokers' files declare all these topics, and none of them has ever had a record.
Result<bool> are_unused_declared(Session& session, const Metadata& topics);

// Deletes the only topic of `topics` when all brokers know the record that keeps clients from writing to it.
// Returns false, and deletes nothing, if it is no longer unused then.
Result<bool> delete_unused(Session& session, const Metadata& topics, const std::string& record);

}  // namespace tributary::ops
