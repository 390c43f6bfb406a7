target_compile_definitions(tributary_broker PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
target_precompile_headers(tributary_broker PRIVATE <src/broker/pch.h>)
