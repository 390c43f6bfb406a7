// Finds what is wrong with the settings of TLS, SASL and access control, without starting anything. It reads
// the files that they name.
#pragma once
#include "tributary/config/load.h"

namespace tributary::broker {

// Adds to the errors and warnings of `loaded`, whose values are valid.
void check_security(config::LoadResult& loaded);

}  // namespace tributary::broker
