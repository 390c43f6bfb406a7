target_precompile_headers(tributary_net PRIVATE <src/io/net/pch.h>)
