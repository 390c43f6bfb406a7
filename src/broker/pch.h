// These headers are precompiled, because nearly all files of this room include them.
#pragma once
#include "partitions/partition_service.h"
#include "shard/request.h"
#include "shard/shard.h"
