// A region that was down has missed the order of an erasure. A cluster that copies from it gives it the order
// when it is back, with the calls that the command would have made. So the link's user needs the same rights.
#pragma once
#include "erasures/erasure_peers.h"

namespace tributary::broker {

// Returns false if the source of the link has none of the topics. Fails with kDenied if the operator has to
// give the order. Blocks.
Result<bool> pass_on_order(ErasureService& service, const std::string& link, const reports::Erasure& erasure,
                           const std::string& filter, const GoesOn& goes_on);

}  // namespace tributary::broker
