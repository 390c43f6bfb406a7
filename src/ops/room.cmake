target_precompile_headers(tributary_ops PRIVATE <src/ops/pch.h>)
