target_precompile_headers(tributary_ops PRIVATE <src/operator/ops/pch.h>)
