target_compile_definitions(tributary_client PRIVATE TRIBUTARY_VERSION="${PROJECT_VERSION}")
