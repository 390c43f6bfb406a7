// These headers are precompiled, because nearly all files of this room include them.
#pragma once
#include <fmt/format.h>

#include "common/session.h"
#include "tributary/base/json.h"
