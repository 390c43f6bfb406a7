// Explains the errors of name nodes and data nodes, and says what helps against them.
#pragma once
#include <optional>

#include "tributary/base/result.h"
#include "tributary/http/connection.h"

namespace tributary::hdfs {

// Returns nothing if the answer is a success or leads to a data node. The code is kNotFound if there is no
// such file, kIo if a later attempt or another name node may help, or else kInvalidArgument.
std::optional<Error> find_error(const http::Answer& answer);

}  // namespace tributary::hdfs
