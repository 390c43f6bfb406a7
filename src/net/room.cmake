target_precompile_headers(tributary_net PRIVATE <src/net/pch.h>)
