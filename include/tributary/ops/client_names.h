// Operations are written in the words of the client: Cluster, Metadata, TopicInfo and so on.
#pragma once
#include "tributary/client/cluster.h"

namespace tributary::ops {

using namespace client;

}  // namespace tributary::ops
